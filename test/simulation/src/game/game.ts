/** Puts the simulated game together from the features that a run has. */

import { defineGame, type Game } from '@tickmesh/shared'
import type { RoomFailures } from '../play/room-failures.ts'
import { type BuildName, buildOf } from './builds.ts'
import { type Feature, type MakeFeature, merge } from './feature.ts'
import type { FeatureName } from './feature-names.ts'
import { attachments } from './features/attachments.ts'
import { bank } from './features/bank.ts'
import { bodies } from './features/bodies.ts'
import { boxes } from './features/boxes.ts'
import { core } from './features/core.ts'
import { culprits } from './features/culprits.ts'
import { deaths } from './features/deaths.ts'
import { deliveries } from './features/deliveries.ts'
import { effects } from './features/effects.ts'
import { erasures } from './features/erasures.ts'
import { fuses } from './features/fuses.ts'
import { gates } from './features/gates.ts'
import { growth } from './features/growth.ts'
import { hauntings } from './features/hauntings.ts'
import { interest } from './features/interest.ts'
import { belongings } from './features/inventory.ts'
import { watch } from './features/kill-cam.ts'
import { lasers } from './features/lasers.ts'
import { levels } from './features/levels.ts'
import { limits } from './features/limits.ts'
import { lists } from './features/lists.ts'
import { lostWelcomes } from './features/lost-welcomes.ts'
import { operator } from './features/operator.ts'
import { payouts } from './features/payouts.ts'
import { pellets } from './features/pellets.ts'
import { people } from './features/people.ts'
import { lasting } from './features/persistent-rooms.ts'
import { ranked } from './features/ranked.ts'
import { requests } from './features/requests.ts'
import { routes } from './features/routes.ts'
import { savedSeats } from './features/saved-seats.ts'
import { saves } from './features/saves.ts'
import { secrets } from './features/secrets.ts'
import { shots } from './features/shots.ts'
import { spawns } from './features/spawns.ts'
import { spectators } from './features/spectators.ts'
import { stalls } from './features/stalls.ts'
import { teams } from './features/teams.ts'
import { throws } from './features/throws.ts'
import { timers } from './features/timers.ts'
import { travel } from './features/travel.ts'
import { versions } from './features/versions.ts'
import { views } from './features/views.ts'
import { waitingRoom } from './features/waiting-room.ts'
import { declarationsOf, type Sim, TICK_RATE } from './schema.ts'

export const PARTS: Readonly<Record<FeatureName | 'core', readonly MakeFeature[]>> = {
  core: [core],
  interest: [interest, hauntings],
  secrets: [secrets],
  teams: [teams],
  levels: [levels],
  bodies: [bodies],
  lists: [lists],
  spectators: [spectators],
  ranked: [ranked],
  requests: [requests],
  timers: [timers],
  effects: [effects],
  spawns: [spawns],
  // Players then mostly wait, and timers are slow. `Match` checks the skipped ticks.
  rest: [() => ({ rules: () => ({ rests: true }) })],
  // The answer to an act is that of the last part that handles it.
  saves: [belongings, saves, lasting, travel, limits],
  versions: [versions],
  // Shards then have `keepMatches`, standbys and a disk each, and all restart at once more often.
  journals: [],
  operator: [operator],
  deaths: [deaths],
  watch: [watch],
  attachments: [attachments],
  shots: [shots],
  boxes: [boxes],
  pellets: [pellets],
  // Shards then have `keepMatches` and no standbys, and resume each other's journals.
  'shared-disk': [],
  payouts: [payouts],
  throws: [throws],
  stalls: [stalls, lasers, gates],
  bank: [bank],
  culprits: [culprits],
  fuses: [fuses],
  'lost-welcomes': [lostWelcomes],
  growth: [growth],
  people: [people],
  views: [views],
  deliveries: [deliveries],
  'waiting-room': [waitingRoom],
  routes: [routes],
  erasures: [erasures],
  'saved-seats': [savedSeats],
}

/**
 * The steps of `deaths` run after those of all other features. It replaces a hero with a copy, which would lack the writes
 * of a later step.
 */
const LAST_STEPS: readonly string[] = ['deaths'] satisfies FeatureName[]

export function makeGame(
  features: ReadonlyMap<string, readonly Feature[]>,
  usualRate: 10 | 20,
  name: BuildName | undefined,
  failures: Pick<RoomFailures, 'inStep'>,
): Game<Sim> {
  const build = buildOf(name)
  const snapshotRate = build.hasOtherRate ? (usualRate === 10 ? 20 : 10) : usualRate
  const declared: Record<string, object> = declarationsOf(build, features.has('levels'))
  const inStepOrder = [...features].sort(([a], [b]) => LAST_STEPS.indexOf(a) - LAST_STEPS.indexOf(b))
  const parts = [
    ...[...features.keys()].map((feature) => declared[feature]),
    ...inStepOrder.flatMap(([, made]) => made.map(({ steps }) => ({ entities: steps }))),
    // A bug comes last, and so has the most to undo.
    { entities: { hero: { step: (hero, _input, ctx) => failures.inStep?.(hero, ctx) } } satisfies Feature['steps'] },
  ]
  const definition = merge([{ id: 'simulated', build: name, tickRate: TICK_RATE, snapshotRate }, ...parts])
  return defineGame(definition as never) as unknown as Game<Sim>
}
