/**
 * Says which setting would help. If the bench can change a setting itself, it plays once more with it, and gives the
 * advice only if the trial shows the gain.
 */
import type { Condition } from '../../../traces/network-conditions.ts'
import { conditionKey } from '../report-page/network-condition-labels.ts'
import { isWarm, networkName } from './game-metrics.ts'
import type { Advice, GameCell, GameCosts } from './game-result.ts'
import type { Changes } from './virtual-time-match.ts'

export interface Settings {
  readonly tickRate: number
  readonly snapshotRate: number
  readonly inputDelayTicks: number
  readonly maxRewindMs: number | undefined
  readonly predict: 'own' | 'near' | 'all' | 'function'
  readonly hasInterest: boolean
  readonly hasHitboxes: boolean
}

export interface Trial {
  readonly before: GameCell
  readonly changes: Changes
  /** Undefined if the change did not help enough. */
  judge(after: GameCell): Advice | undefined
}

const FELT_PCT = 1
const MANY_CORRECTIONS_PER_MINUTE = 30
/** If players act on each other, a correction is often a hit that the player saw too late. */
const MANY_ROLLBACKS_PER_MINUTE = 6
const MAX_SNAPSHOT_RATE = 64
const MANY_CLAMPED_PER_MINUTE = 30
const MANY_BYTES_PER_SECOND = 10_000
const SLOW_PRESS_MS = 40
const MIN_GAIN_MS = 8
const MORE_DELAY_MS = 50
const MAX_DELAY_TICKS = 30
const MAX_REWIND_MS = 1_000
/** A phone is several times slower than a developer's machine, and must also draw. */
const BUSY_CLIENT_PCT = 10
const BUSY_SERVER_PCT = 25

/** Sorts the networks so that the most usual network is first: a WebSocket without loss, with a round trip near 100 ms. */
export function byHowUsual(one: Condition, other: Condition): number {
  const oddness = ({ link, rttMs, lossPct }: Condition) =>
    3 * Math.abs(rttMs - 100) + 10 * lossPct + (link === 'ordered' ? 0 : 30)
  return oddness(one) - oddness(other)
}

export function trialsFor(settings: Settings, cells: readonly GameCell[]): Trial[] {
  const [usual] = cells.toSorted(byHowUsual)
  if (usual === undefined) return []
  const trials = [
    inputDelayTrial(settings, usual),
    rollbackTrial(settings, usual),
    snapshotRateTrial(settings, usual),
    rewindTrial(settings, cells),
  ]
  return trials.filter((trial) => trial !== undefined)
}

/** The highest rate comes first. */
function snapshotRatesOf(tickRate: number): number[] {
  return Array.from({ length: 32 }, (_, less) => tickRate / (less + 1)).filter(Number.isInteger)
}

/** Input delay and more snapshots both shorten the time for which a client guesses others. One alone may not be enough. */
function rollbackTrial(now: Settings, before: GameCell): Trial | undefined {
  const inputDelayTicks = Math.max(now.inputDelayTicks, 1, Math.round((MORE_DELAY_MS * now.tickRate) / 1000))
  const fastest = snapshotRatesOf(now.tickRate).find((rate) => rate <= MAX_SNAPSHOT_RATE) ?? 0
  const snapshotRate = Math.max(now.snapshotRate, fastest)
  if (now.predict === 'own' || before.correctionsPerMinute < MANY_ROLLBACKS_PER_MINUTE) return undefined
  if (snapshotRate === now.snapshotRate || before.bytesPerSecond > MANY_BYTES_PER_SECOND) return undefined
  const judge = (after: GameCell): Advice | undefined => {
    if (after.correctionsPerMinute > 0.5 * before.correctionsPerMinute) return undefined
    return {
      setting: `inputDelayTicks: ${inputDelayTicks}, snapshotRate: ${snapshotRate}`,
      text:
        `Corrections go ${fromTo(before.correctionsPerMinute, after.correctionsPerMinute)} a minute, ` +
        `and the age of others' moves ${fromTo(before.othersAgeMs, after.othersAgeMs)} ms, ` +
        `but press to screen ${fromTo(before.pressToScreenMs, after.pressToScreenMs)} ms, and the download ` +
        `${fromTo(before.bytesPerSecond / 1000, after.bytesPerSecond / 1000, 1)} kB/s. ${triedOn(before)}`,
    }
  }
  return { before, changes: { inputDelayTicks, snapshotRate }, judge }
}

function inputDelayTrial({ tickRate, predict, inputDelayTicks: now }: Settings, before: GameCell): Trial | undefined {
  const inputDelayTicks = now + Math.max(1, Math.round((MORE_DELAY_MS * tickRate) / 1000))
  const many = predict !== 'own' && now === 0 ? MANY_ROLLBACKS_PER_MINUTE : MANY_CORRECTIONS_PER_MINUTE
  if (before.correctionsPerMinute < many || inputDelayTicks > MAX_DELAY_TICKS) return undefined
  const judge = (after: GameCell): Advice | undefined => {
    if (after.correctionsPerMinute > 0.8 * before.correctionsPerMinute) return undefined
    return {
      setting: `inputDelayTicks: ${inputDelayTicks}`,
      text:
        `Corrections go ${fromTo(before.correctionsPerMinute, after.correctionsPerMinute)} a minute, ` +
        `but press to screen ${fromTo(before.pressToScreenMs, after.pressToScreenMs)} ms. ${triedOn(before)}`,
    }
  }
  return { before, changes: { inputDelayTicks }, judge }
}

