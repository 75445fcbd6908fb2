/** The processes that serve a workload: a single server, or the shards of a cluster. */

import { startServerChild } from '../../child.ts'
import { sum } from '../../figures.ts'
import type { CorePlacement } from '../../load/core-placement.ts'
import type { MeasuredServer } from '../../load/measured-process.ts'
import { Shards } from '../../shards/shards.ts'

/** What all processes of a server have done. */
export interface Served {
  readonly wallMs: number
  readonly cpuMicros: number
  /** Counted only in the workloads whose players move. */
  readonly clientTicks: number
  /** Resident memory. NaN for a cluster. */
  readonly rssMb: number
}

export interface Servers {
  readonly ports: readonly number[]
  readonly isCluster: boolean
  /** Resolves once each of these rooms has its standby, if rooms have any. Throws if that takes too long. */
  settled(rooms: readonly string[]): Promise<void>
  /** A cluster is left to the system, because one core would not be enough for it. */
  place(placement: CorePlacement): void
  codeBytes(): Promise<number>
  /** Totals since some moment in the past. */
  spent(): Promise<Served>
  stop(): Promise<void>
}

export async function startServer(script: URL, setup: { readonly kind: string }): Promise<Servers> {
  const server = await startServerChild<MeasuredServer>(script, setup)
  return {
    ports: [server.port],
    isCluster: false,
    settled: async () => {},
    place: (placement) => placement.placeServer(server.pid),
    codeBytes: () => server.ask('codeBytes'),
    spent: () => server.ask('figures'),
    stop: () => server.stop(),
  }
}

/** Three shards, the smallest cluster that survives a loss. Each room has one standby, as by default. */
export async function startCluster(script: URL, hz: number): Promise<Servers> {
  const shards = new Shards(script, { variant: { hz } })
  const askAll = <Answer>(question: string) => Promise.all(shards.all.map((shard) => shard.ask<Answer>(question)))
  try {
    await shards.start(['a', 'b', 'c'])
    await askAll('stopReporting')
  } catch (error) {
    await shards.end()
    throw error
  }
  return {
    ports: shards.all.map(({ status }) => Number(new URL(status.url).port)),
    isCluster: true,
    async settled(rooms) {
      await askAll('report')
      const asking = setInterval(() => {
        for (const shard of shards.living) shard.order('report')
      }, 250)
      await shards.settled(rooms).finally(() => clearInterval(asking))
    },
    place() {},
    codeBytes: async () => sum(await askAll('codeBytes')),
    spent: async () => ({
      cpuMicros: sum(await askAll('cpuMicros')),
      wallMs: performance.now(),
      clientTicks: 0,
      rssMb: Number.NaN,
    }),
    stop: () => shards.end(),
  }
}
