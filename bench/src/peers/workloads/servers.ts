/** The processes that serve one measurement of a workload: a single server, or the shards of a cluster. */
import { Child } from '../../child.ts'
import { sum } from '../../figures.ts'
import type { ServerOrder, ServerReport } from '../../load/messages.ts'
import { Shards } from '../../shards/shards.ts'

/** Totals since the processes began to listen. */
export interface Spent {
  readonly atMs: number
  readonly cpuMicros: number
  /** Counted only in the workloads whose players move. */
  readonly clientTicks: number
}

export interface Servers {
  readonly ports: readonly number[]
  readonly isCluster: boolean
  /** Resolves once each of these rooms has its standby, if rooms have any. Throws if that takes too long. */
  settled(rooms: readonly string[]): Promise<void>
  spent(): Promise<Spent>
  stop(): Promise<void>
}

export async function startServer(script: URL, setup: { readonly kind: string }): Promise<Servers> {
  const child = new Child<ServerOrder, ServerReport>(setup.kind, script, setup)
  const stop = () => child.stop({ order: 'stop' })
  try {
    return {
      ports: [(await child.ask('listening')).port],
      isCluster: false,
      settled: async () => {},
      async spent() {
        const { wallMs, cpuMicros, clientTicks } = (await child.ask('figures', { order: 'tell' })).figures
        return { atMs: wallMs, cpuMicros, clientTicks }
      },
      stop,
    }
  } catch (error) {
    await stop()
    throw error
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
    spent: async () => ({ cpuMicros: sum(await askAll('cpuMicros')), atMs: performance.now(), clientTicks: 0 }),
    stop: () => shards.end(),
  }
}
