/** One room of an author's game with its players, on one network, in virtual time. */
import type { Room } from '@tickmesh/client'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import type { GameModule } from '../../../project/game-module.ts'
import { ProjectError } from '../../../project/project-error.ts'
import { Lab, type LabPlayerOptions } from '../../../testing/lab.ts'
import { type Condition, pathOf } from '../../../traces/network-conditions.ts'
import { benchPlayer, factsOf, type PlayChoices } from '../bench-player.ts'
import { gameErrorCollector } from '../game-worker.ts'
import { gameCopy } from '../load-game-in-worker.ts'
import { roundTripMsOf } from '../round-trips.ts'
import { CpuTimeAccounting } from './cpu-time-accounting.ts'

/** Settings that a trial plays with, in place of the game's own. */
export interface Changes {
  readonly inputDelayTicks?: number
  readonly snapshotRate?: number
  readonly maxRewindMs?: number
}

export interface MatchSettings {
  readonly choices: PlayChoices
  readonly condition: Condition
  readonly changes?: Changes
}

type Taps = Pick<LabPlayerOptions<Shape>, 'tapClient' | 'tapServer' | 'prediction'>

const JOIN_STAGGER_MS = 37
/** This many players have the bad network and a display, and are measured. The others only fill the room, cheaply. */
export const MEASURED_PLAYERS = 2

export class VirtualTimeMatch {
  readonly cpu = new CpuTimeAccounting()
  readonly lab: Lab<Shape>
  readonly rooms: Room<Shape>[] = []
  readonly server: GameModule
  readonly #settings: MatchSettings

  constructor(server: GameModule, settings: MatchSettings) {
    const { choices, changes } = settings
    const { maxInputWaitMs } = server.options
    const { maxRewindMs = server.options.maxRewindMs } = changes ?? {}
    const { limits, authenticate } = server.options
    this.#settings = settings
    this.server = { ...server, game: changed(server.game, changes) }
    this.lab = new Lab({
      keepsPlayers: true,
      game: this.server.game,
      rules: server.rules,
      seed: choices.seed,
      development: false,
      groupsTicks: true,
      log: gameErrorCollector.log,
      roomOptions: choices.roomOptions,
      tapTimer: (run) => () => this.cpu.as('server', run),
      ...(limits && { limits }),
      ...(maxRewindMs !== undefined && { maxRewindMs }),
      ...(maxInputWaitMs !== undefined && { maxInputWaitMs }),
      ...(authenticate && choices.auth !== undefined && { authenticate }),
    })
  }

  /** The room as the rules have it. Undefined once it has ended. */
  get serverRoom() {
    return this.lab.host.rooms.get('main')
  }

  /** Fills the room. The rules may give it fewer seats than were asked for. */
  async join(tapsOf: (index: number) => Taps): Promise<void> {
    const { choices, condition, changes } = this.#settings
    const { roomSize } = factsOf(this.server, choices)
    const path = { ...condition, ...pathOf(condition, 'uniform') }
    const measured = {
      path,
      tapTimer: (run: () => void) => () => this.cpu.as('client', run),
      // A trace may have an outage that ends the connection.
      ...(path.trace && { redials: () => path }),
    }
    for (let index = 0; index < Math.min(roomSize, this.serverRoom?.seats ?? roomSize); index++) {
      const isMeasured = index < MEASURED_PLAYERS
      // Clients of one copy would share the results of physics, and seem cheaper than they are.
      const copy = await gameCopy(
        choices.file,
        isMeasured && this.server.game.physics !== undefined ? `page-${index}` : 'page',
      )
      const game = changed(copy.game, changes)
      const player = benchPlayer({ ...copy, game }, choices, {
        index,
        seed: choices.seed * 1000 + index,
        scheduler: this.lab.scheduler,
        think: (run) => this.cpu.as('bench', run),
      })
      const filler = { path: { rttMs: roundTripMsOf(index) }, displayHz: 0 }
      const options = { ...player.joinOptions, ...(isMeasured ? measured : filler), ...tapsOf(index) }
      const room = await this.lab.join(options, game).catch(explainRefusal)
      this.rooms.push(room)
      player.play(room)
      await this.run(JOIN_STAGGER_MS)
    }
  }

  /** Stops early if the game throws, or if no player is left. */
  run(ms: number): Promise<void> {
    return this.lab.runUntil(() => gameErrorCollector.hasNew || !this.rooms.some(({ open }) => open), ms)
  }
}

function changed(game: Game, changes: Changes = {}): Game {
  const { snapshotRate = game.snapshotRate, inputDelayTicks = game.inputDelayTicks } = changes
  if (snapshotRate === game.snapshotRate && inputDelayTicks === game.inputDelayTicks) return game
  return { ...game, inputDelayTicks, snapshotRate, ticksPerSnapshot: Math.round(game.tickRate / snapshotRate) }
}

function explainRefusal(error: unknown): never {
  if (!(error instanceof NetError)) throw error
  throw new ProjectError(
    `A player of the bench could not join. ${error.message}\n` +
      'Players join with the `options` of your bots. See also --room-size, --room-options and --auth.',
  )
}
