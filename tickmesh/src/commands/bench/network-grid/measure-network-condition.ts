/** Plays an author's game on one network, and computes its figures. The same seed gives the same ones, but for CPU. */
import type { RoomStats } from '@tickmesh/client'
import { SeededRandom } from '@tickmesh/shared'
import type { GameModule } from '../../../project/game-module.ts'
import { ProjectError } from '../../../project/project-error.ts'
import { percentile, round, sum } from '../../../testing/statistics.ts'
import type { Condition } from '../../../traces/network-conditions.ts'
import { LinkSniffer, type Tap } from '../link-sniffer.ts'
import type { QualitySeries } from '../plot-data.ts'
import { histograms, roundForJson } from '../plot-data.ts'
import { pressTimes } from '../random-press-times.ts'
import type { Side } from './cpu-time-accounting.ts'
import type { GameCell, VisibleCorrections } from './game-result.ts'
import { delaysOf } from './input-latency.ts'
import { PlayerRecorder } from './player-recorder.ts'
import { type MatchSettings, MEASURED_PLAYERS, VirtualTimeMatch } from './virtual-time-match.ts'

export interface PlayedCell {
  readonly cell: GameCell
  readonly series: QualitySeries
}

/** Lead and interpolation delay need five seconds or more to settle. Before that, more frames are starved. */
export const WARM_UP_MS = 6_000
const SAMPLE_EVERY_MS = 100
/** No input is followed that is made so shortly before the end, because it might not be shown any more. */
const TAIL_MS = 1_000

export async function playCell(server: GameModule, settings: MatchSettings, seconds: number): Promise<PlayedCell> {
  const match = new VirtualTimeMatch(server, settings)
  const { scheduler } = match.lab
  /** The server's tick at the moments at which messages reached it. */
  const tickAt = new Map<number, number>()
  const watches = await joinRecorded(match, tickAt)
  let reason = 'they were dropped'
  for (const room of match.rooms)
    room.onClose(({ code, message }) => {
      reason = `${code}: ${message}`
    })
  await match.run(WARM_UP_MS)
  const fromMs = scheduler.now()
  const random = new SeededRandom(settings.choices.seed)
  match.rooms.slice(0, MEASURED_PLAYERS).forEach((room, index) => {
    const watch = watches[index]
    room.onFrame((view, frame) => match.cpu.as('bench', () => watch?.see(room, view, frame)))
    for (const atMs of pressTimes(random, fromMs, seconds * 1000 - TAIL_MS))
      scheduler.at(atMs, () => watch?.probe(room, atMs))
    for (let atMs = fromMs; atMs <= fromMs + seconds * 1000; atMs += SAMPLE_EVERY_MS)
      scheduler.at(atMs, () => watch?.sample(room, scheduler.now()))
  })
  const clampedBefore = clampedStamps(match)
  match.cpu.restart()
  await match.run(seconds * 1000)
  const cpu = match.cpu.read()
  const clamped = Math.max(0, clampedStamps(match) - clampedBefore)
  const playedMs = scheduler.now() - fromMs
  match.lab.host.close()
  const watch = watches.find(({ samples }) => samples.length > 1)
  if (watch === undefined)
    throw new ProjectError(
      `The measured players were out of the match within ${WARM_UP_MS / 1000} s, so nothing was measured. ${reason}\n` +
        'If a random message ended the match, pass --no-messages.',
    )
  const cell = {
    ...settings.condition,
    ...delaysOf(match.server.game, watches, tickAt),
    ...countedFigures(watches, { ...cpu, clamped, tickRate: server.game.tickRate }),
    serverCpuPct: round((100 * cpu.serverMs) / playedMs, 3),
    seconds: round(playedMs / 1000, 1),
  }
  return { cell, series: seriesOf(settings.condition, watch, fromMs) }
}

async function joinRecorded(match: VirtualTimeMatch, tickAt: Map<number, number>): Promise<PlayerRecorder[]> {
  const { cpu, lab } = match
  const watches: PlayerRecorder[] = []
  const serverTick = () => match.serverRoom?.tick ?? 0
  const timed = (side: Side, look?: (bytes: Uint8Array) => void): Tap => ({
    onArrive(bytes) {
      look?.(bytes)
      cpu.switchTo(side)
    },
    afterArrive: () => void cpu.switchTo('bench'),
  })
  await match.join((index) => {
    if (index >= MEASURED_PLAYERS) return { tapServer: (link) => new LinkSniffer(link, timed('server')) }
    const watch = new PlayerRecorder(match.server.game, cpu)
    watches.push(watch)
    const nearTick = () => match.rooms[index]?.tick ?? serverTick()
    const onSend = (bytes: Uint8Array) =>
      cpu.as('bench', () => watch.inputs.onSend(bytes, lab.scheduler.now(), nearTick()))
    const onArrive = (bytes: Uint8Array) => {
      tickAt.set(lab.scheduler.now(), serverTick())
      watch.inputs.onArrive(bytes, lab.scheduler.now(), nearTick())
    }
    return {
      prediction: watch.meter.prediction,
      tapClient: (link) => new LinkSniffer(link, { ...timed('client'), onSend }),
      tapServer: (link) => new LinkSniffer(link, timed('server', onArrive)),
    }
  })
  return watches
}

