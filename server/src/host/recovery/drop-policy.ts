/**
 * Decides what the retry leaves out of a culprit, and for how long. Each throw costs all players a reconnect, so a culprit
 * that keeps throwing stays out for longer each time. recovery-machine.ts decides whether there is a retry at all.
 */
import { type Culprit, timerKeyOf } from '../../room/rules/culprit.ts'
import type { Drop } from '../../room/rules/culprit-filter.ts'
import type { DropVerdict } from './recovery-states.ts'

/** How long a culprit stays out after its first, second, third and each later strike. */
const OUT_SECONDS = [0, 2, 30, 300]
/** A culprit's strikes are forgotten when it has been back for this long. */
const MEMORY_SECONDS = 60
/** This many drops within `MEMORY_SECONDS` point to the release. Beyond `MAX_DROPS`, the room is no longer playable. */
const MANY_DROPS = 20
const MAX_DROPS = 60
/** A step that throws this soon after it is back fails because of its state, and not by chance. */
const AT_ONCE_SECONDS = 1
/** With this many strikes, a step's owner is removed, and a hook of the whole room is given up. */
const LAST_STRIKE = 3
/** This many drops of one group within `GROUP_SECONDS` would soon reach `MAX_DROPS`, so the whole group stays out. */
const GROUP_DROPS = 10
const GROUP_SECONDS = 10
const GROUP_OUT_SECONDS = 30

interface Moment {
  /** The tick that has thrown. */
  readonly tick: number
  readonly tickRate: number
}

export function nextDrop(culprit: Culprit, earlier: readonly Drop[], moment: Moment): Drop {
  const { tick, tickRate } = moment
  const newcomersFromTick = suspectsNewcomers(culprit, earlier)
  const keepsNewcomersOut = isRejoining(culprit, earlier)
  const minStrikes = newcomersFromTick !== undefined || keepsNewcomersOut ? LAST_STRIKE : 1
  const strikes = Math.max(strikesOf(culprit, earlier, moment), minStrikes)
  const isGroupOut = keepsNewcomersOut || isGroupFailing(culprit, earlier, moment)
  const level = Math.min(Math.floor(strikes), OUT_SECONDS.length)
  const untilTick = tick + (OUT_SECONDS[level - 1] ?? 0) * tickRate
  const lastTick = untilTick + MEMORY_SECONDS * tickRate
  return {
    culprit,
    measure: measureOf(culprit, level),
    failedTick: tick,
    untilTick,
    lastTick,
    strikes,
    newcomersFromTick,
    groupUntilTick: isGroupOut ? tick + GROUP_OUT_SECONDS * tickRate : undefined,
  }
}

/** Timers with one name are a group, and so are the entities of one type that have no player. */
function groupOf(culprit: Culprit): string | undefined {
  if (culprit.kind === 'timer') return `timer ${culprit.timer.name}`
  return culprit.kind === 'step' && culprit.player === undefined ? `step ${culprit.type}` : undefined
}

function isGroupFailing(culprit: Culprit, earlier: readonly Drop[], { tick, tickRate }: Moment): boolean {
  const group = groupOf(culprit)
  const recent = earlier.filter(({ failedTick }) => tick - failedTick < GROUP_SECONDS * tickRate)
  return group !== undefined && recent.filter((drop) => groupOf(drop.culprit) === group).length + 1 >= GROUP_DROPS
}

/** Whether players who keep joining make their steps throw, as one player can under new names. */
function isRejoining(culprit: Culprit, earlier: readonly Drop[]): boolean {
  if (culprit.kind !== 'step' || culprit.player === undefined) return false
  const { key, isBot, firstTick } = culprit.player
  const ofOthers = earlier.filter(
    ({ culprit: other }) => other.kind === 'step' && other.player?.isBot === isBot && other.player.key !== key,
  )
  const before = ofOthers.filter(({ failedTick }) => failedTick <= firstTick)
  if (before.length === 0) return false
  return ofOthers.length + 1 >= GROUP_DROPS || before.some(({ groupUntilTick }) => groupUntilTick !== undefined)
}

