/**
 * Lets the console of one shard ask another, over the cluster port. Each call has a connection of its own, on which
 * one line of JSON goes each way, as in 0.8.0. So there are no ids for a library such as birpc to match.
 */
import type { Duplex } from 'node:stream'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import { CONSOLE_STREAM, type ProxyDialer } from '../cluster/net/proxy-dialer.ts'
import type { Member } from '../core/membership.ts'

export const MAX_ANSWER_BYTES = 33_554_432
/** Connections beyond this are closed. */
const MAX_TAKEN = 64
/** A connection ends after this time, whatever it waits for. */
const CALL_MS = 5_000
const NEW_LINE = 10

export class ConsoleRpc {
  /** Answers the line of another shard. */
  answer: ((line: string) => Promise<string>) | undefined
  /** The other members of the newest membership that this shard was in. */
  readonly others: () => readonly Member[]
  readonly #streams: Pick<ProxyDialer, 'open'>
  #taken = 0

  constructor(streams: Pick<ProxyDialer, 'open'>, others: () => readonly Member[]) {
    this.#streams = streams
    this.others = others
  }

  /** Resolves with the answer. Rejects with NOT_READY. */
  async ask({ name, address }: Pick<Member, 'name' | 'address'>, line: string): Promise<string> {
    const stream = await this.#streams.open(address, CONSOLE_STREAM).catch((error: unknown) => {
      throw new NetError('NOT_READY', `the shard ${name} cannot be reached: ${messageOf(error)}.`, 'Try again.')
    })
    stream.write(`${line}\n`)
    const answer = await firstLine(stream)
    stream.destroy()
    if (answer !== undefined) return answer
    throw new NetError(
      'NOT_READY',
      `the shard ${name} did not answer.`,
      'It may have acted: look before you try again.',
    )
  }

  async take(stream: Duplex): Promise<void> {
    stream.once('close', () => this.#taken--)
    const line = ++this.#taken > MAX_TAKEN ? undefined : await firstLine(stream)
    const answer = line === undefined ? undefined : await this.answer?.(line).catch(() => undefined)
    if (answer === undefined) stream.destroy()
    else stream.end(`${answer}\n`)
  }
}

/** Resolves with undefined if the stream ends before a whole line, or if that is too long. */
function firstLine(stream: Duplex): Promise<string | undefined> {
  const deadline = setTimeout(() => stream.destroy(), CALL_MS)
  const chunks: Buffer[] = []
  let length = 0
  return new Promise((resolve) => {
    stream.once('close', () => {
      clearTimeout(deadline)
      resolve(undefined)
    })
    stream.on('data', (chunk: Buffer) => {
      length += chunk.length
      if (length > MAX_ANSWER_BYTES + 1) return void stream.destroy()
      chunks.push(chunk)
      if (chunk.at(-1) === NEW_LINE) resolve(Buffer.concat(chunks.splice(0)).toString().trimEnd())
    })
  })
}
