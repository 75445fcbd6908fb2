/**
 * A bot that uses the client SDK to play a match on a cluster. It moves, presses and sends messages at random from a
 * seed. It also records how long play paused whenever the match continued on another shard.
 */
import { join, type Room } from '@tickmesh/client'
import { type Game, SeededRandom, type Shape } from '@tickmesh/shared'
import {
  ByteReader,
  createFrameHead,
  decodeFrameHead,
  type Link,
  PROVISIONAL_SNAPSHOT,
  TAGGED_SNAPSHOT,
} from '@tickmesh/shared/internal'
import { TapLink } from '../../../tickmesh/src/bench/tap-link.ts'
import { CorrectionCauses } from './correction-causes.ts'
import { machineMs } from './machine-ms.ts'

/**
 * A pause in play, as one client saw it: the time between the last snapshot over one connection and the first over the
 * next. Usually the reason is that the match moved to another shard.
 */
export interface Gap {
  readonly bot: number
  readonly room: string
  /** When the last snapshot over the old connection arrived. */
  readonly fromMs: number
  /** When the first snapshot over the new connection arrived. */
  readonly toMs: number
  readonly lastTick: number
  readonly firstTick: number
  /** The newest tick that the old shard had declared final to the client. Only later ticks may be lost. */
  readonly finalTick: number
  /** The longest time between two snapshots in normal play, just before the pause. */
  readonly usualMs: number
  /** True if the connection was lost. False if the match was moved on purpose. */
  readonly afterLoss: boolean
}

export interface ClientTally {
  readonly bot: number
  readonly room: string
  readonly seat: number
  readonly open: boolean
  readonly connected: boolean
  readonly why: string
  readonly presses: number
  readonly messages: number
  readonly refusedPresses: number
  readonly lateInputs: number
  /** Ticks that the server ran without this client's input. */
  readonly missedInputs: number
  readonly ownCorrections: number
  /** Those of `ownCorrections` that followed a missed input. The game caused the others. */
  readonly inputCorrections: number
  readonly corrections: number
  readonly failovers: number
  readonly moves: number
  /** For each lost connection, the reason. */
  readonly losses: readonly string[]
  /** The number of snapshots that still came over an old connection after the client had a new one. Should be 0. */
  readonly staleFrames: number
  readonly silentMs: number
}

const PRESS_CHANCE = 0.03
const SAY_CHANCE = 0.01
const USUAL_MS = 1_000
const PRESSES = ['fire', 'altFire', 'dash', 'reload'] as const

interface FrameAt {
  readonly atMs: number
  readonly afterMs: number
}

export class MatchBot {
  readonly gaps: Gap[] = []
  /** While true, the bot makes no presses and sends no messages, so that the earlier ones can be counted. */
  quiet = false
  /** For each snapshot of the last second: when it arrived, and how long after the one before. */
  readonly #recent: FrameAt[] = []
  readonly #random: SeededRandom
  readonly #reader = new ByteReader()
  readonly #head = createFrameHead()
  readonly #causes = new CorrectionCauses()
  readonly #id: number
  readonly #name: string
  #game: Game<Shape> | undefined
  #room: Room<Shape> | undefined
  #presses = 0
  #messages = 0
  #why = ''
  /** The client's connections are numbered from 1. This is the one over which the newest snapshot came. */
  #frameLink = 0
  /** The number of connections that the client has opened so far. */
  #links = 0
  #frameMs = 0
  #longestSilenceMs = 0
  #frameTick = 0
  #finalTick = 0
  #staleFrames = 0
  #isLost = false
  /** True while the client handles the snapshot whose head is in `#head`. */
  #isNewSnapshot = false
  readonly #losses: string[] = []
  #calls = 0
  #levels: Record<string, unknown> = {}

  constructor(id: number, room: string, seed: number) {
    this.#id = id
    this.#name = room
    this.#random = new SeededRandom(seed * 1_000 + id)
  }

