/** Seeded bugs where two features meet. The product has had most of them. Each replaces a method while its seeds run. */
import { defineGame, int, list, NetError } from '@tickmesh/shared'
import { testMatch } from 'tickmesh/testing'
import { ForfeitTracker } from '../../../server/src/features/ranked/forfeit-tracker.ts'
import { RankedMatch } from '../../../server/src/features/ranked/ranked-match.ts'
import { SpectatorFeed } from '../../../server/src/features/spectators/spectator-feed.ts'
import { SeatReservations } from '../../../server/src/host/seat-reservations.ts'
import { IdleDetector } from '../../../server/src/room/idle/idle-detector.ts'
import { SkippedPaths } from '../../../server/src/room/late-inputs/skipped-paths.ts'
import { Lifecycle } from '../../../server/src/room/lifecycle/lifecycle.ts'
import { PlayerTeams } from '../../../server/src/room/players/player-team.ts'
import { StateViews } from '../../../server/src/room/players/state-views.ts'
import { FailedCalls } from '../../../server/src/room/rules/failed-calls.ts'
import { TickTimers } from '../../../server/src/room/rules/tick-timers.ts'
import { replacing, type SeededBug } from './seeded-bug.ts'

async function listPrototype(): Promise<{ push(...items: unknown[]): boolean }> {
  const game = defineGame({ id: 'list', input: {}, entities: { one: { fields: { items: list(int(0, 1), 1) } } } })
  const match = testMatch(game, {})
  await match.join()
  return Object.getPrototypeOf(match.room.call(() => match.room.spawn('one')).items)
}

const SMALL = { shards: 3, withinSeeds: 20 } as const

export const FEATURE_MISTAKES: readonly SeededBug[] = [
  {
    name: 'queries miss the positions that a player skips in a catch-up',
    what: 'a stall carries a hero through a thin laser',
    plant: replacing(SkippedPaths.prototype, 'publish', () => () => {}),
    features: ['stalls'],
    faults: [],
    breaks: 'laser crossed unharmed',
    ...SMALL,
  },
  {
    name: 'a ranked match is judged when the first of a batch of players leaves',
    firstSeed: 6,
    what: 'players who are all removed together get a winner',
    plant: replacing(
      RankedMatch.prototype,
      'beforeLeave',
      () =>
        function (this: RankedMatch) {
          this.rate([1, 2])
        },
    ),
    features: ['ranked'],
    faults: [],
    breaks: 'wrong rating',
    ...SMALL,
  },
  {
    name: 'a roster ignores the teams that the rules deal out',
    what: 'the winner is rated as the loser',
    plant: replacing(RankedMatch.prototype, 'changeTeam', () => () => undefined),
    features: ['ranked', 'teams'],
    faults: [],
    breaks: 'wrong rating',
    ...SMALL,
  },
  {
    name: 'copies of a room lack its teams',
    what: 'all players are in team 0 after a move',
    plant: replacing(PlayerTeams.prototype, 'note', () => () => {}),
    features: ['teams'],
    faults: ['move'],
    breaks: 'player changed its team',
    ...SMALL,
  },
  {
    name: 'a named timer cannot be stopped',
    what: 'a defused bomb explodes',
    plant: replacing(TickTimers.prototype, 'unschedule', () => () => false),
    features: ['timers'],
    faults: ['move'],
    breaks: 'stopped timer ran',
    ...SMALL,
  },
  {
    name: 'a move does not wait for the handlers of requests',
    what: 'what they do after their `await` is lost',
    plant: replacing(Lifecycle.prototype, 'awaitsCalls', () => () => false),
    features: ['requests'],
    faults: ['move'],
    breaks: 'planned move lost a request',
    ...SMALL,
  },
  {
    name: 'the old owner drops what spectators have not seen yet',
    what: 'they miss the broadcasts of their delay',
    plant: replacing(SpectatorFeed.prototype, 'playOut', () => () => {}),
    features: ['spectators'],
    faults: ['move'],
    breaks: 'broadcast missed or repeated',
    ...SMALL,
  },
  {
    name: "a change of one player's secret wakes all players",
    what: 'their snapshots tell them when it was written',
    plant: replacing(
      IdleDetector.prototype,
      'sinceFor',
      (real) =>
        function (this: IdleDetector, seat) {
          return Math.max(...[1, 2, 3, 4, seat].map((any) => real.call(this, any)))
        },
    ),
    features: ['secrets', 'rest'],
    faults: [],
    breaks: 'bytes depend on a secret',
    ...SMALL,
  },
  {
    name: 'a full character is an error of the game',
    what: 'it ends the room for all players',
    plant: replacing(
      FailedCalls.prototype,
      'add',
      (real) =>
        function (this: FailedCalls, name, error, player, details) {
          if (error instanceof NetError && error.code === 'TOO_LARGE') throw error
          real.call(this, name, error, player, details)
        },
    ),
    features: ['saves'],
    faults: [],
    breaks: 'error in a room',
    ...SMALL,
  },
  {
    name: 'a travel reserves no seat',
    what: 'a stranger takes it',
    plant: replacing(SeatReservations.prototype, 'hold', () => () => true),
    features: ['saves'],
    faults: [],
    breaks: 'traveller lost its seat',
    ...SMALL,
  },
  {
    name: '`push` of a list adds only its first item',
    what: 'cards are lost without a word',
    plant: async () =>
      replacing(
        await listPrototype(),
        'push',
        (real) =>
          function (this: object, item) {
            return real.call(this, item)
          },
      )(),
    features: ['lists'],
    faults: [],
    breaks: 'list is unlike an array',
    ...SMALL,
  },
  {
    name: 'the last team of a ranked match never wins',
    what: 'a loser escapes by leaving',
    plant: replacing(ForfeitTracker.prototype, 'isWon', () => () => false),
    features: ['ranked'],
    faults: ['reorder'],
    breaks: 'wrong rating',
    ...SMALL,
  },
  {
    name: 'each change of the private state sends all views',
    what: 'their arrival tells when a secret was written',
    plant: replacing(
      StateViews.prototype,
      'tell',
      (real) =>
        function (this: StateViews, player) {
          const before = this.sentTo(player)
          real.call(this, player)
          const whole = this.sentTo(player) === before ? undefined : this.whole(player)
          if (whole !== undefined) player.connection.send(whole)
        },
    ),
    features: ['views', 'rest'],
    faults: [],
    breaks: 'bytes depend on a secret',
    ...SMALL,
  },
]
