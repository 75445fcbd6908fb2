/**
 * Calls functions of the process at the other end of Node's channel for messages, and answers its calls. Supervisors
 * and shards of 0.8.0 use these messages. birpc ignores them, and even after a translation it leaves their first call,
 * with the id 0, unanswered. It also has no time limit per call, and reports `throw undefined` as a success.
 */
import { ProjectError } from '../project/project-error.ts'

export type Functions<Names> = Record<keyof Names, (given: never) => unknown>

type Message =
  | { readonly t: 'call'; readonly id: number; readonly name: string; readonly given: unknown }
  | { readonly t: 'answer'; readonly id: number; readonly result?: unknown; readonly problem?: string }

interface Channel {
  on(event: 'message', listener: (message: Message) => void): unknown
  send?(message: Message, sent: (error: Error | null) => void): unknown
}

export class ProcessRpc<Theirs extends Functions<Theirs>> {
  readonly #channel: Channel
  readonly #waiting = new Map<number, (answer: Extract<Message, { t: 'answer' }>) => void>()
  readonly #explain: (error: unknown) => string
  #ids = 0

  /** `own` has the functions that the other process may call. `explain` gives the text for an error that they throw. */
  constructor(channel: Channel, own: object, explain: (error: unknown) => string) {
    this.#channel = channel
    this.#explain = explain
    channel.on('message', (message) => {
      if (message?.t === 'answer') this.#waiting.get(message.id)?.(message)
      else if (message?.t === 'call') void this.#answer(own, message)
    })
  }

  /** Rejects with a `ProjectError` if the function throws, or has not answered after `maxMs`. */
  ask<Name extends keyof Theirs & string>(
    name: Name,
    given: Parameters<Theirs[Name]>[0],
    maxMs?: number,
  ): Promise<Awaited<ReturnType<Theirs[Name]>>> {
    const id = this.#ids++
    return new Promise((resolve, reject) => {
      const end = ({ result, problem }: { result?: unknown; problem?: string }): void => {
        clearTimeout(timer)
        this.#waiting.delete(id)
        if (problem === undefined) resolve(result as Awaited<ReturnType<Theirs[Name]>>)
        else reject(new ProjectError(problem))
      }
      const problem = `The other process did not answer within ${maxMs} ms.`
      const timer = maxMs === undefined ? undefined : setTimeout(end, maxMs, { problem })
      this.#waiting.set(id, end)
      this.#channel.send?.({ t: 'call', id, name, given }, (error) => error && end({ problem: error.message }))
    })
  }

  async #answer(own: object, { id, name, given }: Extract<Message, { t: 'call' }>): Promise<void> {
    // Sending fails only if the caller has ended.
    const send = (answer: object) => this.#channel.send?.({ t: 'answer', id, ...answer }, () => {})
    try {
      send({ result: await Reflect.get(own, name)(given) })
    } catch (error) {
      send({ problem: this.#explain(error) })
    }
  }
}
