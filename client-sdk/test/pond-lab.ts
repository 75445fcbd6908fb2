/**
 * A fake server and its clients on virtual time. Tests can hide the display of a client, take its focus, or freeze its
 * page.
 */
import { type Game, type ImpairmentOptions, NetError, SeededRandom } from '@tickmesh/shared'
import {
  createLinkPair,
  Impairment,
  type Lane,
  type Link,
  type LinkReceiver,
  VirtualScheduler,
} from '@tickmesh/shared/internal'
import {
  type CarrierKind,
  type ClientHost,
  type ClientPage,
  type JoinOptions,
  type JoinOverOptions,
  joinOver,
  type Redial,
  type RedialOptions,
  type Room,
} from '../src/index.ts'
import { connectAndJoin } from '../src/join/join.ts'
import type { RoomClient } from '../src/play/room-client.ts'
import { ClientSyncTest } from '../src/prediction/client-sync-test.ts'
import { JoinedRoom } from '../src/room/joined-room.ts'
import type { FakePlayer } from './fake-player.ts'
import { FakeServer, type FakeServerOptions } from './fake-server.ts'
import { type Pond, pond } from './pond-game.ts'

/** What a client gets from its page: the clock, timers, display frames and random numbers. */
export class TestHost implements ClientHost {
  away = false
  page: ClientPage | undefined
  /** If true, there are no display frames. */
  hidden = false
  /** No code of the page runs until this virtual time. */
  frozenUntilMs = 0
  private readonly scheduler: VirtualScheduler
  private readonly offsetMs: number
  private readonly frameMs: number

  private readonly numbers = new SeededRandom(7)
  private readonly asleep = new Set<() => void>()

  constructor(scheduler: VirtualScheduler, offsetMs: number, displayHz: number) {
    this.scheduler = scheduler
    this.offsetMs = offsetMs
    this.frameMs = 1000 / displayHz
  }

  now(): number {
    return this.scheduler.now() + this.offsetMs
  }

  at(timeMs: number, run: () => void): () => void {
    return this.guarded(timeMs - this.offsetMs, run)
  }

  readonly requestFrame = (run: () => void): (() => void) => {
    const next = (Math.floor(this.scheduler.now() / this.frameMs + 1e-9) + 1) * this.frameMs
    let cancel = () => {}
    const show = () => {
      if (this.hidden) cancel = this.guarded(this.scheduler.now() + this.frameMs, show)
      else run()
    }
    cancel = this.guarded(next, show)
    return () => cancel()
  }

  isAway(): boolean {
    return this.away
  }

  random(): number {
    return this.numbers.next()
  }

  /** Calls `run` at this time, or as soon as the page is no longer frozen. */
  guarded(timeMs: number, run: () => void): () => void {
    let cancel = () => {}
    const attempt = () => {
      if (this.scheduler.now() >= this.frozenUntilMs) return run()
      if (this.frozenUntilMs < Number.POSITIVE_INFINITY) cancel = this.scheduler.at(this.frozenUntilMs, attempt)
      else {
        this.asleep.add(attempt)
        cancel = () => void this.asleep.delete(attempt)
      }
    }
    cancel = this.scheduler.at(timeMs, attempt)
    return () => cancel()
  }

  /** Lets the page run again that was frozen without an end. */
  thaw(): void {
    this.frozenUntilMs = 0
    const due = [...this.asleep]
    this.asleep.clear()
    for (const run of due) run()
  }
}

/** A link that delivers nothing while the page is frozen, and keeps a copy of everything that the client sends. */
export class PageLink implements Link {
  readonly ordered: boolean
  readonly kind: CarrierKind
  readonly sent: Uint8Array[] = []
  /** If true, nothing gets through, and neither side is told. */
  dead = false
  closedWith: string | undefined
  private readonly inner: Link
  private readonly host: TestHost
  private readonly scheduler: VirtualScheduler

  constructor(inner: Link, host: TestHost, scheduler: VirtualScheduler) {
    this.inner = inner
    this.kind = inner.ordered ? 'websocket' : 'webrtc'
    this.ordered = inner.ordered
    this.host = host
    this.scheduler = scheduler
  }

  get bufferedBytes(): number {
    return this.inner.bufferedBytes
  }

  attach(receiver: LinkReceiver): void {
    this.inner.attach({
      onMessage: (lane, bytes) => {
        if (this.dead) return
        if (this.scheduler.now() >= this.host.frozenUntilMs) return receiver.onMessage(lane, bytes)
        const copy = bytes.slice()
        this.host.guarded(this.host.frozenUntilMs, () => receiver.onMessage(lane, copy))
      },
      onClose: (reason) => {
        if (this.scheduler.now() >= this.host.frozenUntilMs) receiver.onClose(reason)
        else this.host.guarded(this.scheduler.now(), () => receiver.onClose(reason))
      },
    })
  }

  send(lane: Lane, bytes: Uint8Array): void {
    this.sent.push(bytes.slice())
    if (!this.dead) this.inner.send(lane, bytes)
  }

  /** Closes the link on both sides, as a broken connection does. */
  breakOff(): void {
    this.inner.close({ code: 'CONNECTION_LOST', message: 'cut' })
  }