/**
 * A player can shed its strikes by joining under new names. If that may be the case, returns the tick in which this
 * button first threw.
 */
function suspectsNewcomers(culprit: Culprit, earlier: readonly Drop[]): number | undefined {
  if (culprit.kind !== 'press') return undefined
  const ofOthers = earlier.filter(
    ({ culprit: other }) =>
      other.kind === 'press' &&
      other.player.key !== culprit.player.key &&
      other.presses.some(({ index }) => culprit.presses.some((press) => press.index === index)),
  )
  const [first] = ofOthers
  if (first === undefined || new Set(ofOthers.map((drop) => keyOf(drop.culprit))).size < 2) return undefined
  const sinceTick = first.newcomersFromTick ?? first.failedTick
  return culprit.player.firstTick >= sinceTick ? sinceTick : undefined
}

function measureOf(culprit: Culprit, level: number): Drop['measure'] {
  if (level === 1) return 'once'
  // A player cannot play with a frozen entity, but gets a new one by joining again.
  if (culprit.kind !== 'step' || culprit.player === undefined || level < LAST_STRIKE) return 'paused'
  return level === LAST_STRIKE ? 'removed' : 'barred'
}

function strikesOf(culprit: Culprit, earlier: readonly Drop[], { tick, tickRate }: Moment): number {
  if (culprit.kind === 'timer' && timerKeyOf(culprit.timer) === 0) return 1
  const last = earlier.findLast((drop) => keyOf(drop.culprit) === keyOf(culprit))
  if (last === undefined) return earlier.some((drop) => provesType(drop, culprit)) ? LAST_STRIKE : 1
  if (culprit.kind === 'timer' || culprit.kind === 'press') return last.strikes + 1
  if (tick - last.untilTick <= AT_ONCE_SECONDS * tickRate) return last.strikes + 1
  // An unlucky roll now and then must neither remove a player soon, nor end the match.
  return culprit.kind === 'step' ? last.strikes + 0.25 : 1
}

/** If one monster has kept throwing, the next of its type does not cost as many retries. */
function provesType({ culprit: other, strikes }: Drop, culprit: Culprit): boolean {
  if (other.kind !== 'step' || culprit.kind !== 'step' || strikes < LAST_STRIKE) return false
  return other.type === culprit.type && other.player === undefined && culprit.player === undefined
}

function keyOf(culprit: Culprit): string {
  if (culprit.kind === 'timer') return `timer ${timerKeyOf(culprit.timer)}`
  if (culprit.kind === 'press') return `press ${culprit.player.key}`
  if (culprit.kind === 'step') return `step ${culprit.player?.key ?? culprit.entity}`
  return culprit.kind
}

export function playerOf(culprit: Culprit) {
  return culprit.kind === 'press' || culprit.kind === 'step' ? culprit.player : undefined
}

/** `people` is the number of players in the room who are no bots. */
export function judgeDrop(
  drop: Drop,
  earlier: readonly Drop[],
  { tick, tickRate }: Moment,
  people: number,
): DropVerdict {
  const { culprit, strikes } = drop
  const recent = earlier.filter(({ failedTick }) => tick - failedTick < MEMORY_SECONDS * tickRate).length
  if (recent >= MAX_DROPS) return 'futile'
  // A match without its rules is no match.
  if (strikes >= LAST_STRIKE && (culprit.kind === 'onTick' || culprit.kind === 'game-step')) return 'futile'
  if (recent >= MANY_DROPS || drop.groupUntilTick !== undefined) return 'widespread'
  if (strikes < LAST_STRIKE || playerOf(culprit) === undefined) return 'contained'
  const blamed = new Set([drop, ...earlier].flatMap((each) => playerOf(each.culprit)?.key ?? []))
  return 2 * blamed.size > people ? 'widespread' : 'contained'
}
