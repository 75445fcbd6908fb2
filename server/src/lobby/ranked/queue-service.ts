/** Carries the searches of this shard to the shard that makes the matches, and answers them if this shard makes them. */

import { drawMatchId } from '../../features/ranked/ranking.ts'
import { ARRIVAL_MS, type Member } from '../../features/ranked/roster.ts'
import { ROSTER } from '../../room/api/ranked-reserved-names.ts'
import type { LobbyBackend } from '../lobby-service.ts'
import type { MatchmakingService } from '../matchmaking/matchmaking-service.ts'
import {
  QUEUE,
  readSearches,
  readSearchStates,
  readStoodUp,
  type Search,
  type SearchState,
  STOOD_UP,
} from '../matchmaking/queue-messages.ts'
import { type QueuesHost, RankedQueues } from '../matchmaking/ranked-queues.ts'
import type { LobbyApi } from '../state/lobby-api.ts'

/** The next report follows soon, and a late report could revive a cancelled search. */
const REPLY_MS = 900

export class QueueService {
  readonly #backend: LobbyBackend
  readonly #entropy: () => number

  constructor(backend: LobbyBackend, entropy: () => number) {
    this.#backend = backend
    this.#entropy = entropy
    backend.onAttach = ({ services, lobby }) => this.#answer(services, lobby)
  }

  /** Does not call `done` if no shard makes matches at the moment. */
  report(searches: readonly Search[], done: (states: readonly SearchState[]) => void): void {
    this.#ask(QUEUE, searches, (body) => done(readSearchStates(body) ?? []), REPLY_MS)
  }

  /** Lets players who have come to a match in vain keep their waiting time. */
  calledOff(queue: string, present: readonly Member[]): void {
    const players = present.map(({ account, waitedMs = 0 }) => ({ queue, account, waitedMs: waitedMs + ARRIVAL_MS }))
    this.#ask(STOOD_UP, players, () => {})
  }

  #ask(method: string, body: unknown, done: (reply: unknown) => void, timeoutMs?: number): void {
    const { runtime } = this.#backend
    const services = runtime?.node?.services
    if (runtime === undefined || services?.singleton === undefined) return
    services.calls.ask(
      services.singleton,
      method,
      body,
      runtime.nowMs(),
      (answer) => answer.ok && done(answer.body),
      timeoutMs,
    )
    runtime.wake()
  }

  #answer(services: MatchmakingService, lobby: LobbyApi): void {
    const queues = new RankedQueues({ lobby, drawId: () => drawMatchId(this.#entropy), open: this.#open })
    services.calls.handle(QUEUE, (body, _from, nowMs, answer) => {
      if (services.isSingleton(nowMs)) answer({ ok: true, body: queues.report(readSearches(body) ?? [], nowMs) })
      else answer({ ok: false, code: 'NOT_READY', message: 'this shard makes no matches at the moment.' })
    })
    services.calls.handle(STOOD_UP, (body, _from, nowMs, answer) => {
      queues.keepWaits(readStoodUp(body) ?? [], nowMs)
      answer({ ok: true, body: null })
    })
  }

  readonly #open: QueuesHost['open'] = (roster, { version }, done) => {
    const request = { id: roster.id, attributes: { [ROSTER]: roster }, version }
    // This is called while the cluster's node handles a message, so the request waits until that is over.
    Promise.resolve()
      .then(() => this.#backend.runtime?.create(request))
      .then(
        (answer) => done(answer?.kind === 'here' || answer?.kind === 'there'),
        () => done(false),
      )
  }
}
