/** Builds the parts of a room, without a host, a tick loop or sockets. */

import { type Link, VirtualScheduler } from '@tickmesh/shared/internal'
import { hashOf } from '../../src/host/secret-hash-node.ts'
import type { Rules } from '../../src/index.ts'
import type { UntypedRules } from '../../src/room/api/check-rules.ts'
import { ReplicaStateTables } from '../../src/room/backup/replica-state-tables.ts'
import { ALL_STATES } from '../../src/room/backup/replicated-state-list.ts'
import { SideEffectQueue } from '../../src/room/effects/side-effect-queue.ts'
import { FeatureRegistry } from '../../src/room/extension/feature-registry.ts'
import { InputPacketQueue } from '../../src/room/inputs/input-packet-queue.ts'
import { RoomClosePolicy } from '../../src/room/lifecycle/room-close-policy.ts'
import { Commit } from '../../src/room/match/commit.ts'
import { Match } from '../../src/room/match/match.ts'
import { RoomGuard } from '../../src/room/match/room-guard.ts'
import { RoomKey } from '../../src/room/match/room-key.ts'
import type { RoomOptions } from '../../src/room/match/room-options.ts'
import { RoomTickClock } from '../../src/room/match/room-tick-clock.ts'
import { MessageInbox } from '../../src/room/messages/message-inbox.ts'
import { RoomNotifier } from '../../src/room/output/room-notifier.ts'
import { AttributeBroadcast } from '../../src/room/players/attribute-broadcast.ts'
import { GracePeriods } from '../../src/room/players/grace-periods.ts'
import type { ServerPlayer } from '../../src/room/players/player.ts'
import { PlayerTeams } from '../../src/room/players/player-team.ts'
import { HookRunner } from '../../src/room/rules/hook-runner.ts'
import { RulesDiagnostics } from '../../src/room/rules/rules-diagnostics.ts'
import { TickTimers } from '../../src/room/rules/tick-timers.ts'
import { Kicks } from '../../src/room/seats/kicks.ts'
import { Seats } from '../../src/room/seats/seats.ts'
import type { StateNote, StateOwner } from '../../src/room/state/replicated-state-api.ts'
import { ReplicatedStateRegistry } from '../../src/room/state/replicated-state-registry.ts'
import type { TickHandle } from '../../src/tick/tick-loop.ts'
import { TimeSlicedJobs } from '../../src/tick/time-sliced-jobs.ts'
import { type Walkers, walkers } from '../test-game.ts'

export const TICK_MS = 1000 / 60

/** A link that keeps what is sent over it. */
export class KeptLink implements Link {
  readonly ordered = true
  readonly bufferedBytes = 0
  readonly sent: Uint8Array[] = []
  closed = false

  attach(): void {}

  send(_lane: string, bytes: Uint8Array): void {
    this.sent.push(bytes.slice())
  }

  close(): void {
    this.closed = true
  }
}

/** Gives `to` the state of `from`, as a copy of their room would. */
export function carry(from: StateOwner, to: StateOwner): void {
  const notes: StateNote[] = []
  const stateTables = new ReplicaStateTables()
  from.note(notes, 'all')
  stateTables.apply(notes)
  to.adopt({ stateTables } as never)
}

export function partsOf(rules: Partial<Rules<Walkers>> = {}, more: Partial<RoomOptions> = {}) {
  const scheduler = new VirtualScheduler()
  const clock = { nowMs: () => scheduler.now() }
  const timer = { ...clock, wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  const calls: string[] = []
  const handle: TickHandle = {
    rate: 60,
    tickZeroMs: 0,
    skippedTicks: 0,
    dueMs: (tick) => tick * TICK_MS,
    markEmpty: (ticks) => void calls.push(`doze ${ticks}`),
    idle: () => false,
    renumber: () => {},
    lastIdleTick: -1,
    batch: (ticks) => void calls.push(`group ${ticks}`),
    wake: () => {},
    markActive: () => void calls.push('rouse'),
    pause: () => void calls.push('pause'),
    shift: () => void calls.push('shift'),
    open: () => {
      calls.push('open')
      return 0
    },
    remove: () => void calls.push('remove'),
  }
  const options: RoomOptions = {
    hashOf,
    ...{ id: 'main', publicSeed: 1, key: new RoomKey(() => 2), development: false, syncTest: false, maxRewindMs: 500 },
    maxInputWaitMs: 0,
    ...{ stuckMs: 5_000, fullFramesPerSecond: 4, messagesAhead: 256, idleMs: 5_000, graceMs: 10_000 },
    ...{ log: () => {}, clock, timer, onEnd: ({ message }) => void calls.push(message) },
    slicedJobs: new TimeSlicedJobs(timer),
    ...more,
  }
  const untyped = rules as unknown as UntypedRules
  const match = new Match(walkers, options, 0)
  const time = new RoomTickClock(handle, options)
  const hooks = new HookRunner(untyped, new RulesDiagnostics(walkers, options), options, match, time.handle)
  const guard = new RoomGuard(match, handle, options)
  const features = new FeatureRegistry(guard)
  const players: ServerPlayer[] = []
  const changes = new AttributeBroadcast(match, players, () => {})
  const inbox = new MessageInbox(match, hooks, time, changes, options)
  const graces = new GracePeriods(walkers, options)
  const commit = new Commit(options.standby)
  const kicks = new Kicks({ commit, transaction: match.transaction }, options)
  const notifier = new RoomNotifier({ match, time, players, changes, features, graces }, options)
  const inputQueue = new InputPacketQueue(4, options.clock, time.poller)
  const teams = new PlayerTeams(match, players, () => undefined, options)
  const seats = new Seats(
    players,
    { match, time, hooks, inputQueue, inbox, notifier, teams, features, graces, kicks, held: undefined },
    options,
  )
  const states = new ReplicatedStateRegistry(ALL_STATES)
  const effects = states.add(new SideEffectQueue({}, options))
  const timers = states.add(new TickTimers(match, hooks, handle, options))
  const closePolicy = new RoomClosePolicy(options, commit)
  const copied = { match, time, seats, states, features, guard, timers, effects, hooks, commit, closePolicy, options }
  return { ...copied, inbox, notifier, scheduler, timer, calls, copied }
}
