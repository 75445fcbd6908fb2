/**
 * Plays a match with random players on bad networks, in virtual time, and stops at the first difference. The server
 * computes every tick twice. Every client repeats its newest ticks after each tick, as in a rollback.
 */

import type { Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server/host'
import { type Game, type InputSample, SeededRandom, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { BotController } from '../bots/bot-controller.ts'
import type { Bots } from '../bots/define-bots.ts'
import { GameCoverage } from './game-coverage.ts'
import { GameErrorCollector } from './game-error-collector.ts'
import { Lab, type Path } from './lab.ts'
import { sendRandomMessages } from './random-messages.ts'
import { randomPlayer } from './random-player.ts'
import { withStandInEffects } from './stand-in-effects.ts'

export interface SyncTestOptions<S extends Shape = Shape> {
  /** How long the match takes, in seconds of virtual time; 20 by default. */
  readonly seconds?: number
  /** The same seed gives exactly the same match; 1 by default. */
  readonly seed?: number
  /** 4 by default, but at most as many as the game allows. */
  readonly players?: number
  /** After each tick, each client simulates this many of its newest ticks again and compares the results; 8 by default. */
  readonly repeatTicks?: number
  /** The game's bots. Every second player then plays like one of them, because they get further than random players. */
  readonly bots?: Bots<S> | undefined
  /** What the rules get as `room.options`, as if the lobby had made the room: `{ map: 'desert' }`. */
  readonly roomOptions?: Readonly<Record<string, unknown>> | undefined
  readonly onProgress?: (seconds: number) => void
}

export interface SyncTestResult {
  readonly seconds: number
  /** Ticks that the server simulated twice. */
  readonly serverTicks: number
  /** Ticks that clients simulated again only to compare the results. */
  readonly repeatedTicks: number
  /** How often a client rolled back because a snapshot differed from its prediction. */
  readonly rollbacks: number
  /** What differed and where, or undefined if nothing did. */
  readonly difference: string | undefined
  /**
   * What the players never reached, such as `rules.commands.hit` or `events.shot`. The test says nothing about such parts.
   */
  readonly unreached: readonly string[]
}

/** Jitter, loss and reordering make inputs late and predictions wrong, so that clients roll back. */
const PATHS: readonly Path[] = [
  { rttMs: 100, jitterMs: 60, loss: 0.03, ordered: false },
  { rttMs: 60, jitterMs: 30, loss: 0.01 },
  { rttMs: 20, jitterMs: 5 },
  { rttMs: 200, jitterMs: 80, ordered: false },
]

/**
 * Checks that a game is deterministic: the server and all clients must reach the same state from the same inputs. Plays
 * a match with random players and the game's bots, and simulates each tick at least twice.
 *
 *     const { difference } = await syncTest(game, rules, { bots, seconds: 20 })
 *     expect(difference).toBeUndefined()
 *
 * Rejects if the rules throw an error. It calls no effects, and `answers` get a refusal.
 */
export async function syncTest<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: SyncTestOptions<S> = {},
): Promise<SyncTestResult> {
  checkOptions('syncTest', options)
  const { seconds = 20, seed = 1, players = 4, repeatTicks = 8, bots, roomOptions, onProgress } = options
  const errors = new GameErrorCollector()
  const gameCoverage = new GameCoverage(game, withStandInEffects(rules))
  const lab = new Lab({
    keepsPlayers: true,
    game,
    rules: gameCoverage.rules,
    seed,
    syncTest: true,
    roomOptions,
    log: errors.log,
  })
  const random = new SeededRandom(seed)
  const setting = { scheduler: lab.scheduler, random: () => random.next(), report: errors.add }
  const rooms: Room<S>[] = []
  let played = 0
  let failure: unknown
  try {
    const seats = () => [...lab.host.rooms.values()][0]?.seats ?? game.maxPlayers
    for (let n = 0; n < Math.min(players, seats()); n++) {
      const path = PATHS[n % PATHS.length] ?? { rttMs: 50 }
      const hands = n % 2 === 1 && bots !== undefined ? new BotController(game, bots, n >> 1, setting) : undefined
      const sample = hands?.sample ?? (randomPlayer(game, seed * 100 + n) as () => InputSample<S['inputs']>)
      const options = hands?.options ?? { name: `player ${n}` }
      const display = hands === undefined ? {} : { displayHz: 0 }
      const room = await lab.join({ path, sample, options, ...display, syncTestTicks: repeatTicks })
      rooms.push(room)
      gameCoverage.watch(room)
      hands?.play(room)
    }
    for (; played < seconds && !errors.hasNew; played++) {
      for (let tick = 0; tick < game.tickRate; tick++) {
        sendRandomMessages(game, rooms, random)
        await lab.run(1000 / game.tickRate)
      }
      onProgress?.(played + 1)
    }
  } catch (error) {
    failure = error
  }
  // If the rules threw an error, a client's error is only a consequence.
  failure = errors.take() ?? failure
  const difference = differenceIn(failure)
  if (failure !== undefined && difference === undefined) throw failure
  const ticks = rooms.map((room) => Math.max(0, room.tick))
  return {
    seconds: played,
    serverTicks: [...lab.host.rooms.values()][0]?.tick ?? Math.max(0, ...ticks),
    repeatedTicks: ticks.reduce((sum, tick) => sum + tick, 0) * repeatTicks,
    rollbacks: rooms.reduce((sum, room) => sum + room.stats.rollbacks, 0),
    difference,
    unreached: gameCoverage.unreached,
  }
}

/** What differed, if the error says that a tick had two results. */
function differenceIn(error: unknown): string | undefined {
  return error instanceof Error ? error.message.split('NON_DETERMINISTIC: ')[1] : undefined
}
