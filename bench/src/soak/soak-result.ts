/**
 * Evaluates a soak test: compares what both processes hold when idle after the warm-up and at the end, and estimates
 * how fast their heaps grow.
 */
import { round } from '../figures.ts'
import { type GrownKind, grownKinds, type HeapHoldings } from './heap-kinds.ts'
import type { IdleFigures } from './idle-figures.ts'
import type { CrowdCounts, ServerHoldings } from './messages.ts'
import { robustSlope, type Slope } from './slope.ts'

type Handles = Readonly<Record<string, number>>

/** What the server and the process with the bots held at the end of each cycle, and heap snapshots of some cycles. */
export interface Points {
  readonly server: readonly ServerHoldings[]
  readonly client: readonly IdleFigures[]
  readonly serverHeaps: readonly HeapHoldings[]
  readonly clientHeaps: readonly HeapHoldings[]
}

interface HeapGrowth {
  /** Growth of the program's own memory: objects, functions, strings, typed arrays. */
  readonly slope: Slope
  /** Growth of the engine's compiled code. */
  readonly compiledSlope: number
  /** The kinds of objects whose memory has grown most since the warm-up, largest growth first. */
  readonly grown: readonly GrownKind[]
}

export interface Circumstances {
  readonly transport: string
  readonly minutes: number
  readonly problems: readonly string[]
}

/**
 * This share of the cycles is a warm-up and does not count, because code is still being compiled. It is at most
 * `MAX_WARM_UP_CYCLES` cycles.
 */
const WARM_UP_SHARE = 1 / 3
const MAX_WARM_UP_CYCLES = 100
const GROWN_KINDS = 5
const MS_PER_HOUR = 3_600_000

/** In the names of fields, `Before` means at the end of the warm-up, and `After` at the end of the test. */
export type SoakResult = ReturnType<typeof soakResult>

/** Throws if there are too few cycles to compare. */
export function soakResult(points: Points, counts: CrowdCounts, about: Circumstances) {
  const cycles = points.server.length
  const warmUpCycles = Math.min(MAX_WARM_UP_CYCLES, Math.max(1, Math.floor(cycles * WARM_UP_SHARE)))
  const server = points.server.slice(warmUpCycles)
  const client = points.client.slice(warmUpCycles)
  const [before, after] = [server[0], server.at(-1)]
  const [clientBefore, clientAfter] = [client[0], client.at(-1)]
  if (before === undefined || after === undefined || clientBefore === undefined || clientAfter === undefined)
    throw new Error('the soak has too few cycles to compare. Run it for longer.')
  const heaps = points.serverHeaps.filter(({ atMs }) => atMs >= before.atMs)
  const heap = growth(heaps)
  const clientHeap = growth(points.clientHeaps.filter(({ atMs }) => atMs >= clientBefore.atMs))
  const joinsPerHour = (counts.joins + counts.spectators) / (about.minutes / 60)
  const byJoin = ({ slope }: Slope) => Math.round((slope * 1e6) / joinsPerHour)
  const restless = server.filter(({ cameToRest }) => !cameToRest).length
  return {
    ...about,
    ...counts,
    cycles,
    /** The number of cycles at the start that do not count, because code is still being compiled. */
    warmUpCycles,
    /** Growth of the server's memory when idle, without compiled code. The target is at most 1 MB per hour. */
    heapSlopeMbPerHour: round(heap.slope.slope, 2),
    /** Lower end of the growth's 95 % confidence interval. */
    heapSlopeLow: round(heap.slope.low, 2),
    /** Upper end of the growth's 95 % confidence interval. */
    heapSlopeHigh: round(heap.slope.high, 2),
    /** Growth of the server's memory when idle, divided by the number of joins. */
    heapBytesPerJoin: byJoin(heap.slope),
    /** Growth of the engine's compiled code. It slows down over many minutes and is not a leak. */
    compiledSlopeMbPerHour: round(heap.compiledSlope, 2),
    /**
     * Growth of the heap and typed arrays as `process.memoryUsage()` reports them, including garbage and compiled code.
     */
    heapUsedSlopeMbPerHour: round(usedSlope(server), 2),
    /** The kinds of objects whose memory has grown most since the warm-up. */
    grown: heap.grown,
    /** Says in words how reliable the measured growth is. */
    note: noteOf(heap.slope, heaps.length, restless),
    rssSlopeMbPerHour: round(robustSlope(server.map(({ atMs, rssMb }) => [atMs / MS_PER_HOUR, rssMb])).slope, 1),
    /** Growth of the memory of the process with the bots. This shows leaks of the client SDK. */
    clientHeapSlopeMbPerHour: round(clientHeap.slope.slope, 2),
    clientHeapSlopeLow: round(clientHeap.slope.low, 2),
    clientHeapSlopeHigh: round(clientHeap.slope.high, 2),
    clientHeapBytesPerJoin: byJoin(clientHeap.slope),
    clientCompiledSlopeMbPerHour: round(clientHeap.compiledSlope, 2),
    clientHeapUsedSlopeMbPerHour: round(usedSlope(client), 2),
    clientGrown: clientHeap.grown,
    ...sides(before, after),
    clientHandlesBefore: clientBefore.handles,
    clientHandlesAfter: clientAfter.handles,
    clientTimersBefore: clientBefore.timers,
    clientTimersAfter: clientAfter.timers,
    roomsLeft: after.rooms,
    sessionsLeft: after.sessions,
    roomsMade: after.roomsMade,
    /** How many players came back with their resume token, as counted by the server. */
    serverResumes: after.resumes,
    serverResumesRefused: after.resumesRefused,
    /** The server's heap in MB after each cycle. */
    heapMb: points.server.map(({ heapBytes }) => round(heapBytes / 1e6, 3)),
  }
}

