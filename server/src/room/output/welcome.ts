/** Builds the welcome, the first message that a client gets from its room. */
import type { PlainObject, WelcomeMessage, World } from '@tickmesh/shared/internal'
import { creationOptions } from '../api/creation-options.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'

/** What the client sees first. To a spectator, it looks as if the delayed match were a live one. */
export interface FirstView {
  readonly attributes: Readonly<PlainObject>
  /** The first tick that the client gets. */
  readonly tick: number
  /** When tick 0 was due, and the present time, on the clock that all shards share. */
  readonly tickZeroMs: number
  readonly nowMs: number
}

/** Returns what all clients get: players and spectators, new ones and those who come back. */
export function welcomeOf(
  options: RoomOptions,
  world: World,
  { seat, id }: ServerPlayer,
  { attributes, tick, tickZeroMs, nowMs }: FirstView,
): Omit<WelcomeMessage, 'players'> {
  const { tickRate, maxPlayers } = world.game
  const { messagesAhead: ahead, epoch, publicSeed: seed, maxRewindMs, restartMs } = options
  const created = seat === 0 ? undefined : creationOptions(options.created)
  return {
    t: 'welcome',
    seat,
    roomId: options.id,
    tickRate,
    epochMs: tickZeroMs,
    serverNowMs: nowMs,
    tick: tick - 1,
    seed,
    playerId: id,
    resume: '',
    attributes,
    maxPlayers,
    maxRewindMs,
    ...(epoch === undefined ? {} : { epoch }),
    ...(restartMs === undefined ? {} : { restartMs }),
    ...(seat === 0 ? {} : { ahead }),
    ...(created === undefined ? {} : { created }),
    ...(world.opaqueIds && { idSecret: seat === 0 ? [] : Array.from(world.opaqueIds.secretOf(seat)) }),
    ...(world.mixesKeys && { mixesKeys: true }),
  }
}
