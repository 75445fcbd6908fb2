/**
 * Carries calls and orders between a supervisor and a shard. Node's own channel also carries the players' sockets, one for
 * each turn of the shard's event loop, and all later messages wait behind them. In a rush, a shard would then get no vote
 * from its supervisor. So these messages have a pipe of their own, with one line of JSON for each.
 * A shard with a port of its own gets no sockets, and so has no such pipe.
 */
import { EventEmitter } from 'node:events'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { parseJson } from '@tickmesh/shared/internal'

/** The pipe's file descriptor in the shard. */
export const PIPE_FD = 4

/** Has the same `send` and `message` as Node's channel. */
export class ControlChannel extends EventEmitter {
  readonly #pipe: Duplex

  constructor(pipe: Duplex) {
    super()
    this.#pipe = pipe
    // The pipe fails only when the other process has ended, which both sides learn in another way.
    pipe.on('error', () => {})
    createInterface({ input: pipe })
      .on('error', () => {})
      .on('line', (line) => {
        const message = parseJson(line)
        if (message !== undefined) this.emit('message', message)
      })
  }

  send(message: object, sent: (error: Error | null) => void): void {
    this.#pipe.write(`${JSON.stringify(message)}\n`, (error) => sent(error ?? null))
  }
}