function sides(before: ServerHoldings, after: ServerHoldings) {
  return {
    heapMbBefore: round(before.heapBytes / 1e6, 3),
    heapMbAfter: round(after.heapBytes / 1e6, 3),
    rssMbBefore: before.rssMb,
    rssMbAfter: after.rssMb,
    handlesBefore: before.handles,
    handlesAfter: after.handles,
    timersBefore: before.timers,
    timersAfter: after.timers,
    listenersBefore: before.listeners,
    listenersAfter: after.listeners,
    peerConnectionsBefore: before.peerConnections,
    peerConnectionsAfter: after.peerConnections,
  }
}

/**
 * True if the server has no rooms and sessions left, holds no more handles, timers, listeners and peer connections than
 * after the warm-up, and has refused all wrong resume tokens. The heap is not checked, because it needs more time to
 * judge.
 */
export function allReturned(result: SoakResult): boolean {
  return (
    total(result.handlesAfter) <= total(result.handlesBefore) &&
    result.timersAfter <= result.timersBefore &&
    result.listenersAfter <= result.listenersBefore &&
    result.peerConnectionsAfter <= result.peerConnectionsBefore &&
    result.roomsLeft + result.sessionsLeft === 0 &&
    result.wrongSecretsRefused === result.wrongSecrets
  )
}

function total(handles: Handles): number {
  return Object.values(handles).reduce((sum, count) => sum + count, 0)
}

/** Returns the growth in MB per hour. NaN with fewer than two snapshots. */
function growth(heaps: readonly HeapHoldings[]): HeapGrowth {
  const of = (bytesOf: (heap: HeapHoldings) => number) =>
    robustSlope(heaps.map((heap) => [heap.atMs / MS_PER_HOUR, bytesOf(heap) / 1e6]))
  const [before, after] = [heaps[0], heaps.at(-1)]
  return {
    slope: of(({ bytes }) => bytes),
    compiledSlope: of(({ compiledBytes }) => compiledBytes).slope,
    grown: before === undefined || after === undefined ? [] : grownKinds(before, after).slice(0, GROWN_KINDS),
  }
}

/** Returns the growth of the heap and typed arrays in MB per hour. */
function usedSlope(points: readonly IdleFigures[]): number {
  const used = points.map(
    ({ atMs, heapBytes, bufferBytes }) => [atMs / MS_PER_HOUR, (heapBytes + bufferBytes) / 1e6] as const,
  )
  return robustSlope(used).slope
}

function noteOf({ low, high }: Slope, snapshots: number, restless: number): string {
  const width = high - low
  const sure = `From ${snapshots} heap snapshots after the warm-up, without machine code. The heap's growth is known to ±${round(width / 2, 2)} MB/h`
  const more =
    width > 2
      ? ', which is too imprecise for the goal of 1 MB/h: run it for longer. The bytes per join are reliable sooner'
      : ''
  return sure + more + (restless > 0 ? `. In ${restless} cycles the server did not become idle in time.` : '')
}
