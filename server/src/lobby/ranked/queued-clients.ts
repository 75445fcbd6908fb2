/** The lobby clients of this shard who wait for a ranked match. Only servers with a queue load this folder. */
import { type LobbyPlace, NetError } from '@tickmesh/shared'
import { Ranking } from '../../features/ranked/ranking.ts'
import type { Saves } from '../../features/saves/saves.ts'
import { accountOf, isStorableName } from '../../store/account.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { LobbyClient } from '../lobby-client.ts'
import type { LobbyOptions } from '../lobby-options.ts'
import type { LobbyBackend } from '../lobby-service.ts'
import { MAX_REPORTED, type Search, type SearchState } from '../matchmaking/queue-messages.ts'
import { checkedQueues, type Queue, type QueueGames } from './queue-options.ts'
import { QueueService } from './queue-service.ts'

interface LobbyParts {
  readonly backend: LobbyBackend
  readonly timer: TickTimer
  readonly entropy: () => number
}

export type OpenQueues = (parts: LobbyParts) => QueuedClients

interface Waiter {
  readonly client: LobbyClient
  readonly q: number
  readonly sinceMs: number
  /** Undefined until the database has given the rating. */
  search: Omit<Search, 'waitedMs' | 'isCancelled'> | undefined
  /** Set while the client gets its ticket. */
  isCalled: boolean
  resolve(place: LobbyPlace): void
  reject(error: unknown): void
}

const REPORT_MS = 1_000
/** Cancelled searches wait this long for others, so that they cause few requests between shards. */
const CANCEL_MS = 100
const MAX_WAITERS = 3_000

/** Lets the server's rooms rate matches, and returns what its lobby needs. Throws BAD_ARGUMENT. */
export function setUpQueues(options: LobbyOptions['queues'], games: QueueGames, saves: Saves): OpenQueues {
  const queues = checkedQueues(options, games)
  const ranking = new Ranking(saves)
  saves.ranking = ranking
  return (parts) => new QueuedClients(queues, ranking, parts)
}

export class QueuedClients {
  readonly #queues: ReadonlyMap<string, Queue>
  readonly #ranking: Ranking
  readonly #parts: LobbyParts
  readonly #service: QueueService
  readonly #waiters = new Map<LobbyClient, Waiter>()
  readonly #cancelled: Waiter[] = []
  #reportMs = Number.NEGATIVE_INFINITY

  constructor(queues: ReadonlyMap<string, Queue>, ranking: Ranking, parts: LobbyParts) {
    this.#queues = queues
    this.#ranking = ranking
    this.#parts = parts
    this.#service = new QueueService(parts.backend, parts.entropy)
    ranking.onCalledOff = (queue, present) => this.#service.calledOff(queue, present)
  }

