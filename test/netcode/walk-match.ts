/** A match of real clients in virtual time. It counts what they send, and compares what they and the server saw. */
import type { Room } from '@tickmesh/client'
import { SeededRandom } from '@tickmesh/shared'
import { CONTROL, decodeControl, INPUT, type Lane, type Link, packControl } from '@tickmesh/shared/internal'
import type { LabPlayerOptions } from 'tickmesh/testing/advanced'
import { Lab } from '../../bench/src/lab/lab.ts'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { makeWalk, SIZE, type Walk, walkRules } from './walk-game.ts'

type Style = 'keys' | 'clicks' | 'nothing' | 'aims'

export interface WalkerOptions extends Omit<LabPlayerOptions<Walk>, 'sample'> {
  readonly style: Style
  /** True: the welcome lacks `holdsInputs`, so the client sends each tick. */
  readonly sendsAll?: boolean
}

export class Walker {
  readonly held = { move: { x: 0, y: 0 }, aim: 0, run: false }
  /** The payload of all messages that the client has sent. */
  bytes = 0
  inputMessages = 0
  /** For each tick, what the client's first run of it saw, and what the server's last run saw. */
  readonly predictedViews = new Map<number, number>()
  readonly serverViews = new Map<number, number>()
  #room: Room<Walk> | undefined

  get room(): Room<Walk> {
    if (this.#room === undefined) throw new Error('the walker has not joined yet.')
    return this.#room
  }

  set room(room: Room<Walk>) {
    this.#room = room
  }

  /** Counts the ticks from `fromTick` on that both client and server have run, and those in which their views differed. */
  views(fromTick: number): { compared: number; different: number } {
    const both = [...this.serverViews].filter(([tick]) => tick >= fromTick && this.predictedViews.has(tick))
    const different = both.filter(([tick, seen]) => this.predictedViews.get(tick) !== seen)
    return { compared: both.length, different: different.length }
  }
}

export class WalkMatch {
  readonly lab: Lab<Walk>
  readonly walkers: Walker[] = []
  readonly #random: SeededRandom

  constructor(seed = 1, { tickRate = 60, development = false } = {}) {
    const game = makeWalk((seat, tick, predicting, seen) => {
      const walker = this.walkers[seat - 1]
      const views = predicting ? walker?.predictedViews : walker?.serverViews
      if (!predicting || !views?.has(tick)) views?.set(tick, seen)
    }, tickRate)
    this.lab = new Lab<Walk>({ game, rules: walkRules, seed, development })
    this.#random = new SeededRandom(seed)
  }

  async join({ style, sendsAll = false, tapClient, ...options }: WalkerOptions): Promise<Walker> {
    const walker = new Walker()
    this.walkers.push(walker)
    const count = (outer: Link): Link => {
      const link = tapClient?.(outer) ?? outer
      const send = (lane: Lane, bytes: Uint8Array): void => {
        walker.bytes += bytes.length
        if (bytes[0] === INPUT) walker.inputMessages++
        link.send(lane, bytes)
      }
      return Object.assign(new LinkSniffer(link, {}), { send })
    }
    const sample = () => {
      if (style === 'aims') walker.held.aim = (this.lab.scheduler.now() / 1000) % 3
      return walker.held
    }
    const tapServer = (outer: Link): Link => {
      const link = options.tapServer?.(outer) ?? outer
      const send = (lane: Lane, bytes: Uint8Array): void => link.send(lane, withoutHolding(bytes))
      return sendsAll ? Object.assign(new LinkSniffer(link, {}), { send }) : link
    }
    walker.room = await this.lab.join({ ...options, sample, tapClient: count, tapServer })
    if (style !== 'nothing') this.#act(walker, style)
    return walker
  }

  /** Clicks, or takes other keys, every 0.25 to 1.2 s. With keys, every fourth time also jumps. */
  #act(walker: Walker, style: Style): void {
    const random = this.#random
    const { scheduler } = this.lab
    if (style === 'clicks') walker.room.press('go', { x: random.int(0, SIZE), y: random.int(0, SIZE) })
    else {
      walker.held.move = { x: random.int(-1, 1), y: random.int(-1, 1) }
      walker.held.run = random.int(0, 3) === 0
      if (random.int(0, 3) === 0) walker.room.press('jump')
    }
    scheduler.at(scheduler.now() + 250 + 950 * random.next(), () => this.#act(walker, style))
  }
}

function withoutHolding(bytes: Uint8Array): Uint8Array {
  const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
  if (decoded?.ok !== true) return bytes
  const { holdsInputs, ...message } = Object(decoded.value)
  return holdsInputs === undefined ? bytes : packControl(message)
}
