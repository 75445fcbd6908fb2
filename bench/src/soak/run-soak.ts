/**
 * Runs a soak test: a server and a crowd of bots in separate processes. Bots join and leave in cycles. After each
 * cycle, when all have left, both processes report what memory and resources they still hold.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child, startServerChild } from '../child.ts'
import { round } from '../figures.ts'
import type { Transport } from '../hostile/messages.ts'
import { type HeapHoldings, heapHoldings } from './heap-kinds.ts'
import type { IdleFigures } from './idle-figures.ts'
import type { ServerHoldings, SoakCrowdSetup, SoakServerSetup } from './messages.ts'
import type { SoakCrowd } from './soak-crowd-process.ts'
import { type Points, type SoakResult, soakResult } from './soak-result.ts'
import type { SoakServer } from './soak-server-process.ts'

export interface SoakPlan {
  readonly transport: Transport
  readonly webrtc: boolean
  /** Duration of the whole soak. */
  readonly ms: number
  /** How long the bots play in one cycle. */
  readonly cycleMs: number
  readonly seed: number
  readonly leaks?: SoakServerSetup['leaks']
  /**
   * At most this many heap snapshots are taken of each process; 24 by default. Each takes about a second. Without them
   * the growth of the heap is unknown.
   */
  readonly snapshots?: number
  readonly onStage?: (done: number, what: string) => void
}

const MIN_CYCLES = 4
const USUAL_SNAPSHOTS = 24

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] extends readonly (infer Item)[] ? Item[] : never }

export async function runSoak(plan: SoakPlan): Promise<SoakResult> {
  const { leaks = [], snapshots: max = USUAL_SNAPSHOTS, transport: wanted, webrtc } = plan
  const setup: SoakServerSetup = { transport: wanted, webrtc, leaks }
  const server = await startServerChild<SoakServer>(new URL('./soak-server-process.ts', import.meta.url), setup)
  const { port, path, transport } = server
  const crowdSetup: SoakCrowdSetup = { port, path, seed: plan.seed, webrtc }
  const crowd = new Child<SoakCrowd>('crowd', new URL('./soak-crowd-process.ts', import.meta.url), crowdSetup)
  const folder = await mkdtemp(join(tmpdir(), 'soak-'))
  try {
    await crowd.ask('ready')
    const points: Writable<Points> = { server: [], client: [], serverHeaps: [], clientHeaps: [] }
    let left: Awaited<ReturnType<SoakCrowd['play']>> | undefined
    const startMs = performance.now()
    let snapshots = 0
    for (let cycle = 0; performance.now() - startMs < plan.ms || cycle < MIN_CYCLES; cycle++) {
      left = await crowd.ask('play', { cycle, ms: plan.cycleMs }, plan.cycleMs + 60_000)
      const due = snapshots < max && performance.now() - startMs >= (snapshots * plan.ms) / max
      const file = due ? join(folder, `${snapshots++}`) : undefined
      const [client, held] = await Promise.all([
        idle<IdleFigures>(crowd, points.clientHeaps, file && `${file}-client`),
        idle<ServerHoldings>(server, points.serverHeaps, file && `${file}-server`),
      ])
      points.client.push(client)
      points.server.push(held)
      const heap = points.server.at(-1)?.heapBytes ?? 0
      plan.onStage?.(
        (performance.now() - startMs) / plan.ms,
        `${left.counts.joins} joins, heap ${round(heap / 1e6, 2)} MB`,
      )
    }
    const minutes = round((performance.now() - startMs) / 60_000, 2)
    if (left === undefined) throw new Error('the soak ended before its first cycle did. Run it for longer.')
    return soakResult(points, left.counts, { transport, minutes, problems: left.problems })
  } finally {
    await crowd.stop()
    await server.stop()
    await rm(folder, { recursive: true, force: true })
  }
}

/**
 * Waits until the process is idle and returns its figures. If `file` is given, the process writes its heap there, and
 * the heap is added to `heaps`.
 */
async function idle<Figures extends IdleFigures>(
  process: { ask(name: 'idle', snapshot: string | undefined): Promise<Figures> },
  heaps: HeapHoldings[],
  file: string | undefined,
): Promise<Figures> {
  const figures = await process.ask('idle', file)
  if (file !== undefined) {
    heaps.push(heapHoldings(await readFile(file, 'utf8'), figures.atMs))
    await rm(file)
  }
  return figures
}
