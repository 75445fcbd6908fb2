/** What the test asks a side to play, and what it gets back. Both travel between processes as JSON. */
import type { CloseReason, InputSample, Shape } from 'tickmesh'
import type { Path } from 'tickmesh/testing/advanced'

export const NETWORKS = {
  clean: { rttMs: 80 },
  lossy: { rttMs: 100, jitterMs: 20, loss: 0.05 },
  datagrams: { rttMs: 60, jitterMs: 30, loss: 0.05, ordered: false },
} satisfies Record<string, Path>

/** A `restart` follows a clean stop. After a `crash`, the next server replays the journal's ticks. */
export const RESUMES = ['restart', 'migration', 'failover', 'crash', 'failover by states'] as const
export type Resume = (typeof RESUMES)[number]

export interface Match {
  /** The folder of a starter or recipe, such as `starters/dots`, or `generated`. */
  readonly game: string
  /** What a generated game is made of. Empty for other games. */
  readonly traits: readonly string[]
  readonly seed: number
  readonly network: keyof typeof NETWORKS
  /** Until this time, no player leaves or loses its connection. */
  readonly calmMs: number
  /** When each server stops running the match, and how that resumes on the next. */
  readonly resumes: readonly { readonly how: Resume; readonly atMs: number }[]
  readonly seconds: number
  readonly development: boolean
}

/** The values of each field, in order. A field is anything with a name: `hero.x`, `hooks`, `event shot`. */
export type Series<Value> = Record<string, [tick: number, value: Value][]>

export interface Trace {
  /** JSON. A value lasts until the next one. An entity's field is a list, with one item for each entity. */
  readonly states: Series<string>
  /** JSON. What has happened, such as hooks, events and saves. */
  readonly logs: Series<string>
  /** The total after each second. */
  readonly bytes: Series<number>
  /** The mean of each second. */
  readonly drawn: Series<number>
  /** For each resume: the last tick before it, and how many players were connected at once after it. */
  readonly resumes: { readonly tick: number; players: number }[]
  /** The tick at `calmMs`. */
  calmUntilTick: number
}

export function append<Value>(series: Series<Value>, field: string, tick: number, value: Value): void {
  series[field] ??= []
  series[field].push([tick, value])
}

/** Something that has reached the server over a connection. */
export type Arrival = { readonly step: number; readonly client: string } & (
  | { readonly kind: 'open'; readonly ordered: boolean; readonly url: string }
  | { readonly kind: 'message'; readonly lane: 'reliable' | 'datagram'; readonly base64: string }
  | { readonly kind: 'pong' }
  | { readonly kind: 'close'; readonly reason: CloseReason }
)

/** What the release has played, so that the other side can play the same. */
export interface Recording {
  readonly arrivals: readonly Arrival[]
  /** Each player's input for each tick. */
  readonly inputs: readonly (readonly InputSample<Shape['inputs']>[])[]
}

export interface Job {
  readonly match: Match
  /** The folder that `match.game` is in. */
  readonly games: string
  /** `replay`: the server gets the recorded arrivals. `live`: one player has this side's client instead. */
  readonly mode: 'record' | 'replay' | 'live'
  readonly recording?: Recording | undefined
}

export interface Played {
  readonly trace: Trace
  readonly recording?: Recording | undefined
}
