/**
 * Carries calls and orders between a supervisor and a shard. Node's own channel also carries the players' sockets, one for
 * each turn of the shard's event loop, and all later messages wait behind them. In a rush, a shard would then get no vote
 * from its supervisor. So these messages have a pipe of their own, with one line of JSON for each.
 */
import { EventEmitter } from 'node:events'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { parseJson } from '@tickmesh/shared/internal'

/** The pipe's file descriptor in the shard. */
export const PIPE_FD = 4

type Sent = (error: Error | null) => void

interface NodeChannel {
  on(event: 'message', listener: (message: unknown) => void): unknown
  send?(message: object, sent: Sent): unknown
}

/** Emits `message` for all that arrives, on the pipe or on Node's channel. */
export class ControlChannel extends EventEmitter {
  readonly #node: NodeChannel
  /** Set once it is known that the other process reads the pipe. A process of an earlier release does not. */
  #pipe: Duplex | undefined

  constructor(node: NodeChannel, pipe: Duplex | undefined, side: 'supervisor' | 'shard') {
    super()
    this.#node = node
    node.on('message', (message) => this.emit('message', message))
    if (pipe === undefined) return
    if (side === 'shard') this.#pipe = pipe
    // The pipe fails only when the other process has ended, which both sides learn in another way.
    pipe.on('error', () => {})
    createInterface({ input: pipe })
      .on('error', () => {})
      .on('line', (line) => {
        this.#pipe = pipe
        const message = parseJson(line)
        if (message !== undefined) this.emit('message', message)
      })
  }

  send(message: object, sent: Sent = () => {}): void {
    if (this.#pipe === undefined) this.#node.send?.(message, sent)
    else this.#pipe.write(`${JSON.stringify(message)}\n`, (error) => sent(error ?? null))
  }
}
