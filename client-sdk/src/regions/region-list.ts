/** Checks the author's list of regions, and finds regions in it by name or by a code. */
import {
  codeWithoutRegion,
  isRegionalCode,
  REGION_NAME,
  REGION_NAMES,
  ROOM_CODE_LENGTH,
} from '@tickmesh/shared/internal'
import type { Regions } from '../api/regions-api.ts'
import type { ClientDependencies } from './injected-client-functions.ts'

export interface Region {
  readonly name: string
  readonly urls: readonly [string, ...string[]]
}

export class RegionList {
  readonly all: readonly [Region, ...Region[]]
  /** The URLs of all regions. They share one guest secret, so a guest has one account. */
  readonly urls: readonly string[]
  readonly #parts: ClientDependencies

  /** Throws BAD_ARGUMENT. */
  constructor(regions: Regions, parts: ClientDependencies) {
    const { NetError } = parts
    this.#parts = parts
    const [first, ...others] = Object.entries(regions).map(([name, urls]) => regionOf(name, urls, parts))
    if (first === undefined)
      throw new NetError('BAD_ARGUMENT', 'the list of regions is empty.', "Pass one like { eu: 'wss://eu.example' }.")
    this.all = [first, ...others]
    this.urls = this.all.flatMap(({ urls }) => urls)
  }

  find(name: string | undefined): Region | undefined {
    return this.all.find((region) => region.name === name)
  }

  /** Returns the region of the option `region`. Throws BAD_ARGUMENT if the list lacks it. */
  chosen(name: string | undefined): Region | undefined {
    const region = this.find(name)
    if (region !== undefined || name === undefined) return region
    const names = this.all.map((one) => one.name).join(', ')
    throw new this.#parts.NetError('BAD_ARGUMENT', `there is no region "${name}".`, `Choose one of these: ${names}.`)
  }

  /** Returns the region of a room whose id is a code. */
  ofRoom(id: string | undefined): Region | undefined {
    return id !== undefined && isRegionalCode(id) ? this.ofCode(id, ROOM_CODE_LENGTH) : undefined
  }

  /** Returns the region with which a typed code begins. `length` is that of the code without its region. */
  ofCode(typed: string, length: number): Region | undefined {
    return this.all.find(({ name }) => codeWithoutRegion(name, typed, length) !== undefined)
  }
}

/** The region's URLs, from `first` on, or else from a random one, so that clients spread over the shards. */
export function spreadUrls({ urls }: Region, random: () => number, first?: string): string[] {
  const start = first === undefined ? Math.floor(random() * urls.length) : urls.indexOf(first)
  return [...urls.slice(start), ...urls.slice(0, start)]
}

function regionOf(name: string, given: unknown, { NetError, serverUrl }: ClientDependencies): Region {
  if (!REGION_NAME.test(name))
    throw new NetError('BAD_ARGUMENT', `"${name}" is not the name of a region.`, `Use ${REGION_NAMES}.`)
  const [first, ...others] = [given].flat()
  if (isUrl(first) && others.every(isUrl))
    return { name, urls: [serverUrl(first), ...others.map((url) => serverUrl(url))] }
  throw new NetError(
    'BAD_ARGUMENT',
    `the region "${name}" has the URL ${JSON.stringify(given)}.`,
    'Give it a URL, or a list of URLs.',
  )
}

function isUrl(url: unknown): url is string {
  return typeof url === 'string' && url !== ''
}