function clampedStamps({ serverRoom }: VirtualTimeMatch): number {
  return sum([...(serverRoom?.players.values() ?? [])].map(({ stats }) => stats.clampedStamps))
}

type Counter = { [Name in keyof RoomStats]: RoomStats[Name] extends number ? Name : never }[keyof RoomStats]

function countedFigures(
  watches: readonly PlayerRecorder[],
  { clientMs, clamped, tickRate }: Readonly<Record<'clientMs' | 'clamped' | 'tickRate', number>>,
) {
  const spans = watches.flatMap(({ samples }) => {
    const [first, last] = [samples[0], samples.at(-1)]
    return first && last ? [{ first, last }] : []
  })
  const grown = (name: Counter) => sum(spans.map(({ first, last }) => last.stats[name] - first.stats[name]))
  const seconds = sum(spans.map(({ first, last }) => last.atMs - first.atMs)) / 1000
  const sizes = watches.flatMap(({ corrections }) => corrections.map(({ size }) => size))
  const samples = watches.flatMap((watch) => watch.samples)
  return {
    correctionsPerMinute: round((60 * grown('ownCorrections')) / seconds, 1),
    correctionSize: roundForJson(percentile(sizes, 0.99)),
    ...visibleCorrections(watches, seconds),
    lateInputsPct: round((100 * grown('lateInputs')) / (seconds * tickRate), 2),
    starvationPct: roundForJson((100 * grown('starvedFrames')) / grown('drawnFrames')),
    clampedStampsPerMinute: round((60 * clamped) / seconds, 1),
    checkFailures: grown('checkFailures'),
    bytesPerSecond: round(grown('bytesIn') / seconds),
    bytesUpPerSecond: round(grown('bytesOut') / seconds),
    clientCpuPct: round(clientMs / 10 / seconds, 3),
    histograms: histograms({
      marginsMs: samples.map(({ stats }) => stats.marginMs).filter(Number.isFinite),
      latenessMs: samples.map(({ stats }) => stats.snapshotLatenessMs).filter(Number.isFinite),
      clockErrorsMs: samples.map(({ clockErrorMs }) => clockErrorMs).filter(Number.isFinite),
    }),
  }
}

function visibleCorrections(watches: readonly PlayerRecorder[], seconds: number): VisibleCorrections {
  const all = watches.flatMap(({ meter }) => meter.corrections)
  const own = all.map(({ own }) => own).filter((size) => size > 0)
  const others = all.map(({ others }) => others).filter((size) => size > 0)
  // Units may be metres or pixels, so sizes keep significant digits, not decimals.
  const sizeAt = (sizes: number[], share: number) =>
    sizes.length === 0 ? null : Number(percentile(sizes, share).toPrecision(3))
  return {
    visibleOwnPerMinute: round((60 * own.length) / seconds, 1),
    visibleOwnMedian: sizeAt(own, 0.5),
    visibleOwnLargest: sizeAt(own, 1),
    visibleOthersPerMinute: round((60 * others.length) / seconds, 1),
    visibleOthersMedian: sizeAt(others, 0.5),
    visibleOthersLargest: sizeAt(others, 1),
  }
}

function seriesOf(cell: Condition, { samples, corrections }: PlayerRecorder, fromMs: number): QualitySeries {
  const each = (name: Counter) => samples.map(({ stats }) => roundForJson(stats[name]))
  const correction = samples.map(() => 0)
  for (const { atMs, size } of corrections) {
    const at = Math.min(samples.length - 1, Math.floor((atMs - fromMs) / SAMPLE_EVERY_MS))
    correction[at] = Math.max(correction[at] ?? 0, roundForJson(size))
  }
  return {
    cell,
    timeS: samples.map(({ atMs }) => round((atMs - fromMs) / 1000, 2)),
    leadMs: each('leadMs'),
    marginMs: each('marginMs'),
    interpolationDelayMs: each('interpolationDelayMs'),
    snapshotLatenessMs: each('snapshotLatenessMs'),
    clockErrorMs: samples.map(({ clockErrorMs }) => roundForJson(clockErrorMs)),
    correction,
  }
}
