/** Seeded bugs between saves and effects, one for each invariant of the feature `bank`. */
import { OUTBOX } from '../../../server/src/database/outbox-table.ts'
import { OwnedEffects } from '../../../server/src/features/deliveries/owned-effects.ts'
import { EffectCalls } from '../../../server/src/room/effects/effect-calls.ts'
import { SideEffectQueue } from '../../../server/src/room/effects/side-effect-queue.ts'
import { Commit } from '../../../server/src/room/match/commit.ts'
import { replacing, replacingGetter, type SeededBug } from './seeded-bug.ts'
import { mistaken, type SimRules } from './sim-rules.ts'

/** Runs this statement before each claim of the outbox's effects. */
function beforeClaims(sql: string): SimRules {
  return mistaken('saves', {
    store: (sqlite) => ({
      ask(name, given, done) {
        if (name === 'claimEffects') sqlite.query(sql)
        sqlite.ask(name, given, done)
      },
    }),
  })
}

const CALM = { features: ['saves', 'bank'], faults: [], shards: 3, withinSeeds: 20 } as const
/** A run without any faults is gentle, and never throws. */
const THROWING = { ...CALM, features: ['saves', 'bank', 'throws'], faults: ['reorder'] } as const

export const BANK_MISTAKES: readonly SeededBug[] = [
  {
    name: 'an effect starts once its tick is logged',
    what: 'a lost match gives back the gold that the bank has got',
    plant: replacingGetter(Commit.prototype, 'savedTick', (commit) => commit.loggedTick),
    ...CALM,
    breaks: 'effect of an unsaved tick',
  },
  {
    name: 'a room that reverts to its last save keeps its effects',
    firstSeed: 2,
    what: 'each visitor of a room that throws in its first tick is paid again',
    plant: replacing(SideEffectQueue.prototype, 'dropAfter', () => () => {}),
    ...THROWING,
    breaks: 'gold is not constant',
  },
  {
    name: "the save after an answer's handler leaves its effect in the outbox",
    firstSeed: 2,
    what: 'the next room gives another sword',
    plant: replacing(
      OwnedEffects.prototype,
      'addTo',
      (real) =>
        function (this: OwnedEffects, owner, content) {
          const all = real.call(this, owner, content)
          return all?.outbox === undefined ? all : { ...all, outbox: { ...all.outbox, removed: [] } }
        },
    ),
    ...CALM,
    breaks: 'answer lost or repeated',
  },
  {
    name: 'a call does not wait for the running one with its key',
    what: 'the older write may land last',
    plant: replacing(EffectCalls.prototype, 'isBlocked', () => () => false),
    rules: beforeClaims(`UPDATE ${OUTBOX} SET slot = id WHERE slot IS NOT NULL`),
    ...CALM,
    breaks: 'two calls with one key',
  },
  {
    name: 'a travel is announced before its tick is final',
    firstSeed: 2,
    what: 'a throw undoes the toll, but not the travel',
    plant: replacing(Commit.prototype, 'afterLogged', () => (action) => action(true)),
    ...THROWING,
    breaks: 'travel without its tick',
  },
  {
    name: 'the outbox forgets crashes',
    firstSeed: 2,
    what: 'one effect crashes the servers for ever',
    rules: beforeClaims(`UPDATE ${OUTBOX} SET crashes = 0`),
    ...CALM,
    breaks: 'crashing effect is not parked',
  },
  {
    name: 'the claims of a live process expire',
    what: 'a harmless effect is parked',
    rules: beforeClaims(`UPDATE ${OUTBOX} SET due_ms = 0, claimer = 'other', crashes = 2 WHERE state = 'running'`),
    ...THROWING,
    breaks: 'error in a room',
  },
  {
    name: 'the outbox stops trying after three attempts',
    what: 'an outage of the backend strands the payouts',
    rules: beforeClaims(`UPDATE ${OUTBOX} SET due_ms = 1e15 WHERE state = 'waiting' AND attempts >= 3`),
    ...CALM,
    breaks: 'effect stays in the outbox',
  },
]
