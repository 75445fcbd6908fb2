/**
 * Gives the simulation the inputs of all players for a tick. Suspicious behaviour is reported to the game's
 * `onSuspicion`, at most once per tick, player and kind.
 */

import { SUSPICION_KINDS } from '../api/cheat-suspicion-kinds.ts'
import type { Suspicion } from '../api/rules-api.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { HookRunner } from './hook-runner.ts'
import type { PressFilter } from './press-filter.ts'

export function resolveInputs(
  players: readonly ServerPlayer[],
  { sim, tick, origins }: Match,
  hookRunner: HookRunner,
  presses: PressFilter,
): void {
  sim.inputs.clear()
  for (let i = 0; i < players.length; i++) {
    const player = players[i]
    if (player === undefined || !player.seated) continue
    sim.inputs.isDirectBot[player.seat] = player.connection.client.isDirectBot ? 1 : 0
    const inputTick = player.input.resolve(tick, player.seat, sim)
    presses.filter(player, tick)
    origins.claim(player.seat, player.input.buffer.ring, inputTick, player.input.direct)
    if (player.input.suspicion.raised !== 0) raiseSuspicions(hookRunner, player, tick)
  }
}

function raiseSuspicions(hookRunner: HookRunner, player: ServerPlayer, tick: number): void {
  const { suspicion } = player.input
  if (hookRunner.rules.onSuspicion === undefined) return suspicion.clearRaised()
  const { raised } = suspicion
  const { clockDriftPct } = player.connection.client
  const claim = clockDriftPct === undefined ? undefined : { claimedClockDriftPct: clockDriftPct }
  const suspicions: Suspicion[] = []
  for (const [index, kind] of SUSPICION_KINDS.entries()) {
    if ((raised & (1 << index)) === 0) continue
    const [count, share] = [suspicion.totals[index] ?? 0, suspicion.shareOf(index)]
    suspicions.push({ kind, tick, count, share, amount: suspicion.amountOf(index), ...claim })
  }
  suspicion.clearRaised()
  for (const what of suspicions)
    if (!player.connection.isEnding)
      hookRunner.call('onSuspicion', player, (rules, room) => rules.onSuspicion?.(room, player.forRules, what))
}