  /** Resolves when the client has a match. Rejects with a NetError, which is sent to the client. */
  async wait(client: LobbyClient, q: number, queue: string): Promise<LobbyPlace> {
    const { timer, entropy } = this.#parts
    const { identity, name, version } = client.about
    const account = accountOf(identity) ?? ''
    const pool = { ...this.#queueFor(client, queue).pool, version }
    if (!isStorableName(account)) throw new NetError('UNAUTHENTICATED', 'a ranked match needs an account.', 'Log in.')
    this.#drop(this.#waiters.get(client), replaced())
    if (this.#waiters.size >= MAX_WAITERS)
      throw new NetError('NOT_READY', 'the queue is full.', 'Try again in a minute.')
    client.takeSeat()
    // This only checks the limit of new rooms. A search counts when it has led to a new room.
    client.about.opens()
    client.about.opensNone()
    return new Promise((resolve, reject) => {
      const waiter: Waiter = { client, q, sinceMs: timer.nowMs(), search: undefined, isCalled: false, resolve, reject }
      this.#waiters.set(client, waiter)
      this.#ranking.skillOf(queue, account).then(
        (skill) => {
          waiter.search = { id: `${entropy()}-${entropy()}`, account, name, skill, pool }
        },
        (error: unknown) => this.#drop(waiter, error),
      )
    })
  }

  /** Without `q`, it ends any search of the client. */
  cancel(client: LobbyClient, q?: number): void {
    const waiter = this.#waiters.get(client)
    if (waiter !== undefined && (q ?? waiter.q) === waiter.q)
      this.#drop(waiter, new NetError('LEFT', 'you left the queue.', ''))
  }

  /** Call this several times a second while the lobby has clients. */
  update(): void {
    const { timer, backend } = this.#parts
    if (timer.nowMs() < this.#reportMs || this.#waiters.size === 0) return
    this.#reportMs = timer.nowMs() + REPORT_MS
    const { versions } = backend
    for (const waiter of this.#waiters.values())
      if (!waiter.isCalled && versions.isOutdated(waiter.client.about.version))
        this.#drop(waiter, new NetError('SCHEMA_MISMATCH', 'the game has a new version.', 'Reload the page.'))
    this.#report([...this.#cancelled.splice(0), ...[...this.#waiters.values()].filter(({ isCalled }) => !isCalled)])
  }

  #queueFor({ about }: LobbyClient, name: string): Queue {
    const queue = this.#queues.get(name)
    if (queue === undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        `there is no queue "${name}".`,
        `Use one of: ${[...this.#queues.keys()].join(', ')}.`,
      )
    if (queue.gameId === about.gameId) return queue
    throw new NetError(
      'BAD_ARGUMENT',
      `the queue "${name}" is for the game "${queue.gameId}".`,
      'Pass that game to lobby().',
    )
  }

  #isWaiting(waiter: Waiter): boolean {
    return this.#waiters.get(waiter.client) === waiter
  }

  #drop(waiter: Waiter | undefined, error: unknown): void {
    if (waiter === undefined || !this.#isWaiting(waiter)) return
    const { timer } = this.#parts
    this.#waiters.delete(waiter.client)
    waiter.reject(error)
    if (this.#cancelled.push(waiter) === 1)
      timer.wakeAt(timer.nowMs() + CANCEL_MS, () => this.#report(this.#cancelled.splice(0)))
  }

  #report(waiters: readonly Waiter[]): void {
    const all = waiters.flatMap((waiter) => {
      const now = {
        waitedMs: Math.round(this.#parts.timer.nowMs() - waiter.sinceMs),
        isCancelled: !this.#isWaiting(waiter),
      }
      return waiter.search === undefined ? [] : [{ waiter, search: { ...waiter.search, ...now } }]
    })
    while (all.length > 0) {
      const batch = all.splice(0, MAX_REPORTED)
      const searches = batch.map(({ search }) => search)
      this.#service.report(searches, (states) => {
        for (const [at, { waiter, search }] of batch.entries()) this.#heard(waiter, search, states[at])
      })
    }
  }

  #heard(waiter: Waiter, { pool, waitedMs: ownMs }: Search, state: SearchState | undefined): void {
    if (state === undefined || !this.#isWaiting(waiter) || waiter.isCalled) return
    const { client, q } = waiter
    const waitedMs = ownMs + (state.keptMs ?? 0)
    if (state.isReplaced === true) this.#drop(waiter, replaced())
    else if (state.room !== undefined) void this.#call(waiter, state.room)
    else client.sendMessage({ t: 'queued', q, waiting: state.waiting, needed: pool.teams * pool.size, waitedMs })
  }

  async #call(waiter: Waiter, room: string): Promise<void> {
    const { id, identity, version } = waiter.client.about
    waiter.isCalled = true
    try {
      const place = await this.#parts.backend.find(room, { id, identity }, version)
      if (!this.#isWaiting(waiter)) return
      this.#waiters.delete(waiter.client)
      waiter.resolve(place)
      // If the address is at its limit, this throws, but the client has its place already.
      waiter.client.about.opens()
    } catch (error) {
      // If the room is gone, the client waits for another match.
      waiter.isCalled = false
      if (!(error instanceof NetError) || error.code === 'BAD_ARGUMENT') this.#drop(waiter, error)
    }
  }
}

function replaced(): NetError {
  return new NetError('REPLACED', 'you have entered a queue again, perhaps in another tab.', 'Wait there.')
}
