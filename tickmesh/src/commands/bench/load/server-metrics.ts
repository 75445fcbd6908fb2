/** Reads what a server costs from its `/metrics`. */

export interface ServerMetrics {
  readonly atMs: number
  readonly cpuSeconds: number
  readonly memoryBytes: number
  readonly ticks: number
  readonly lostTicks: number
}

const TIMEOUT_MS = 3_000

/** `url` is where players connect. Resolves with undefined if the server does not show its metrics. */
export async function readMetrics(url: string, token: string | undefined): Promise<ServerMetrics | undefined> {
  try {
    const response = await fetch(new URL('/metrics', url.replace(/^ws/, 'http')), {
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      redirect: 'error',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
    return metricsIn(await response.text(), performance.now())
  } catch {
    return undefined
  }
}

/** Adds up the series of each metric, because one address may answer for several shards. */
export function metricsIn(text: string, atMs: number): ServerMetrics | undefined {
  const totals = new Map<string, number>()
  for (const [, name = '', value] of text.matchAll(/^(\w+)(?:\{.*\})? (\S+)$/gm))
    totals.set(name, (totals.get(name) ?? 0) + Number(value))
  const cpuSeconds = totals.get('process_cpu_seconds_total')
  const ticks = totals.get('tickmesh_ticks_total')
  if (cpuSeconds === undefined || ticks === undefined) return undefined
  const memoryBytes = totals.get('process_resident_memory_bytes') ?? 0
  return { atMs, cpuSeconds, memoryBytes, ticks, lostTicks: totals.get('tickmesh_ticks_skipped_total') ?? 0 }
}
