/**
 * Plays the football starter in virtual time, and records what each screen and the server showed. All players are
 * clients that draw 60 frames a second. The starter's bots steer them, by what these frames show.
 */
import type { FrameView, Room } from '@tickmesh/client'
import { type InputSample, SeededRandom, type ShapeOf, type StepContext } from '@tickmesh/shared'
import type { BotPlayer } from 'tickmesh'
import { bots, game, rules } from '../../../../examples/starters/football/src/server.ts'
import { type Condition, type JitterShape, pathOf } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { Lab } from '../../lab/lab.ts'

type Football = ShapeOf<typeof game>

export const CHOICES = ['own', 'all', 'near'] as const
export type Choice = (typeof CHOICES)[number]

export interface MatchSettings {
  readonly condition: Condition
  readonly predict: Choice
  readonly jitterShape: JitterShape
  readonly seed: number
  readonly players: number
  readonly warmUpSeconds: number
  readonly seconds: number
}

export interface Point {
  readonly x: number
  readonly y: number
}

/** The pitch in one display frame, or in one tick of the server. */
export interface Picture {
  /** The server's tick at the time of the picture. */
  readonly tick: number
  readonly ball: Point
  /** One for each seat. Index 0 is seat 1. */
  readonly players: readonly Point[]
  /** The seats of the players that cannot kick, because they have just kicked. */
  readonly resting: readonly number[]
}

/** What the player did after it had seen a picture. */
export interface Input {
  /** The tick for which it is meant. */
  readonly tick: number
  readonly kicks: boolean
}

export interface ScreenTrace {
  readonly seat: number
  readonly pictures: Picture[]
  /** One for each picture. */
  readonly inputs: Input[]
}

export interface MatchTrace {
  readonly screens: readonly ScreenTrace[]
  /** One picture for each tick. It begins before the screens' pictures, and ends after them. */
  readonly server: readonly Picture[]
  /** For each tick, by seat from seat 1: where `ctx.seenBy` has the ball on the server. */
  readonly judged: ReadonlyMap<number, readonly Point[]>
}

/** Predicted pictures are ahead of the server, so it plays on for this long after the last picture. */
const AFTER_MS = 1_000
/** A finger stays on a button for at least this long. A bot would let go in the first frame that shows the kick. */
const PRESS_TICKS = 6
const JOIN_STAGGER_MS = 37

export async function playMatch(settings: MatchSettings): Promise<MatchTrace> {
  const { condition, predict, seed } = settings
  const server: Picture[] = []
  const judged = new Map<number, Point[]>()
  const step = (world: object, ctx: object) => {
    noteJudged(judged, ctx as StepContext<Football>)
    game.step?.(world, ctx)
  }
  const lab = new Lab<Football>({
    groupsTicks: true,
    game: { ...game, predict, step },
    rules: {
      ...rules,
      onTick(room) {
        rules.onTick?.(room)
        server.push(pictureOf(room.world, room.tick))
      },
    },
    seed,
    development: false,
  })
  const path = pathOf(condition, settings.jitterShape)
  const players: Player[] = []
  for (let index = 0; index < settings.players; index++) {
    const player = new Player(index, seed, () => server.at(-1)?.tick ?? 0)
    player.play(await lab.join({ path, sample: () => player.held }))
    players.push(player)
    await lab.run(JOIN_STAGGER_MS)
  }
  await lab.run(settings.warmUpSeconds * 1000)
  for (const player of players) player.records = true
  await lab.run(settings.seconds * 1000)
  for (const player of players) player.records = false
  await lab.run(AFTER_MS)
  return { screens: players.map((player) => player.trace), server, judged }
}

/** The game has no shots, so the bench asks in each tick where one would find the ball. */
function noteJudged(judged: Map<number, Point[]>, ctx: StepContext<Football>): void {
  if (ctx.predicting) return
  const balls: Point[] = []
  for (const player of ctx.world.player)
    for (const { x, y } of ctx.seenBy(player).world.ball) balls[player.owner - 1] = { x, y }
  judged.set(ctx.tick, balls)
}

function pictureOf(world: Pick<FrameView<Football>, 'ball' | 'player'>, tick: number): Picture {
  const ball = world.ball.at(0)
  const players = [...world.player].sort((a, b) => a.owner - b.owner)
  return {
    tick,
    ball: { x: ball.x, y: ball.y },
    players: players.map(({ x, y }) => ({ x, y })),
    resting: players.filter(({ cooldown }) => cooldown > 0).map(({ owner }) => owner),
  }
}

class Player {
  held: InputSample<Football['inputs']> = {}
  records = false
  readonly trace: ScreenTrace
  #releaseTick = 0
  readonly #index: number
  readonly #random: SeededRandom
  readonly #serverTick: () => number

  constructor(index: number, seed: number, serverTick: () => number) {
    this.#index = index
    this.#random = new SeededRandom(seed * 100 + index)
    this.#serverTick = serverTick
    this.trace = { seat: index + 1, pictures: [], inputs: [] }
  }

  play(room: Room<Football>): void {
    const { pictures, inputs } = this.trace
    room.onFrame((view) => {
      if (this.records) pictures.push(pictureOf(view, this.#serverTick()))
      const input = bots.play(this.#bot(room, view)) ?? {}
      if (input.kick) this.#releaseTick = room.tick + PRESS_TICKS
      this.held = { ...input, kick: room.tick < this.#releaseTick }
      if (this.records) inputs.push({ tick: room.tick + 1, kicks: this.held.kick === true })
    })
  }

  #bot(room: Room<Football>, view: FrameView<Football>): BotPlayer<Football> {
    return {
      view,
      room,
      attributes: { name: '', isBot: true },
      seat: room.seat,
      index: this.#index,
      seconds: room.tick / game.tickRate,
      random: () => this.#random.next(),
      send: (name, values) => room.send(name, values),
      // Football has no requests.
      request: () => ({ isWaiting: true, answer: undefined, error: undefined }),
      messages: () => [],
    }
  }
}
