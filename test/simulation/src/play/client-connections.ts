/**
 * Simulates the connections between players and shards. Messages arrive in order, and a lost packet only causes a
 * delay. While the shard is frozen or the network is cut, nothing arrives. When the shard's process dies, the
 * connection breaks soon after.
 */
import type { DialOptions } from '@tickmesh/client'
import { type CloseReason, NetError } from '@tickmesh/shared'
import type { Lane, Link, LinkReceiver, Scheduler } from '@tickmesh/shared/internal'
import type { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'

/** The part of a shard's process that accepts players. */
export interface ListeningProcess {
  readonly played: { takeClient(link: Link, address: string): void }
}

export interface DialledMachine {
  readonly index: number
  readonly boot: number
  accept(what: (process: ListeningProcess) => void): void
}

export interface ConnectionGround {
  readonly network: SimulatedNetwork
  readonly time: Scheduler
  machineAt(url: string): DialledMachine | undefined
  /** Called for each message, when it is sent. */
  onSend(to: number, bytes: Uint8Array): void
}

const DEFAULT_TIMEOUT_MS = 10_000
const MAX_BUFFERED_BYTES = 1_048_576
const BROKEN: CloseReason = {
  code: 'CONNECTION_LOST',
  message: 'the connection broke. The client reconnects by itself.',
}

/** Runs a callback on one machine: now, or later if its process is frozen. */
type Deliver = (run: () => void) => void

class ConnectionEnd implements Link {
  readonly ordered = true
  bufferedBytes = 0
  peer: ConnectionEnd | undefined
  #receiver: LinkReceiver | undefined
  #ended = false
  #sent = 0
  #delivered = 0
  readonly #network: SimulatedNetwork
  readonly #time: Scheduler
  readonly from: number
  readonly #to: number
  readonly #here: Deliver
  readonly #onSend: ConnectionGround['onSend']

  constructor({ network, time, onSend }: ConnectionGround, from: number, to: number, here: Deliver) {
    this.#onSend = onSend
    this.#network = network
    this.#time = time
    this.from = from
    this.#to = to
    this.#here = here
  }

  get over(): boolean {
    return this.#ended
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver
  }

  /**
   * Called when a message has arrived. Nothing is ever lost on this connection, so every message counts as reliable.
   */
  takes(bytes: Uint8Array): void {
    this.#run(() => this.#receiver?.onMessage('reliable', bytes))
  }

  send(_lane: Lane, bytes: Uint8Array): void {
    if (this.#ended) return
    const copy = bytes.slice()
    this.#onSend(this.#to, copy)
    this.bufferedBytes += copy.length
    if (this.bufferedBytes > MAX_BUFFERED_BYTES)
      return this.close({ code: 'TOO_SLOW', message: 'more than 1 MB waits to be sent. Send less, or read faster.' })
    const { peer } = this
    const place = this.#sent++
    this.#network.stream(
      this.from,
      this.#to,
      () => {
        this.bufferedBytes -= copy.length
        // The network gives up single messages, but TCP delivers nothing after a gap.
        if (place !== this.#delivered) return this.breaks()
        this.#delivered++
        peer?.takes(copy)
      },
      () => this.breaks(),
    )
  }

  close(reason: CloseReason): void {
    if (this.#ended) return
    const { peer } = this
    this.#end(reason)
    this.#network.stream(
      this.from,
      this.#to,
      () => peer?.endsBy(reason),
      () => {},
    )
  }

  /** Call this when the process at the other end has died. This end notices it only after a network delay. */
  peerDied(): void {
    this.#network.stream(
      this.#to,
      this.from,
      () => this.breaks(),
      () => this.breaks(),
    )
  }

  breaks(): void {
    this.endsBy(BROKEN)
  }

  endsBy(reason: CloseReason): void {
    this.#run(() => this.#end(reason))
  }

  #run(what: () => void): void {
    if (this.#ended) return
    this.#here(() => {
      if (!this.#ended) what()
    })
  }

  #end(reason: CloseReason): void {
    this.#ended = true
    // `onClose` is called a moment later, so that it never runs inside the call that closed the connection.
    this.#time.at(this.#time.now(), () => this.#here(() => this.#receiver?.onClose(reason)))
  }
}

