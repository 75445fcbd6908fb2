/** Who plays in a bench: the game's bots, or random players. Both join as people do. */
import type { JoinOptions, Room } from '@tickmesh/client'
import { type InputSample, SeededRandom, type Shape } from '@tickmesh/shared'
import type { Scheduler } from '@tickmesh/shared/internal'
import { BotController } from '../../bots/bot-controller.ts'
import type { BotPlayer, Bots } from '../../bots/define-bots.ts'
import type { GameModule } from '../../project/game-module.ts'
import { sendRandomMessages } from '../../testing/random-messages.ts'
import { randomPlayer } from '../../testing/random-player.ts'
import { gameErrorCollector } from './game-worker.ts'
import { ROUND_TRIPS_MS } from './round-trips.ts'

/** What the author chose on the command line. */
export interface PlayChoices {
  /** The built `game.mjs`. */
  readonly file: string
  readonly roomSize: number | undefined
  /** True: random players, although the game has bots. */
  readonly isRandom: boolean
  readonly sendsMessages: boolean
  readonly roomOptions: Readonly<Record<string, unknown>> | undefined
  readonly auth: string | undefined
  readonly seed: number
}

export interface GameFacts {
  readonly game: string
  readonly playedBy: 'bots' | 'random players'
  readonly roomSize: number
  /** True if the game has bots, and rooms of this size leave seats for them. Undefined if it has none. */
  readonly needsBots?: boolean
  readonly tickRate: number
  readonly snapshotRate: number
  /** The round trips that the players get in turn, except those on a measured network. Stored results may lack it. */
  readonly roundTripsMs?: readonly number[]
}

const USUAL_ROOM_SIZE = 8
/** A person presses "ready" or picks a team first, which bots seldom do. So all send many messages at first. */
export const OPENING_MS = 2_000
const OPENING_EVERY_MS = 4
/** Random players then send a message about every five seconds. */
const LATER_EVERY_MS = 100

export function factsOf({ game, bots }: GameModule, { roomSize, isRandom }: PlayChoices): GameFacts {
  const fill = Math.floor(bots?.fill || USUAL_ROOM_SIZE)
  const size = Math.min(game.maxPlayers, roomSize ?? Math.max(2, fill))
  return {
    game: game.id,
    playedBy: bots === undefined || isRandom ? 'random players' : 'bots',
    roomSize: size,
    ...(bots !== undefined && bots.fill > 1 && { needsBots: size < Math.min(game.maxPlayers, fill) }),
    tickRate: game.tickRate,
    snapshotRate: game.snapshotRate,
    roundTripsMs: ROUND_TRIPS_MS,
  }
}

export interface BenchPlayer {
  readonly joinOptions: JoinOptions<Shape>
  /** Call this once the player has joined. */
  play(room: Room<Shape>): void
}

export interface PlayerPlace {
  /** Differs between the players of a room, from 0. */
  readonly index: number
  readonly seed: number
  readonly scheduler: Scheduler
  /** Runs a bot's decision, which a person's browser would not compute. */
  readonly think?: <Result>(run: () => Result) => Result
}

export function benchPlayer({ game, bots }: GameModule, choices: PlayChoices, place: PlayerPlace): BenchPlayer {
  const { index, seed, scheduler } = place
  const random = new SeededRandom(seed)
  const setting = { scheduler, random: () => random.next(), report: gameErrorCollector.add }
  const hands = bots && !choices.isRandom ? new BotController(game, thinking(bots, place), index, setting) : undefined
  const sample = hands?.sample ?? (randomPlayer(game, seed) as () => InputSample<Shape['inputs']>)
  const { auth } = choices
  const options = hands?.options ?? { name: `Player ${index + 1}` }
  return {
    joinOptions: { sample, options, ...(auth !== undefined && { auth }) },
    play(room) {
      hands?.play(room)
      if (!choices.sendsMessages || game.toServer.length === 0) return
      const openingEndMs = scheduler.now() + OPENING_MS
      const talk = (): void => {
        const isOpening = scheduler.now() < openingEndMs
        if (!room.open || !(isOpening || hands === undefined)) return
        const chances = isOpening ? LATER_EVERY_MS / OPENING_EVERY_MS : 1
        for (let n = 0; n < chances; n++) sendRandomMessages(game, [room], random)
        scheduler.at(scheduler.now() + LATER_EVERY_MS, talk)
      }
      talk()
    },
  }
}

function thinking(bots: Bots<Shape>, { think }: PlayerPlace): Bots<Shape> {
  return think === undefined ? bots : { ...bots, play: (bot: BotPlayer<Shape>) => think(() => bots.play(bot)) }
}
