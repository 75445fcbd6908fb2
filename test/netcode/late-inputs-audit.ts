/** Checks a played obstacle course against the rules of late inputs. Each check returns its violations as sentences. */
import { isEndedByHero, isInside, isOwn, isTouched, TOUCH } from './late-inputs-course.ts'

const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y)
const nameOf = ({ kind, index, storage, holder, writer }) =>
  `${kind} ${index} (${storage} in the ${holder}, by ${writer})`
const ORIGIN = { x: 0, y: 0 }
const REWIND_TICKS = 30
/** After lost datagrams, the next input carries their presses if the loss was no longer than this. */
const MAX_LOSS_TICKS = 120

/** The places of the path. A `stride` is one tick's movement there: the longer of the moves to the place and from it. */
function placesOf(path) {
  const places = path.filter((point, n) => distance(point, path[n - 1] ?? ORIGIN) > 0)
  return places.map((place, n) => ({
    ...place,
    stride: Math.max(distance(place, places[n - 1] ?? ORIGIN), distance(place, places[n + 1] ?? place)),
  }))
}

function unseenPoints({ path, seen }) {
  return [...seen].flatMap(([writer, positions]) => {
    if (isOwn(writer)) return []
    const unseen = placesOf(path).find((place) => !positions.some((one) => distance(one, place) <= place.stride))
    return unseen ? `unseen: ${writer} never saw the hero near ${unseen.x}, ${unseen.y} of tick ${unseen.tick}` : []
  })
}

/** The hero's own code sees each point of its path. Other code may miss a touch that is shallower than a stride. */
function missedTouches({ features, path, touches, itemsLeft }) {
  return features.flatMap((feature) => {
    const { isPlaced, kind, index, zone, writer } = feature
    if (!isPlaced) return []
    const inside = placesOf(path).find((place) => isInside(place, zone, isOwn(writer) ? 0 : place.stride))
    const isMissed = kind === 'hazard' ? !touches.some((one) => one.index === index) : itemsLeft.includes(index)
    return inside && isMissed ? `missed: ${nameOf(feature)}, although the hero was in it in tick ${inside.tick}` : []
  })
}

function miscountedTouches({ features, touches, hero, itemsLeft }) {
  return features.filter(isTouched).flatMap((feature) => {
    const { kind, index, field, storage, writer } = feature
    const made =
      kind === 'pickup' ? Number(!itemsLeft.includes(index)) : touches.filter((one) => one.index === index).length
    // The server may take back what the hero's step has done to the hero alone.
    if (kind === 'hazard' && writer === "the hero's step") return ownWounds(feature, hero[field], made)
    const kept = storage === 'counter' ? Math.ceil(hero[field] / TOUCH) : Math.sign(hero[field])
    const expected = storage === 'counter' ? made : Math.sign(made)
    return kept === expected ? [] : `miscounted: ${nameOf(feature)} counts ${kept} times instead of ${expected}`
  })
}

function ownWounds(feature, value, made) {
  return Math.ceil(value / TOUCH) <= made
    ? []
    : `miscounted: ${nameOf(feature)} has left ${value} after ${made} touches`
}

/** The ticks in which a write acts on a timely hero: from `from` on, and before `until`. */
function spanOf({ writer, storage, holder, ticks }, tick) {
  const isRules = writer === 'onTick' || writer === 'a timer'
  const from = isRules || writer === "an earlier entity's step" ? tick : tick + 1
  // The rules run before the steps, when the world still has the tick before.
  if (storage === 'timer') return { from, until: tick + ticks - Number(isRules) }
  // The board counts down after all other entities, and before the game's step and the commands.
  const isBeforeBoard = holder === 'board' && !writer.endsWith('command') && writer !== "the game's step"
  return { from, until: (storage === 'counter' && isBeforeBoard ? tick : from) + ticks }
}

/** What the hero's step ends lasts longer if that step has not run in some tick. */
function isOverdue(feature, spans, tick, stepTicks) {
  if (!isEndedByHero(feature)) return false
  const { from, until } = spans.findLast((span) => span.from <= tick)
  if (feature.storage === 'plain') return !stepTicks.includes(until - 1)
  return stepTicks.filter((one) => one >= from && one < tick).length < feature.ticks
}

function mistimedWrites({ features, path, writes, stepTicks }) {
  return features.flatMap((feature) => {
    if (isTouched(feature)) return []
    const { index, writer, holder, storage } = feature
    const spans = writes.filter((one) => one.index === index).map(({ tick }) => spanOf(feature, tick))
    const isActive = ({ active }) => ((active >> index) & 1) === 1
    const written = `${nameOf(feature)}, due in ${spans.map(({ from, until }) => `${from} to ${until - 1}`).join(' and ')},`
    const early = path.find((point) => isActive(point) && !spans.some(({ from }) => from <= point.tick))
    if (early) return `early: ${written} has acted in tick ${early.tick}`
    // What a late step writes to other entities belongs to the present tick.
    if (isOwn(writer) && holder !== 'hero') return []
    const isDue = ({ tick }) => spans.some(({ from, until }) => from <= tick && tick < until)
    // The server cannot see a counter being set to the value that it still has, so it may run as if set only once.
    const isSetTwice = storage === 'counter' && holder === 'hero' && spans.length > 1
    const mayBeShort = ({ tick }) => isSetTwice && tick >= spans[1].from
    const isLong = (point) => !isDue(point) && !isOverdue(feature, spans, point.tick, stepTicks)
    const wrong = path.find((point) => (isActive(point) ? isLong(point) : isDue(point) && !mayBeShort(point)))
    if (wrong === undefined) return []
    return isActive(wrong)
      ? `long: ${written} has acted in tick ${wrong.tick}`
      : `short: ${written} has not acted in tick ${wrong.tick}`
  })
}

/**
 * The first input of a move has both its new held values and its press. If its tick has become final without that input,
 * the press alone may still run within the rewind.
 */
function splitInputs({ inputs, jumps, script, link }) {
  const maxLateTicks = REWIND_TICKS + (link === 'lost' ? MAX_LOSS_TICKS : 0)
  const wrong = inputs.flatMap(({ tick, since, jump }) => {
    // The presses of lost datagrams go first.
    const isQueued = link === 'lost' && jump < tick
    if (since === tick && script(tick).jump && jump !== tick && !isQueued)
      return `split: tick ${tick} has run without its press`
    const isInTime = jump === undefined || (tick >= jump && tick <= jump + maxLateTicks)
    return isInTime ? [] : `split: the press of tick ${jump} has run in tick ${tick}`
  })
  if (new Set(jumps).size < jumps.length) wrong.push(`split: a press has run twice, in ${jumps}`)
  const kept = inputs.flatMap(({ jump }) => jump ?? [])
  return `${kept}` === `${jumps}`
    ? wrong
    : [...wrong, `split: the hero has jumped in ${kept}, but the rules heard of ${jumps}`]
}

function repeatedTicks({ path }) {
  const repeated = path.find(({ tick }, n) => n > 0 && tick <= path[n - 1].tick)
  return repeated ? [`repeated: the hero has moved twice in tick ${repeated.tick}`] : []
}

export function violationsIn(played) {
  const checks = [unseenPoints, missedTouches, miscountedTouches, mistimedWrites, splitInputs, repeatedTicks]
  return [
    ...checks.flatMap((check) => check(played)),
    ...played.problems.map((line) => `logged: ${JSON.stringify(line)}`),
  ]
}