export class ClientConnections {
  readonly #ground: ConnectionGround
  /** The open connections to each machine. Each entry is the player's end of a connection. */
  readonly #open = new Map<number, Set<ConnectionEnd>>()
  readonly #newest = new Map<number, ConnectionEnd>()
  readonly #offline = new Set<number>()

  constructor(ground: ConnectionGround) {
    this.#ground = ground
  }

  /** Holds up all that a player sends from now on, until `ms` have passed. */
  stall(client: number, ms: number): void {
    const { network, time } = this.#ground
    network.holdStreams(client, time.now() + ms)
  }

  breakNewest(client: number): void {
    this.#newest.get(client)?.close(BROKEN)
  }

  setOffline(client: number, isOffline: boolean): void {
    this.#offline[isOffline ? 'add' : 'delete'](client)
    // Its newest connection may be a spare one, to the target of a migration.
    const ends = isOffline ? [...this.#open.values()].flatMap((all) => [...all]) : []
    for (const end of ends) if (end.from === client && !end.over) end.close(BROKEN)
  }

  /** Adds a player to the network and returns its address there. */
  attach(): number {
    return this.#ground.network.attach({ listens: true, boot: 1 })
  }

  dial(client: number, url: string, { scheduler, timeoutMs = DEFAULT_TIMEOUT_MS, signal }: DialOptions): Promise<Link> {
    const { network } = this.#ground
    const machine = this.#ground.machineAt(url)
    return new Promise((resolve, reject) => {
      let settled = false
      const fail = (code: 'CONNECT_FAILED' | 'LEFT', why: string): void => {
        if (settled) return
        settled = true
        reject(new NetError(code, why, ''))
      }
      if (this.#offline.has(client)) return fail('CONNECT_FAILED', 'the client is offline.')
      if (machine === undefined)
        return fail('CONNECT_FAILED', `there is no shard at ${url}. Use the URL of a simulated machine.`)
      scheduler.at(scheduler.now() + timeoutMs, () =>
        fail('CONNECT_FAILED', `${url} did not answer within ${timeoutMs} ms. Try another shard.`),
      )
      signal?.addEventListener('abort', () => fail('LEFT', 'connecting was cancelled by the client.'), { once: true })
      const refused = (): void => fail('CONNECT_FAILED', `${url} refused the connection. Try another shard.`)
      const near = new ConnectionEnd(this.#ground, client, machine.index, (run) => run())
      const opened = (process: ListeningProcess): void => {
        if (settled) return
        const { boot } = machine
        const far = new ConnectionEnd(this.#ground, machine.index, client, (run) => {
          if (machine.boot === boot) machine.accept(run)
        })
        this.#newest.set(client, near)
        near.peer = far
        far.peer = near
        this.#keep(machine.index, near)
        process.played.takeClient(far, `10.1.0.${client}`)
        network.stream(
          machine.index,
          client,
          () => {
            if (settled) return near.close({ code: 'LEFT', message: '' })
            settled = true
            resolve(near)
          },
          refused,
        )
      }
      network.stream(client, machine.index, () => machine.accept(opened), refused)
    })
  }

  /** Breaks all connections to a machine whose process has died. */
  processDied(machine: number): void {
    const ends = this.#open.get(machine)
    if (ends === undefined) return
    this.#open.delete(machine)
    for (const end of ends) if (!end.over) end.peerDied()
  }

  #keep(machine: number, end: ConnectionEnd): void {
    const ends = this.#open.get(machine) ?? new Set()
    this.#open.set(machine, ends)
    for (const known of ends) if (known.over) ends.delete(known)
    ends.add(end)
  }
}
