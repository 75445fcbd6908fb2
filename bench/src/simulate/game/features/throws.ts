/**
 * The game has bugs. A step, a hook or a timer throws once, or in one match until that ends, or in one build. Each throws
 * after the other features have done their work, so that a tick is left half done.
 *
 * A throw excuses nothing: all invariants about ticks, presses, answers, saves and payouts still hold.
 * Only a match that has thrown three times may be suspended or end. throw-trials.ts checks more.
 */
import type { Room } from '@tickmesh/server'
import { BUG } from '../../play/room-failures.ts'
import type { BuildName } from '../builds.ts'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'

const PLACES = ['step', 'onTick', 'timer', 'command', 'onRestore', 'onLeave', 'onDispose'] as const
type Place = (typeof PLACES)[number]

const BUG_MS = 5_000
const LASTING_SHARE = 0.15
const BAD_BUILDS: readonly BuildName[] = ['changed-step', 'added-field', 'choosy']
/** A bad build runs for up to this long before it throws. */
const GOOD_MS = 4_000
const TIMER_MS = 100

export const throws: MakeFeature = (stage) => {
  const { time, failures, matches } = stage
  const random = stage.fork()
  const drawPlace = () => PLACES[random.int(0, PLACES.length - 1)] ?? 'step'
  const bad = { build: BAD_BUILDS[random.int(0, BAD_BUILDS.length - 1)], place: drawPlace() }
  /** The next room to reach one of these places throws. */
  const armed = new Set<Place>()
  const lasting = new Map<string | undefined, Place>()
  const withGoodTick = new WeakSet<object>()

  function armLater(): void {
    time.at(time.now() + BUG_MS * (0.2 + 1.6 * random.next()), () => {
      armed.add(drawPlace())
      if (!stage.isResting) armLater()
    })
  }
  armLater()

  return {
    steps: { hero: { step: () => failures.inStep?.() } },
    began: ({ match, forRules }) => void (match.tick > 0 && withGoodTick.add(forRules)),
    ticked({ forRules }) {
      failures.inStep = undefined
      withGoodTick.add(forRules)
    },
    rules({ machine: { build, patch } }) {
      const badFromMs = build === bad.build ? time.now() + GOOD_MS * random.next() : Number.POSITIVE_INFINITY
      function hasBug(place: Place, { id }: Room<Sim>): boolean {
        if (place === 'step' && (patch === failures.badPatch || failures.doomed.has(id))) return true
        if (stage.isResting || stage.isGentle) return false
        const isOfBuild = place === bad.place && time.now() >= badFromMs
        return isOfBuild || armed.has(place) || lasting.get(matches.of(id)?.key) === place
      }
      const at = (place: Place) => (room: Room<Sim>) => {
        if (!hasBug(place, room)) return
        if (armed.delete(place) && random.next() < LASTING_SHARE) lasting.set(matches.of(room.id)?.key, place)
        failures.inStep = undefined
        failures.doomed.delete(room.id)
        if (place !== 'onLeave' && place !== 'onDispose') failures.threw(room.id, withGoodTick.has(room))
        throw new Error(`${BUG} in ${place}`)
      }
      return {
        onTick(room) {
          at('onTick')(room)
          if (hasBug('timer', room)) room.schedule('bug', TIMER_MS, room.tick)
          if (room.world.hero.count > 0 && hasBug('step', room)) failures.inStep = () => at('step')(room)
        },
        onRestore: at('onRestore'),
        onLeave: at('onLeave'),
        onDispose: at('onDispose'),
        timers: { bug: at('timer') },
        commands: { pressed: at('command') },
      }
    },
    expectedErrors: ['culprit-dropped'],
    counts: () => failures.counts,
  }
}
