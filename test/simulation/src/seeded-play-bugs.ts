/**
 * Seeded bugs (mistakes that the test puts in on purpose) in the code that keeps a match running when its shard fails
 * or the match moves to another shard.
 */
import { SESSIONS } from '../../../server/src/room/players/session-state.ts'
import { TIMERS } from '../../../server/src/room/rules/tick-timers.ts'
import type { SeededBug } from './seeded-bug.ts'
import { mistaken, TRUE_RULES } from './sim-rules.ts'

const STANDBY_MISTAKES: readonly SeededBug[] = [
  {
    name: 'a tick counts as committed before a standby has it',
    what: 'inputs and events that players saw as final are lost with the owner',
    rules: mistaken('standby', { heldTick: (required) => TRUE_RULES.standby.heldTick(required) + 3 }),
    faults: ['crash'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'no standby is required for a room',
    what: 'then no tick is ever safe',
    rules: mistaken('standby', { isRequired: () => false }),
    faults: ['crash'],
    shards: 3,
    withinSeeds: 80,
  },
]

const MOVE_MISTAKES: readonly SeededBug[] = [
  {
    name: 'the old owner continues after a failed move without an answer from the target',
    what: 'the target may already run the room',
    rules: mistaken('moves', { mayGoOn: () => true }),
    faults: ['move', 'step', 'delay', 'loss'],
    firstSeed: 5,
    withinSeeds: 80,
  },
]

const SHELL_MISTAKES: readonly SeededBug[] = [
  {
    name: 'rooms treat all ticks as committed',
    what: 'effects and final events leave the room for ticks that a new owner may compute differently',
    rules: mistaken('play', { heldTick: () => Number.POSITIVE_INFINITY }),
    faults: ['crash', 'delay', 'loss'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'rooms continue after the lease has ended',
    what: 'another shard may run them by then',
    rules: mistaken('play', { mayAct: () => true }),
    faults: ['partition', 'hang', 'oneway'],
    firstSeed: 4,
    withinSeeds: 80,
  },
]

const DURING_RELEASES = {
  features: ['timers', 'versions'],
  faults: [],
  shards: 3,
  firstSeed: 3,
  withinSeeds: 20,
} as const

const UPGRADE_MISTAKES: readonly SeededBug[] = [
  {
    name: 'an upgrade forgets the resume tokens',
    what: 'reloaded pages do not get their seats back',
    rules: mistaken('play', {
      converted: ({ stateTables }) => {
        for (const seat of stateTables.of(SESSIONS).values()) seat.secrets = { known: null, newest: null }
      },
    }),
    ...DURING_RELEASES,
  },
  {
    name: 'an upgrade forgets the timers',
    what: 'the match goes on, but what it has scheduled never happens',
    rules: mistaken('play', { converted: ({ stateTables }) => stateTables.of(TIMERS).clear() }),
    ...DURING_RELEASES,
  },
  {
    name: 'a room stops for an upgrade before it has used its inputs',
    what: 'reloaded pages cannot send them again',
    rules: mistaken('play', { stopMs: (_usedMs, nowMs) => nowMs }),
    ...DURING_RELEASES,
  },
]

export const PLAY_MISTAKES: readonly SeededBug[] = [
  ...STANDBY_MISTAKES,
  ...MOVE_MISTAKES,
  ...SHELL_MISTAKES,
  ...UPGRADE_MISTAKES,
]
