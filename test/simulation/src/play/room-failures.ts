/** Knows which calls have thrown, and which matches have failed or were in a crash loop, and judges what the servers have done about it. */
import type { LogLine } from '@tickmesh/server'
import type { StepContext, ViewOf } from '@tickmesh/shared'
import type { Crash } from '../../../../server/src/host/recovery/recovery-states.ts'
import type { Sim } from '../game/schema.ts'
import type { Matches } from './matches.ts'

/** The message of each error that a call of the simulated game throws on purpose. It must be undone in place. */
const BUG = 'a simulated bug'
/** The message of each error that costs a room on purpose. */
export const FAILURE = 'a simulated failure'
/** After this many failures, the manual lets a server hold or end the room. */
const KEEPS_FAILING = 3
/** After a deploy, this many throws in a room's ticks, or rooms with such throws, may point to the release. */
const MANY = { throws: 5, rooms: 3 }
const UNDONE_EVENTS = [
  'view-failed',
  'hook-failed',
  'step-failed',
  'message-rule-failed',
  'join-rule-failed',
  'interest-failed',
]

type ThrowingProcess = Readonly<Record<'index' | 'boot' | 'patch', number> & { build: string | undefined }>
export type ThrowPlace = keyof RoomFailures['undoneCounts']
type InStep = (hero: ViewOf<Sim, 'hero'>, ctx: StepContext<Sim>) => void

export class RoomFailures {
  readonly counts = { thrown: 0, rewinds: 0, holds: 0, crashLoops: 0, rollbackTrials: 0 }
  readonly undoneCounts = { onTick: 0, steps: 0, commands: 0, timers: 0, interest: 0, messages: 0, joins: 0, leaves: 0 }
  /** The heroes' steps in all rooms throw on the servers with this patch. */
  badPatch: number | undefined
  /** The views of all players throw on the servers with this patch. */
  badViewPatch: number | undefined
  /** Each of these rooms fails in its next tick. */
  readonly doomed = new Set<string>()
  /** A hero's next step in each of these rooms throws. */
  readonly stumbling = new Set<string>()
  /** The players whose `onLeave` has thrown, and the keys of the matches whose `onDispose` has. */
  readonly unpaid = new Set<string>()
  /** Clients and standbys run steps, too. This is set only during the tick of an owner. */
  inStep: InStep | undefined
  /** The keys of the matches that a server has finished without a room. */
  readonly finishedUnread: string[] = []
  /** The keys of the matches that a shard has ended with their hooks, because new ones had their names. */
  readonly displaced: string[] = []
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
  /** The matches that a server may hold, but not end. */
  readonly #suspects = new Set<string>()
  /** For each process, the room of each throw that is evidence against its release. */
  readonly #evidence = new Map<string, string[]>()
  /** The matches whose `onJoin` has thrown. */
  readonly #refusing = new Set<string>()

  constructor(matches: Matches) {
    this.#matches = matches
  }

  /** Call this when a tick or `onRestore` fails. */
  failed(room: string, hasGoodTick: boolean): void {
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

  /** Returns the error that a call of the game is about to throw. */
  undone({ index, boot, patch, build }: ThrowingProcess, room: string, place: ThrowPlace | 'views'): Error {
    if (place === 'views') {
      // One such throw keeps a player out, and may hold its room.
      for (const matches of [this.#refusing, this.#suspects]) matches.add(this.#keyOf(room))
      return new Error(`${BUG} in a view`)
    }
    this.undoneCounts[place]++
    if (place === 'joins') this.#refusing.add(this.#keyOf(room))
    const mayBeNew = patch > 0 || build !== undefined || this.badPatch !== undefined
    if (mayBeNew && place !== 'messages' && place !== 'joins' && place !== 'leaves') {
      const rooms = this.#evidence.get(`${index} ${boot}`) ?? []
      const isMuch = () => rooms.filter((other) => other === room).length >= MANY.throws
      if (!isMuch()) rooms.push(room)
      this.#evidence.set(`${index} ${boot}`, rooms)
      if (isMuch() || new Set(rooms).size >= MANY.rooms) this.#suspects.add(this.#keyOf(room))
    }
    return new Error(`${BUG} in ${place}`)
  }

  pointsToRelease(room: string): boolean {
    return this.#suspects.has(this.#keyOf(room))
  }

  hasFailed(match: { readonly key: string } | undefined): boolean {
    return this.#throws.has(match?.key ?? '')
  }

  keepsFailing(room: string): boolean {
    return this.#failing.has(this.#keyOf(room))
  }

  /** Whether these failures explain an error in a server's log. */
  explain(line: LogLine): boolean {
    const { event, room = '', message } = line
    if (event === 'room-held') this.counts.holds++
    // One room that fails at its start, or whose `onJoin` throws, can keep out three players.
    if (event === 'release-failing' && message.includes('from joining'))
      return this.#failing.size + this.#refusing.size > 0
    // Otherwise it takes two matches that were held, ended by an error, or could not be joined. Each is judged by itself.
    if (event === 'release-failing') return new Set([...this.#failing, ...this.#suspects, ...this.#refusing]).size >= 2
    if (event === 'room-held' && this.pointsToRelease(room)) return true
    if (event === 'room-held' || (event === 'room-failed' && message.includes('the server crashed')))
      return this.keepsFailing(room)
    const text = JSON.stringify(line)
    // A hold begins with a new room. No other throw of a call may cost one.
    const isHold = text.includes(BUG) && message.includes('is held') && this.pointsToRelease(room)
    if (event === 'room-failed') return text.includes(FAILURE) || isHold
    // A displaced match ends with its hooks, even if its `onRestore` throws.
    if (event === 'hook-failed' && text.includes(`${FAILURE} in onRestore`)) return true
    return UNDONE_EVENTS.includes(event) && text.includes(BUG)
  }

  #keyOf(room: string): string {
    return this.#matches.of(room)?.key ?? ''
  }
}