  async join(game: Game<Shape>, url: string): Promise<void> {
    this.#game = game
    const room = await join(game, url, {
      room: this.#name,
      options: { name: `bot ${this.#id}`, bot: true },
      sample: () => this.#sample() as never,
      wrapLink: (link) => this.#tapped(link),
      timeoutMs: 60_000,
    })
    room.onClose(({ code, message }) => {
      this.#why = `${code} ${message}`
    })
    room.onConnection(({ state, reason }) => {
      if (state !== 'reconnecting' || this.#isLost) return
      this.#isLost = true
      this.#losses.push(`${reason?.code} ${reason?.message}`)
    })
    this.#room = room
  }

  get tally(): ClientTally {
    const room = this.#room
    const { stats } = room ?? {}
    return {
      bot: this.#id,
      room: this.#name,
      seat: room?.seat ?? 0,
      open: room?.open === true,
      connected: room?.connection.state === 'connected',
      why: this.#why,
      presses: this.#presses - (stats?.droppedPresses ?? 0),
      messages: this.#messages,
      refusedPresses: stats?.refusedPresses ?? 0,
      lateInputs: stats?.lateInputs ?? 0,
      missedInputs: this.#causes.missedInputs,
      ownCorrections: stats?.ownCorrections ?? 0,
      inputCorrections: this.#causes.afterMissedInput,
      corrections: stats?.corrections ?? 0,
      failovers: stats?.failovers ?? 0,
      moves: stats?.moves ?? 0,
      losses: this.#losses,
      staleFrames: this.#staleFrames,
      silentMs: machineMs() - this.#frameMs,
    }
  }

  /** Returns the longest time without a snapshot since the last call. A silence that still lasts counts too. */
  takeLongestSilenceMs(): number {
    const longestMs = Math.max(this.#longestSilenceMs, machineMs() - this.#frameMs)
    this.#longestSilenceMs = 0
    return longestMs
  }

  async leave(): Promise<void> {
    await this.#room?.leave()
  }

  #sample(): object {
    const random = this.#random
    if (this.#calls-- <= 0) {
      this.#calls = random.int(10, 60)
      const move = { x: random.int(-1, 1), y: random.int(-1, 1) }
      this.#levels = { move, aim: random.next() * 6, trigger: random.next() < 0.3 }
    }
    if (this.quiet) return this.#levels
    if (this.#room !== undefined && random.next() < SAY_CHANCE) {
      this.#messages++
      this.#room.send('debug', { on: false } as never)
    }
    if (random.next() >= PRESS_CHANCE) return this.#levels
    this.#presses++
    return { ...this.#levels, [PRESSES[random.int(0, PRESSES.length - 1)] ?? 'fire']: 1 }
  }

  #tapped(link: Link): Link {
    const number = ++this.#links
    return new TapLink(link, {
      onArrive: (bytes) => this.#arrived(bytes, number),
      afterArrive: () => {
        if (this.#isNewSnapshot) this.#causes.snapshot(this.#head, this.#room?.stats.ownCorrections ?? 0)
        this.#isNewSnapshot = false
      },
    })
  }

  #arrived(bytes: Uint8Array, link: number): void {
    const [kind, , behind = 0] = bytes
    const isProvisional = kind === PROVISIONAL_SNAPSHOT
    if (!isProvisional && kind !== TAGGED_SNAPSHOT) return
    if (link < this.#frameLink) {
      this.#staleFrames++
      return
    }
    this.#reader.start(bytes, isProvisional ? 3 : 2)
    if (!decodeFrameHead(this.#reader, this.#head, this.#game?.ticksPerSnapshot ?? 3, this.#frameTick)) return
    const { tick } = this.#head
    const nowMs = machineMs()
    if (this.#frameLink > 0 && link !== this.#frameLink) this.#ownerChanged(nowMs, tick)
    else this.#recent.push({ atMs: nowMs, afterMs: nowMs - this.#frameMs })
    while ((this.#recent[0]?.atMs ?? nowMs) < nowMs - USUAL_MS) this.#recent.shift()
    if (this.#frameLink > 0) this.#longestSilenceMs = Math.max(this.#longestSilenceMs, nowMs - this.#frameMs)
    this.#isNewSnapshot = true
    this.#frameLink = link
    this.#frameMs = nowMs
    this.#frameTick = tick
    this.#finalTick = Math.max(this.#finalTick, isProvisional ? tick - behind : tick)
  }

  #ownerChanged(nowMs: number, tick: number): void {
    this.gaps.push({
      bot: this.#id,
      room: this.#name,
      fromMs: this.#frameMs,
      toMs: nowMs,
      lastTick: this.#frameTick,
      firstTick: tick,
      finalTick: this.#finalTick,
      usualMs: Math.max(0, ...this.#recent.map(({ afterMs }) => afterMs)),
      afterLoss: this.#isLost,
    })
    this.#isLost = false
    this.#finalTick = 0
  }
}
