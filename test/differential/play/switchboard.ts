/**
 * Stands between the servers and all their connections. It passes on what arrives only between two steps of virtual time, and
 * in a fixed order. So a server that gets recorded arrivals cannot tell them from live ones.
 */
import {
  CONTROL,
  decodeControl,
  type Link,
  type LinkReceiver,
  PROTOCOL_VERSION,
  packControl,
} from '@tickmesh/shared/internal'
import type { Arrival } from './match.ts'

export interface ServerSide {
  accept(client: string, link: Link, url: string): void
  sent(client: string, bytes: Uint8Array): void
}

export class Switchboard {
  /** All arrivals so far. */
  readonly delivered: Arrival[] = []
  readonly #server: ServerSide
  readonly #waiting = new Map<number, Arrival[]>()
  readonly #live = new Map<string, Link>()
  readonly #receivers = new Map<string, LinkReceiver>()
  readonly #stalledUntil = new Map<string, number>()
  #step = 0

  constructor(server: ServerSide, recorded: readonly Arrival[]) {
    this.#server = server
    for (const arrival of recorded) this.#add(inOwnProtocol(arrival))
  }

  /** `link` is the server's end of a live connection. Each connection is named after its client, as in `bob 2`. */
  connect(name: string, link: Link, url = ''): void {
    let number = 1
    while (this.#live.has(`${name} ${number}`)) number++
    const client = `${name} ${number}`
    const now = () => ({ step: Math.max(this.#step, this.#stalledUntil.get(name) ?? 0), client })
    this.#live.set(client, link)
    this.#add({ ...now(), kind: 'open', ordered: link.ordered, url })
    link.attach({
      onMessage: (lane, bytes) =>
        this.#add({ ...now(), kind: 'message', lane, base64: Buffer.from(bytes).toString('base64') }),
      onPong: () => this.#add({ ...now(), kind: 'pong' }),
      onClose: (reason) => this.#add({ ...now(), kind: 'close', reason }),
    })
  }

  /** Holds back what a live client sends, so that its presses are late. */
  stall(name: string, steps: number): void {
    this.#stalledUntil.set(name, this.#step + steps)
  }

  /** Call this after each step. */
  deliver(): void {
    const due = this.#waiting.get(this.#step++) ?? []
    for (const arrival of due.sort((a, b) => a.client.localeCompare(b.client, 'en'))) {
      this.delivered.push(arrival)
      const receiver = this.#receivers.get(arrival.client)
      if (arrival.kind === 'open') this.#open(arrival.client, arrival.ordered, arrival.url)
      else if (arrival.kind === 'message') receiver?.onMessage(arrival.lane, Buffer.from(arrival.base64, 'base64'))
      else if (arrival.kind === 'pong') receiver?.onPong?.()
      else receiver?.onClose(arrival.reason)
    }
  }

  #add(arrival: Arrival): void {
    this.#waiting.set(arrival.step, [...(this.#waiting.get(arrival.step) ?? []), arrival])
  }

  #open(client: string, ordered: boolean, url: string): void {
    const live = this.#live.get(client)
    let isOpen = true
    const link: Link = {
      ordered,
      bufferedBytes: 0,
      attach: (receiver) => void this.#receivers.set(client, receiver),
      send: (lane, bytes) => {
        if (!isOpen) return
        this.#server.sent(client, bytes)
        live?.send(lane, bytes)
      },
      ping: () => live?.ping?.(),
      close: (reason) => {
        isOpen = false
        live?.close(reason)
      },
    }
    this.#server.accept(client, link, url)
  }
}

/** The release's clients may announce an earlier protocol. What they send after the hello is the same in both. */
function inOwnProtocol(arrival: Arrival): Arrival {
  if (arrival.kind !== 'message') return arrival
  const bytes = Buffer.from(arrival.base64, 'base64')
  const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
  const message = decoded?.ok ? decoded.value : undefined
  if (typeof message !== 'object' || message === null || !('protocol' in message)) return arrival
  return { ...arrival, base64: Buffer.from(packControl({ ...message, protocol: PROTOCOL_VERSION })).toString('base64') }
}
