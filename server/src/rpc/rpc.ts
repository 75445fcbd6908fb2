/** `@tickmesh/server/rpc`: calls functions of the thread, process or shard at the other end of a channel, and answers its calls. */
import { type BirpcReturn, createBirpc } from 'birpc'
import pTimeout from 'p-timeout'

export type Functions<Names> = Record<keyof Names, (given: never) => unknown>

/** A process, a thread or a `LineChannel`. It may carry other messages, too. */
export interface Channel {
  on(event: 'message', listener: (message: unknown) => void): unknown
  send?(message: object, sent: (error: Error | null) => void): unknown
  postMessage?(message: object): void
}

export class Rpc<Theirs extends Functions<Theirs>> {
  readonly #peer: BirpcReturn<Record<string, (given: unknown, maxMs?: number) => unknown>, object, false>

  /** `own` has the functions that the peer may call. `explain` gives the text for an error that they throw. */
  constructor(channel: Channel, own: object, explain: (error: unknown) => string) {
    const sent = (error: Error | null) => error && this.rejectPending(error.message)
    const fail = (error: unknown) => Promise.reject(new Error(explain(error)))
    this.#peer = createBirpc(own, {
      proxify: false,
      post: (message) => void (channel.postMessage ? channel.postMessage(message) : channel.send?.(message, sent)),
      on: (receive) => void channel.on('message', (message) => isCallOrAnswer(message) && receive(message)),
      // birpc alone would call inherited functions, and answer `throw undefined` as a success.
      resolver: (name, call) =>
        Object.hasOwn(own, name) ? (given) => Promise.try(call, given).catch(fail) : undefined,
      // JSON would drop the message of an error.
      serialize: (message) => (message.e ? { ...message, e: { message: message.e.message } } : message),
      // There is a name if an answer could not be sent. The peer then gets that error.
      onGeneralError: (_error, name) => name !== undefined,
      // birpc's own time limit is the same for all calls.
      timeout: -1,
      onRequest({ a: [, milliseconds] }, next) {
        if (milliseconds === undefined) return next()
        return pTimeout(next(), {
          milliseconds,
          message: `The other process did not answer within ${milliseconds} ms.`,
        })
      },
    })
  }

  /** Rejects if the function throws, or has not answered after `maxMs`. */
  ask<Name extends keyof Theirs & string>(name: Name, given: Parameters<Theirs[Name]>[0], maxMs?: number) {
    const answer = this.#peer.$call(name, given, maxMs) as Promise<Awaited<ReturnType<Theirs[Name]>>>
    return answer.catch(({ message }: Error) => Promise.reject(this.errorOf(message)))
  }

  /** For a peer that has ended. */
  rejectPending(problem: string): void {
    void this.#peer.$rejectPendingCalls(({ reject }) => reject(new Error(problem)))
  }

  protected errorOf(problem: string): Error {
    return new Error(problem)
  }
}

function isCallOrAnswer(message: unknown): boolean {
  const { t, m, a } = Object(message)
  return t === 's' || (t === 'q' && typeof m === 'string' && Array.isArray(a))
}
