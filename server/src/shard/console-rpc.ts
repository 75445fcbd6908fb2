/** Lets the console of one shard ask another, over the cluster port. Each call has a connection of its own. */
import type { Socket } from 'node:net'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import { CONSOLE_STREAM, type ProxyDialer } from '../cluster/net/proxy-dialer.ts'
import type { Member } from '../core/membership.ts'
import { LineChannel } from '../rpc/line-channel.ts'
import { Rpc } from '../rpc/rpc.ts'

export const MAX_ANSWER_BYTES = 33_554_432
/** Connections beyond this are closed. */
const MAX_TAKEN = 64
/** A connection ends after this time, whatever it waits for. */
const CALL_MS = 5_000
/** For what surrounds an answer on the wire. */
const ENVELOPE_BYTES = 100

export class ConsoleRpc {
  /** Answers another shard. */
  answer: ((asked: unknown) => Promise<object>) | undefined
  /** The other members of the newest membership that this shard was in. */
  readonly others: () => readonly Member[]
  readonly #streams: Pick<ProxyDialer, 'open'>
  #taken = 0

  constructor(streams: Pick<ProxyDialer, 'open'>, others: () => readonly Member[]) {
    this.#streams = streams
    this.others = others
  }

  /** Resolves with the answer. Rejects with NOT_READY. */
  async ask({ name, address }: Pick<Member, 'name' | 'address'>, asked: object): Promise<unknown> {
    const stream = await this.#streams.open(address, CONSOLE_STREAM).catch((error: unknown) => {
      throw new NetError('NOT_READY', `the shard ${name} cannot be reached: ${messageOf(error)}.`, 'Try again.')
    })
    try {
      return await rpcOn(stream, {}).ask('answer', asked)
    } catch {
      throw new NetError(
        'NOT_READY',
        `the shard ${name} did not answer.`,
        'It may have acted: look before you try again.',
      )
    } finally {
      stream.destroy()
    }
  }

  take(stream: Socket): void {
    stream.once('close', () => this.#taken--)
    if (++this.#taken > MAX_TAKEN) stream.destroy()
    else rpcOn(stream, { answer: this.answer })
  }
}

/** Reads only one message, so a connection cannot start more than one action. */
function rpcOn(stream: Socket, own: object): Rpc<{ answer(asked: object): unknown }> {
  const lines = new LineChannel(stream)
  const rpc = new Rpc({ on: lines.once.bind(lines), send: lines.send.bind(lines) }, own, () => 'It failed.')
  const deadline = setTimeout(() => stream.destroy(), CALL_MS)
  stream.on('data', () => stream.bytesRead > MAX_ANSWER_BYTES + ENVELOPE_BYTES && stream.destroy())
  stream.once('close', () => {
    clearTimeout(deadline)
    rpc.rejectPending('The connection has closed.')
  })
  return rpc
}
