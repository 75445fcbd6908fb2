/** Decides in which order a client tries its regions, and remembers the nearest one and that of the tab. */
import type { NetErrorCode } from '@tickmesh/shared'
import type { Regions } from '../api/regions-api.ts'
import { type ProbeResult, probe } from './latency-probe.ts'
import type { RegionEnvironment } from './region-environment.ts'
import { type Region, RegionList } from './region-list.ts'

/** After this time all regions are measured again, because routes change. */
const REMEMBERED_MS = 86_400_000
const PROBE_MS = 4_000
/** The time limit for checking the remembered region, before all are measured. */
const CHECK_MS = 2_000
/** If the remembered region's ping has grown by more, the player has probably travelled. */
const TRAVELLED_MS = 30
/** When one region has been measured, the others get this long. A nearer one may have been slow to connect. */
const LATECOMERS_MS = 300

/** The region is down or full, so another one may let the player in. */
const UNAVAILABLE: ReadonlySet<NetErrorCode> = new Set([
  'CONNECT_FAILED',
  'CONNECTION_LOST',
  'TIMED_OUT',
  'HANDSHAKE_TIMEOUT',
  'NOT_READY',
  'SERVER_STOPPING',
  'TOO_MANY_CONNECTIONS',
])

/** A region to try, with the URL to try first. */
export type Target = Pick<ProbeResult, 'region'> & Partial<Pick<ProbeResult, 'url'>>

export interface Search<Result> {
  readonly signal?: AbortSignal | undefined
  /** Tried before the nearest region, if it answers. */
  readonly first?: Region | undefined
  /** A region that has failed already, and its error. */
  readonly failed?: { readonly region: Region; readonly error: unknown }
  attempt(target: Target): Promise<Result>
  /** Whether to try the next region after this error. */
  movesOn(error: unknown): boolean
}

export class RegionPicker {
  readonly list: RegionList
  readonly #world: RegionEnvironment
  readonly #key: string

  constructor(regions: Regions, world: RegionEnvironment) {
    // The author's list is checked in a trial, too.
    const own = new RegionList(regions, world.parts)
    this.list = world.trial === undefined ? own : new RegionList(world.trial, world.parts)
    this.#world = world
    this.#key = `tickmesh region ${this.list.all.map(({ name, urls }) => `${name}=${urls[0]}`).join(' ')}`
  }

  isUnavailable(error: unknown, ...also: readonly NetErrorCode[]): boolean {
    return error instanceof this.#world.parts.NetError && (UNAVAILABLE.has(error.code) || also.includes(error.code))
  }

  /** Calls `attempt` for one region after another, the nearest first. Rejects with the first error if all fail. */
  async search<Result>({ signal, first, failed, attempt, movesOn }: Search<Result>): Promise<Result> {
    const tried = new Set(failed && [failed.region])
    const errors = failed ? [failed.error] : []
    for await (const target of this.#targets(first, signal)) {
      if (signal?.aborted) break
      if (tried.has(target.region)) continue
      tried.add(target.region)
      try {
        return await attempt(target)
      } catch (error) {
        if (!movesOn(error)) throw error
        errors.push(error)
      }
    }
    if (errors.length > 0 && !signal?.aborted) throw errors[0]
    // No region has answered, or `signal` has aborted. A real attempt says why, and may get through by WebRTC.
    return attempt({ region: first ?? this.#remembered()?.region ?? this.list.all[0] })
  }

  /** Measures all regions. Remembers the nearest, unless one is missing: that one may be nearer when it is back. */
  measure(signal: AbortSignal | undefined): Promise<ProbeResult | undefined>[] {
    const { storage, wallMs, host } = this.#world
    const probes = this.list.all.map((region) => probe(this.#world, region, PROBE_MS, signal))
    void Promise.all(probes).then((all) => {
      if (signal?.aborted) return
      const [nearest] = nearestFirst(all)
      const missing = this.list.all.filter((_, at) => all[at] === undefined).map(({ name }) => name)
      const isSure = nearest !== undefined && missing.length === 0
      storage.setItem(this.#key, isSure ? `${nearest.region.name} ${nearest.pingMs} ${wallMs() + REMEMBERED_MS}` : '')
      if (nearest !== undefined && !isSure)
        host.warn?.(
          `no answer from the region ${missing.join(', ')}. It is down or full, or its --origins lack this site.`,
        )
    })
    return probes
  }

  /** The region in which the tab had its room or lobby before a reload, if the page asks for the same as then. */
  beforeReload(use: 'room' | 'lobby', asked: string | undefined): Region | undefined {
    const { host, wasReloaded, written } = this.#world
    const key = `${this.#key} ${use}`
    const [name, askedThen] = (wasReloaded && !written.has(key) && host.page?.read(key)?.split(' ')) || []
    return askedThen === (asked ?? '') ? this.list.find(name) : undefined
  }

  keepForReload(use: 'room' | 'lobby', asked: string | undefined, { name }: Region): void {
    const key = `${this.#key} ${use}`
    this.#world.written.add(key)
    this.#world.host.page?.write(key, `${name} ${asked ?? ''}`)
  }

  /** Yields only regions that have just answered, so a dead one costs no connect timeout. May yield a region twice. */
  async *#targets(first: Region | undefined, signal: AbortSignal | undefined): AsyncGenerator<ProbeResult> {
    const { host, parts } = this.#world
    const likely = first ? { region: first, pingMs: Number.POSITIVE_INFINITY } : this.#remembered()
    const checked = likely && (await probe(this.#world, likely.region, CHECK_MS, signal))
    if (checked && checked.pingMs <= likely.pingMs + TRAVELLED_MS) yield checked
    const probes = this.measure(signal)
    const early: ProbeResult[] = []
    const all = Promise.all(probes)
    const enough = new AbortController()
    await new Promise<void>((resolve) => {
      void all.then(() => resolve())
      for (const one of probes)
        void one.then((probed) => {
          if (probed && early.push(probed) === 1)
            parts.atOrAbort(host, host.now() + LATECOMERS_MS, enough.signal, resolve)
        })
    })
    enough.abort()
    yield* nearestFirst(early).slice(0, 1)
    yield* nearestFirst(await all)
  }

  #remembered(): Pick<ProbeResult, 'region' | 'pingMs'> | undefined {
    const [name, pingMs, untilMs] = this.#world.storage.getItem(this.#key)?.split(' ') ?? []
    const region = this.list.find(name)
    return region && Number(untilMs) > this.#world.wallMs() ? { region, pingMs: Number(pingMs) } : undefined
  }
}

export function nearestFirst(all: readonly (ProbeResult | undefined)[]): ProbeResult[] {
  return all.filter((one) => one !== undefined).sort((a, b) => a.pingMs - b.pingMs)
}
