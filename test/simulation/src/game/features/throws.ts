/**
 * Whole rooms fail, so that their matches must be recovered. Tickmesh's own code throws in a tick, or `onRestore` does:
 * once, or in one match until that ends, or in one build. A tick throws after its steps and commands, and is left half done.
 *
 * A failure excuses nothing: all invariants about ticks, presses, answers, saves and payouts still hold.
 * Only a match that has failed three times may be suspended or end. throw-trials.ts checks more.
 */
import { FAILURE } from '../../play/room-failures.ts'
import { replacing } from '../../seeded-bug.ts'
import type { BuildName } from '../builds.ts'
import type { MakeFeature } from '../feature.ts'

const PLACES = ['tick', 'tick', 'tick', 'onRestore'] as const
type Place = (typeof PLACES)[number]

const BUG_MS = 7_000
const LASTING_SHARE = 0.15
const BAD_BUILDS: readonly BuildName[] = ['changed-step', 'added-field', 'choosy']
/** A bad build runs for up to this long before it throws. */
const GOOD_MS = 4_000

export const throws: MakeFeature = (stage) => {
  const { time, failures, matches } = stage
  const random = stage.fork()
  const drawPlace = () => PLACES[random.int(0, PLACES.length - 1)] ?? 'tick'
  const bad = { build: BAD_BUILDS[random.int(0, BAD_BUILDS.length - 1)], place: drawPlace() }
  /** The next room to reach one of these places throws. */
  const armed = new Set<Place>()
  const lasting = new Map<string | undefined, Place>()
  const withGoodTick = new WeakSet<object>()
  /** For each room that has run `onTick`: what decides about the rest of its ticks. */
  const tickEnds = new WeakMap<object, () => void>()

  function armLater(): void {
    time.at(time.now() + BUG_MS * (0.2 + 1.6 * random.next()), () => {
      armed.add(drawPlace())
      if (!stage.isResting) armLater()
    })
  }
  armLater()

  return {
    began({ match, forRules }) {
      if (match.tick > 0) withGoodTick.add(forRules)
      replacing(match, 'store', (real) => () => {
        failures.inStep = undefined
        tickEnds.get(forRules)?.()
        real.call(match)
      })()
    },
    ticked: ({ forRules }) => void withGoodTick.add(forRules),
    rules({ machine }) {
      const { build, patch } = machine
      const badFromMs = build === bad.build ? time.now() + GOOD_MS * random.next() : Number.POSITIVE_INFINITY
      function hasBug(place: Place, id: string): boolean {
        if (place === 'tick' && failures.doomed.has(id)) return true
        if (stage.isResting || stage.isGentle) return false
        const isOfBuild = place === bad.place && time.now() >= badFromMs
        return isOfBuild || armed.has(place) || lasting.get(matches.of(id)?.key) === place
      }
      function reach(place: Place, room: { readonly id: string }): void {
        if (!hasBug(place, room.id)) return
        if (armed.delete(place) && random.next() < LASTING_SHARE) lasting.set(matches.of(room.id)?.key, place)
        failures.doomed.delete(room.id)
        failures.failed(room.id, withGoodTick.has(room))
        throw new Error(`${FAILURE} in ${place}`)
      }
      return {
        onTick(room) {
          if (!tickEnds.has(room)) tickEnds.set(room, () => reach('tick', room))
          if (patch !== failures.badPatch && !failures.stumbling.has(room.id)) return
          failures.inStep = () => {
            if (patch !== failures.badPatch && !failures.stumbling.delete(room.id)) return
            throw failures.undone(machine, room.id, 'steps')
          }
        },
        onRestore: (room) => reach('onRestore', room),
      }
    },
    counts: () => failures.counts,
  }
}