/** Tries fewer snapshots if there are many bytes, and otherwise more. */
function snapshotRateTrial({ tickRate, snapshotRate: now }: Settings, before: GameCell): Trial | undefined {
  const savesBytes = before.bytesPerSecond > MANY_BYTES_PER_SECOND
  const rates = snapshotRatesOf(tickRate)
  const snapshotRate = savesBytes ? rates.find((rate) => rate < now) : rates.findLast((rate) => rate > now)
  if (snapshotRate === undefined || !(savesBytes || before.othersAgeMs !== null)) return undefined
  const judge = (after: GameCell): Advice | undefined => {
    const age = `age of others' moves goes ${fromTo(before.othersAgeMs, after.othersAgeMs)} ms`
    const bytes = `download goes ${fromTo(before.bytesPerSecond / 1000, after.bytesPerSecond / 1000, 1)} kB/s`
    const helps = savesBytes
      ? after.bytesPerSecond < 0.9 * before.bytesPerSecond
      : (before.othersAgeMs ?? 0) - (after.othersAgeMs ?? 0) >= MIN_GAIN_MS
    const [gain, price] = savesBytes ? [bytes, age] : [age, bytes]
    const text = `The ${gain}, and the ${price}. ${triedOn(before)}`
    return helps ? { setting: `snapshotRate: ${snapshotRate}`, text } : undefined
  }
  return { before, changes: { snapshotRate }, judge }
}

function rewindTrial({ hasHitboxes, maxRewindMs }: Settings, cells: readonly GameCell[]): Trial | undefined {
  const [before] = cells.toSorted((one, other) => other.clampedStampsPerMinute - one.clampedStampsPerMinute)
  if (!hasHitboxes || maxRewindMs === MAX_REWIND_MS) return undefined
  if (before === undefined || before.clampedStampsPerMinute < MANY_CLAMPED_PER_MINUTE) return undefined
  const judge = (after: GameCell): Advice | undefined => {
    if (after.clampedStampsPerMinute > 0.5 * before.clampedStampsPerMinute) return undefined
    return {
      setting: `maxRewindMs: ${MAX_REWIND_MS}`,
      text:
        `Inputs that are judged by another view than the player had go ` +
        `${fromTo(before.clampedStampsPerMinute, after.clampedStampsPerMinute)} a minute, ` +
        `but players can be hit for longer after they took cover. ${triedOn(before)}`,
    }
  }
  return { before, changes: { maxRewindMs: MAX_REWIND_MS }, judge }
}

/** The advice that needs no trial. */
export function adviceFrom(settings: Settings, cells: readonly GameCell[], costs: GameCosts): Advice[] {
  const advice: Advice[] = []
  const add = (setting: string, text: string) => void advice.push({ setting, text })
  if (cells.some(({ checkFailures }) => checkFailures > 0))
    add('motion', 'A `motion` computes something else in clients than on the server. Run "npx tickmesh synctest".')
  const pressMs = cells.toSorted(byHowUsual)[0]?.pressToScreenMs ?? 0
  const delayMs = ((settings.inputDelayTicks + 1) * 1000) / settings.tickRate
  if (pressMs > SLOW_PRESS_MS + delayMs)
    add(
      'predict',
      `A press takes up to ${Math.round(pressMs)} ms to show, because a player waits for the server. ` +
        'Apply inputs in the `step` or `motion` of an entity that the player owns, and that `predict` includes.',
    )
  advice.push(...linkAdvice(cells))
  if (costs.bytesPerSecond > MANY_BYTES_PER_SECOND) {
    const gets = `Each player gets ${(costs.bytesPerSecond / 1000).toFixed(1)} kB/s.`
    if (settings.hasInterest) add('interest', `${gets} Lower its radius, or give it a budget.`)
    else add('interest', `${gets} With \`interest\` in the rules, a player gets only what is near.`)
  }
  if (!isWarm(cells)) return advice
  if (costs.clientCpuPct > BUSY_CLIENT_PCT && settings.predict !== 'own')
    add('predict', `A client takes ${Math.round(costs.clientCpuPct)} % of a core here. For phones, predict less.`)
  if (costs.serverCpuPct > BUSY_SERVER_PCT)
    add('tickRate', `One room takes ${Math.round(costs.serverCpuPct)} % of a core. Fewer ticks cost less.`)
  return advice
}

/** Compares a WebSocket with WebRTC on the same lossy network. */
function linkAdvice(cells: readonly GameCell[]): Advice[] {
  const troubleOf = (cell: GameCell) => cell.lateInputsPct + cell.starvationPct
  for (const socket of cells.toSorted(byHowUsual)) {
    const mayLose = socket.lossPct > 0 || socket.profile !== undefined
    if (socket.link !== 'ordered' || !mayLose || troubleOf(socket) < FELT_PCT) continue
    const rtc = cells.find((cell) => conditionKey(cell) === conditionKey({ ...socket, link: 'datagram' }))
    if (rtc === undefined || troubleOf(rtc) > troubleOf(socket) / 2) continue
    const text =
      `With WebRTC, late inputs go ${fromTo(socket.lateInputsPct, rtc.lateInputsPct, 1)} %, and starved frames ` +
      `${fromTo(socket.starvationPct, rtc.starvationPct, 1)} %. Start the server with --webrtc. `
    return [{ setting: '--webrtc', text: `${text}Compared with ${networkName(socket)}.` }]
  }
  return []
}

function fromTo(before: number | null, after: number | null, digits = 0): string {
  return `from ${before?.toFixed(digits) ?? '–'} to ${after?.toFixed(digits) ?? '–'}`
}

function triedOn(condition: Condition): string {
  return `Tried on ${networkName(condition)}.`
}
