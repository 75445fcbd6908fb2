/** The live clients of a match: players whose inputs are chosen by tick, a spectator, and the game's bots. */
import { type FrameInfo, joinOver, type Room, spectateOver } from '@tickmesh/client'
import type { RoomHost } from '@tickmesh/server/host'
import { createLinkPair, type Link } from '@tickmesh/shared/internal'
import { type Bots, type Game, SeededRandom, type Shape } from 'tickmesh'
import { type Lab, type Path, randomPlayer } from 'tickmesh/testing/advanced'
import { keepBots } from '../../../tickmesh/src/bots/bot-backfill.ts'
import { sendRandomMessages } from '../../../tickmesh/src/testing/random-messages.ts'
import { type Match, NETWORKS, type Recording } from './match.ts'
import type { Switchboard } from './switchboard.ts'

export const ACCOUNTS = ['ann', 'bob', 'cy']
/** Players do nothing before this time, because the first tick that gets an input depends on the input lead. */
const FIRST_INPUT_MS = 1_000
const MESSAGE_CHANCE_EVERY_MS = 20

type Inputs = Recording['inputs'][number]

export function randomInputs(game: Game, { seed, seconds }: Match): Recording['inputs'] {
  return ACCOUNTS.map((_, index) => {
    const next = randomPlayer(game, seed * ACCOUNTS.length + index)
    const inputAt = (_: unknown, tick: number) => (tick * 1000 < FIRST_INPUT_MS * game.tickRate ? {} : next())
    return Array.from({ length: seconds * game.tickRate }, inputAt) as Inputs
  })
}

export class Clients {
  readonly #lab: Lab<Shape>
  readonly #game: Game
  readonly #match: Match
  readonly #switchboard: Switchboard
  readonly #players = new Map<string, Room<Shape>>()
  readonly #links = new Map<string, Link>()
  #connections = 0

  constructor(lab: Lab<Shape>, game: Game, match: Match, switchboard: Switchboard) {
    this.#lab = lab
    this.#game = game
    this.#match = match
    this.#switchboard = switchboard
  }

  /** A refusal is no error here: it is in the server's trace. */
  join(account: string, inputs: Inputs, onFrame?: (view: object, frame: FrameInfo) => void): void {
    let room: Room<Shape> | undefined
    let pressedTick = -1
    // A client samples several times for one tick, and counts the presses of each sample.
    const sample = () => {
      const tick = (room?.tick ?? 0) + 1
      const input = { ...inputs[tick] }
      if (tick <= pressedTick) for (const { name } of this.#game.presses) delete input[name]
      pressedTick = tick
      return input
    }
    const dial = (url = '') => this.#dial(account, NETWORKS[this.#match.network], url)
    const { development } = this.#match
    const options = { auth: account, options: { name: account }, development, strictInputs: false, sample }
    joinOver(this.#game, dial(), this.#lab.clientHost(onFrame ? 60 : 0), {
      ...options,
      redial: async ({ url }) => dial(url),
    }).then(
      (own) => {
        room = own
        this.#players.set(account, own)
        if (onFrame) own.onFrame(onFrame)
      },
      () => {},
    )
  }

  cut(account: string): void {
    this.#links.get(account)?.close({ code: 'CONNECTION_LOST', message: 'the test cut the connection.' })
  }

  leave(account: string): void {
    void this.#players.get(account)?.leave()
  }

  sendMessages(account: string): void {
    const random = new SeededRandom(this.#match.seed + ACCOUNTS.indexOf(account))
    for (let atMs = FIRST_INPUT_MS; atMs < this.#match.seconds * 1000; atMs += MESSAGE_CHANCE_EVERY_MS) {
      this.#lab.scheduler.at(atMs, () => {
        const room = this.#players.get(account)
        if (room !== undefined) sendRandomMessages(this.#game, [room], random)
      })
    }
  }

  spectate(): Promise<Room<Shape>> {
    const dial = (url = '') => this.#dial('spectator', { rttMs: 0 }, url)
    return spectateOver(this.#game, dial(), this.#lab.clientHost(), {
      auth: 'spectator',
      delayMs: 0,
      redial: async ({ url }) => dial(url),
    })
  }

  /** Bots play over connections, so that they are recorded like players. */
  addBots(host: RoomHost, bots: Bots<Shape>, report: (error: unknown) => void): void {
    const { scheduler } = this.#lab
    const accept = (link: Link) => this.#switchboard.connect('bot', link)
    const door = new Proxy(host.bots, {
      get(target, name) {
        const member = name === 'accept' ? accept : Reflect.get(target, name)
        return typeof member === 'function' ? member.bind(target) : member
      },
    })
    const random = new SeededRandom(this.#match.seed)
    const setting = { scheduler, random: () => random.next(), report }
    keepBots(this.#game, door, { ...bots, direct: false }, setting)
  }

  #dial(name: string, { rttMs, jitterMs = 0, loss = 0, ordered = true }: Path, url: string): Link {
    const direction = () => ({
      seed: this.#match.seed * 1000 + this.#connections++,
      delayMs: rttMs / 2,
      jitterMs: jitterMs / 2,
      loss,
    })
    const [near, far] = createLinkPair(this.#lab.scheduler, direction(), direction(), { ordered })
    this.#switchboard.connect(name, far, url)
    this.#links.set(name, near)
    return near
  }
}
