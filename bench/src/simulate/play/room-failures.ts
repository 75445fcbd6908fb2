/** Knows which matches have thrown or were in a crash loop, and judges what the servers have done about it. */
import type { LogLine } from '@tickmesh/server'
import type { Crash } from '../../../../server/src/host/recovery/recovery-states.ts'
import type { Matches } from './matches.ts'

/** The message of each error that the simulated game throws on purpose. */
export const BUG = 'a simulated bug'
/** After this many throws, the manual lets a server hold or end the room. */
const KEEPS_FAILING = 3
const FAILURE_EVENTS = ['room-failed', 'hook-failed', 'join-rule-failed', 'interest-failed']

export class RoomFailures {
  readonly counts = { thrown: 0, rewinds: 0, holds: 0, crashLoops: 0, rollbackTrials: 0 }
  /** The ticks of all rooms throw on the servers with this patch. */
  badPatch: number | undefined
  /** The next step in each of these rooms throws. */
  readonly doomed = new Set<string>()
  /** Clients and standbys run steps, too. This is set only during the tick of an owner. */
  inStep: (() => void) | undefined
  /** The keys of the matches that a server has finished without a room. */
  readonly finishedUnread: string[] = []
  /** The ids of the effects that crash their process on purpose. */
  readonly poisoned = new Set<string>()
  /** For each machine, a function that simulates `process.exit`: its crash guard records the running match or effect as the cause. */
  readonly exits = new Map<number, () => void>()
  /** Called when a machine begins to pay, so that a crash can follow. */
  onPayout: (machine: number) => void = () => {}
  readonly #matches: Matches
  readonly #throws = new Map<string, number>()
  /** The matches that a server may hold or end. */
  readonly #failing = new Set<string>()
  readonly #dropping = new Set<string>()

  constructor(matches: Matches) {
    this.#matches = matches
  }

  /** Call this when a tick or `onRestore` throws. */
  threw(room: string, hasGoodTick: boolean): void {
    const key = this.#keyOf(room)
    const throws = (this.#throws.get(key) ?? 0) + 1
    this.counts.thrown++
    this.#throws.set(key, throws)
    if (!hasGoodTick) this.#matches.excuses.add(key, 'throw without a retry')
    if (!hasGoodTick || throws >= KEEPS_FAILING) this.#failing.add(key)
  }

  /** Call this when a server has noted crashes against the room. */
  crashed(room: string, { kind }: Crash): void {
    const key = this.#keyOf(room)
    if (!this.#failing.has(key)) this.counts.crashLoops++
    this.#failing.add(key)
    if (kind === 'blamed-again') this.#matches.excuses.add(key, 'refused after crashes')
  }

  /** Call this when so many drops point to the release that a server may hold the room. It may not end it. */
  dropsMuch(room: string): void {
    this.#dropping.add(this.#keyOf(room))
  }

  pointsToRelease(room: string): boolean {
    return this.#dropping.has(this.#keyOf(room))
  }

  keepsFailing(room: string): boolean {
    return this.#failing.has(this.#keyOf(room))
  }

  /** Whether these failures explain an error in a server's log. */
  explain(line: LogLine): boolean {
    const { event, room = '', message } = line
    if (event === 'room-held') this.counts.holds++
    // It takes two matches that were held, or ended by an error. Each of those is judged by itself.
    if (event === 'release-failing') return new Set([...this.#failing, ...this.#dropping]).size >= 2
    if (event === 'room-held' && this.pointsToRelease(room)) return true
    if (event === 'room-held' || (event === 'room-failed' && message.includes('the server crashed')))
      return this.keepsFailing(room)
    return FAILURE_EVENTS.includes(event) && JSON.stringify(line).includes(BUG)
  }

  #keyOf(room: string): string {
    return this.#matches.of(room)?.key ?? ''
  }
}
