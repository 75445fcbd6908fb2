/** Runs a room's ticks and display frames on the host's timers. It sleeps while the room is idle and nothing needs ticks. */
import { Listeners } from '../api/listeners.ts'
import type { RoomFrame } from '../api/room.ts'
import type { ClockSync } from '../clock-sync/clock-sync.ts'
import type { ClientHost } from '../platform/client-host.ts'
import type { RoomClient } from '../play/room-client.ts'
import type { Welcome } from './handshake.ts'

/** A sleeping client reads its clock at least once a second. Hidden pages may do so a second late. */
const SLEEPING_GAP_MS = 2_500
/** If the game's code throws, the error reaches the page, and the next tick runs after this time all the same. */
const RETRY_MS = 500

/** What the loop needs of the room's connection. */
export interface LoopLink {
  readonly session: { readonly isLinked: boolean }
  /** Called after each round of ticks. Returns when to call it again at the latest. */
  watch(nowMs: number, sleeps: boolean): number
}

export class RoomLoop {
  /** False once the room has ended for the page. */
  open = true
  readonly frameListeners = new Listeners<[view: object, frame: RoomFrame]>()
  readonly #client: RoomClient
  readonly #host: ClientHost
  readonly #clock: ClockSync
  readonly #link: LoopLink
  readonly #hasSample: boolean
  readonly #view: object
  readonly #own: Welcome['seat']
  readonly #seed: number
  /** True while the client is idle and runs no ticks, because it has no input to read and nothing to draw. */
  #sleeps = false
  #cancelTick = () => {}
  #cancelFrame = () => {}

  constructor(
    client: RoomClient,
    host: ClientHost,
    clock: ClockSync,
    link: LoopLink,
    { seat, seed }: Welcome,
    hasSample: boolean,
  ) {
    this.#client = client
    this.#host = host
    this.#clock = clock
    this.#link = link
    this.#own = seat
    this.#seed = seed
    this.#hasSample = hasSample
    const { world } = client.display.screen
    this.#view = { ...world.byName, find: (id: number) => world.find(id) }
  }

  start(): void {
    this.#tickSoon()
    this.#scheduleFrame()
  }

  stop(): void {
    this.#sleeps = false
    this.open = false
    this.#cancelTick()
    this.#cancelFrame()
    this.#client.display.screen.world.end()
    this.#client.display.watched?.clear()
  }

  /** Call this before reading what ticks change. A sleeping client catches up with the clock, and sleeps on. */
  catchUp(): void {
    if (this.#sleeps) this.#client.runTicks(this.#host.now())
  }

  /** Call this before anything that needs ticks. A sleeping client catches up with the clock, and runs ticks again. */
  wake(): void {
    if (!this.#sleeps) return
    this.#sleeps = false
    const nowMs = this.#host.now()
    this.#cancelTick()
    this.#cancelTick = this.#host.at(nowMs, this.#onTickTimer)
    this.#client.update(nowMs)
  }

  #tickSoon(): void {
    if (!this.open) return
    const nowMs = this.#host.now()
    const { session } = this.#link
    let nextMs = nowMs + RETRY_MS
    try {
      const { idle, display, prediction } = this.#client
      this.#clock.observe(nowMs)
      if (!session.isLinked) idle.end(prediction.inputTick)
      const hasPress = this.#client.accumulator.pressStamp() !== undefined
      const isUsed = this.#hasSample || this.frameListeners.size > 0 || hasPress
      // Events wait until the screen has reached their tick.
      this.#sleeps = idle.isOn && !isUsed && display.playback.viewTick >= idle.tick && !display.watched?.isOn
      this.#clock.gapMs = this.#sleeps ? SLEEPING_GAP_MS : undefined
      if (!this.#sleeps) nextMs = this.#client.runTicks(nowMs)
      const watchMs = this.#link.watch(nowMs, this.#sleeps)
      if (this.#sleeps && session.isLinked) nextMs = watchMs
    } finally {
      if (this.open) this.#cancelTick = this.#host.at(nextMs, this.#onTickTimer)
    }
  }

  readonly #onTickTimer = (): void => {
    this.#tickSoon()
    if (this.#host.requestFrame === undefined) this.draw()
  }

  #scheduleFrame(): void {
    if (!this.open || this.#host.requestFrame === undefined) return
    this.#cancelFrame = this.#host.requestFrame(() => {
      this.#scheduleFrame()
      this.draw()
    })
  }

  /** Draws a display frame for the listeners. Without any, it only moves playback forward, which is cheaper. */
  draw(): void {
    if (!this.open || this.#sleeps) return
    const nowMs = this.#host.now()
    const client = this.#client
    if (this.frameListeners.size === 0) return void client.update(nowMs)
    if (!client.draw(nowMs)) return
    if (client.display.watched?.drawFor(this.frameListeners, this.#host, this.#seed)) return
    this.frameListeners.call(this.#view, {
      // Drawing has reported events, and may take long. Pages compute how old the events are.
      nowMs: this.#host.now(),
      tick: client.display.drawnTick,
      viewTick: client.display.playback.viewTick,
      own: this.#own,
      seed: this.#seed,
    })
  }
}