  close(reason: Parameters<Link['close']>[0]): void {
    this.closedWith = reason.code
    if (!this.dead) this.inner.close(reason)
  }
}

export interface PondClient {
  readonly room: Room<Pond>
  /** The internals of `room`. */
  readonly client: RoomClient
  readonly host: TestHost
  readonly link: PageLink
  readonly player: FakePlayer
  /** The client's attempts to connect again. */
  readonly dials: readonly Dialled[]
}

/**
 * What happens to an attempt to connect. `ordered` opens a link like a WebSocket, and `datagrams` one like WebRTC.
 * `fails` refuses it at once, and `hangs` never finishes. `silent` opens a link on which nothing answers.
 */
export type DialFate = 'ordered' | 'datagrams' | 'fails' | 'hangs' | 'silent'

/** One attempt to connect again. */
export interface Dialled extends RedialOptions {
  readonly atMs: number
  readonly link: PageLink | undefined
}

export interface PondOptions extends JoinOverOptions<Pond> {
  readonly up?: ImpairmentOptions
  readonly down?: ImpairmentOptions
  readonly ordered?: boolean
  /** Decides what happens to each attempt to connect again. If left out, the client cannot reconnect. */
  readonly fate?: (dial: RedialOptions) => DialFate
  readonly clockOffsetMs?: number
  readonly displayHz?: number
}

const STEP_MS = 2

export class PondLab {
  readonly scheduler = new VirtualScheduler({ startMs: 1000 })
  readonly server: FakeServer
  private readonly game: Game<Pond>

  constructor(options: FakeServerOptions = {}, game: Game<Pond> = pond) {
    this.game = game
    this.server = new FakeServer(this.scheduler, game, options)
  }

  /** Advances virtual time, and lets promises run in between. */
  async run(ms: number): Promise<void> {
    const end = this.scheduler.now() + ms
    while (this.scheduler.now() < end) {
      this.scheduler.runUntil(Math.min(end, this.scheduler.now() + STEP_MS))
      await Promise.resolve()
    }
  }

  dial(options: PondOptions = {}): Omit<PondClient, 'room' | 'client'> & { joined: Promise<Room<Pond>> } {
    const { ordered = true, fate, clockOffsetMs = 777.7, displayHz = 60, ...rest } = options
    const host = new TestHost(this.scheduler, clockOffsetMs, displayHz)
    const { link, far } = this.connect(host, ordered, options)
    const player = this.server.accept(far)
    const dials: Dialled[] = []
    const redial: Redial = (dial) => {
      const what = fate?.(dial) ?? 'fails'
      const opens = what !== 'fails' && what !== 'hangs'
      const pair = opens ? this.connect(host, what !== 'datagrams', options) : undefined
      dials.push({ ...dial, atMs: this.scheduler.now(), link: pair?.link })
      if (what === 'hangs') return new Promise(() => {})
      if (pair === undefined) return Promise.reject(new NetError('CONNECT_FAILED', 'no server answers.', ''))
      if (what !== 'silent') this.server.accept(pair.far)
      return Promise.resolve(pair.link)
    }
    const again = fate === undefined ? {} : { redial }
    const joined = joinOver(this.game, link, host, { development: true, ...again, ...rest })
    return { joined, host, link, player, dials }
  }

  /** Joins by address, as a page does. Each attempt opens another link to the server. */
  joinByAddress(
    host: TestHost,
    options: JoinOptions<Pond> = {},
    answers: () => boolean = () => true,
  ): { joined: Promise<Room<Pond>>; links: PageLink[]; urls: string[] } {
    const links: PageLink[] = []
    const urls: string[] = []
    const open = async (url: string): Promise<Link> => {
      urls.push(url)
      if (!answers()) throw new NetError('CONNECT_FAILED', 'no server answers.', '')
      const { link, far } = this.connect(host, true)
      this.server.accept(far)
      links.push(link)
      return link
    }
    return {
      joined: connectAndJoin(
        this.game,
        'ws://pond.test',
        { development: true, SyncTest: ClientSyncTest, ...options },
        host,
        open,
      ),
      links,
      urls,
    }
  }

  /** Opens a link to the server. `far` is the server's end. */
  connect(host: TestHost, ordered: boolean, options: PondOptions = {}): { link: PageLink; far: Link } {
    const { up = { delayMs: 40 }, down = { delayMs: 40 } } = options
    const models = [new Impairment(up), new Impairment(down)] as const
    const [near, far] = createLinkPair(this.scheduler, models[0], models[1], { ordered })
    return { link: new PageLink(near, host, this.scheduler), far }
  }

  /** Joins, and advances virtual time until the room is there. */
  async join(options: PondOptions = {}): Promise<PondClient> {
    const { joined, ...rest } = this.dial(options)
    const room = await this.settle(joined)
    if (!(room instanceof JoinedRoom)) throw new Error('join() did not return a JoinedRoom')
    return { room, client: room.client, ...rest }
  }

  /** Advances virtual time until the promise is settled, for 20 s at most. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let over = false
    const done = () => {
      over = true
    }
    promise.then(done, done)
    for (let waited = 0; !over && waited < 20_000; waited += STEP_MS) await this.run(STEP_MS)
    return promise
  }
}
