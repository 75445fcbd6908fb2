/** A short match beside the main one of `checkGame`. Its errors are ignored. */
import type { JoinOverOptions, Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server/host'
import { type Game, type InputSample, NetError, SeededRandom, type Shape } from '@tickmesh/shared'
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { Lab, type LabOptions } from '../lab.ts'
import { sendRandomMessages } from '../random-messages.ts'
import { randomPlayer } from '../random-player.ts'
import { WorldCheckpoint } from './world-checkpoint.ts'

export type RoomOptions = Readonly<Record<string, unknown>>

export type RunningRoom = NonNullable<ReturnType<Lab<Shape>['host']['runner']['roomNamed']>>

export interface ScratchRoomOptions {
  readonly game: Game
  readonly rules: Rules
  /** The copy of the game that its players run. */
  readonly page: Game
  readonly seed: number
  readonly id: string
  readonly roomOptions: RoomOptions | undefined
  readonly report?: JoinOverOptions<Shape>['report']
}

export interface RoomState {
  readonly world: WorldCheckpoint
  readonly attributes: string
}

export class ThrowawayMatch {
  /** The names that the rules have looked for in `room.options`. */
  readonly optionsRead = new Set<string>()
  readonly lab: Lab<Shape>
  /** While this is true, the players make no inputs. */
  isHandsOff = false
  readonly #options: ScratchRoomOptions
  readonly #random: SeededRandom
  readonly #players: Room<Shape>[] = []

  constructor(options: ScratchRoomOptions, taps: Pick<LabOptions<Shape>, 'log' | 'tapDatabase'> = {}) {
    const { game, rules, seed, roomOptions } = options
    this.#options = options
    this.#random = new SeededRandom(seed)
    this.lab = new Lab({
      keepsPlayers: true,
      game,
      rules: this.#watchingOptions(rules),
      seed,
      roomOptions,
      development: false,
      ...taps,
    })
  }

  #watchingOptions(rules: Rules): Rules {
    const onCreate: Rules['onCreate'] = (room) => {
      const get = (target: RoomOptions, name: string | symbol): unknown => {
        if (typeof name === 'string') this.optionsRead.add(name)
        return Reflect.get(target, name)
      }
      Object.assign(room, { options: new Proxy(room.options, { get }) })
      return rules.onCreate?.(room)
    }
    return Object.assign(Object.create(Object.getPrototypeOf(rules)), rules, { onCreate })
  }

  /** A player who `plays` makes random inputs, and others make none. With a `resume` token, it returns to its seat. */
  async join(name: string, plays = true, resume?: string): Promise<void> {
    const { page, id, report } = this.#options
    const play = randomPlayer(page, this.#random.int(0, 1_000_000))
    const sample = () => (this.isHandsOff ? {} : play()) as InputSample<Shape['inputs']>
    const hello = {
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: page.id,
      schema: page.schemaHash,
      room: id,
      resume,
    }
    const player = { room: id, options: { name }, path: { rttMs: 20 }, displayHz: 0, ...(plays && { sample }), report }
    try {
      this.#players.push(await this.lab.join({ ...player, ...(resume !== undefined && { hello }) }, page))
    } catch (error) {
      if (!(error instanceof NetError)) throw error
    }
  }

  /** `talks`: players send this many times more messages than usual. */
  async run(seconds: number, talks = 1, afterTick?: (room: RunningRoom) => void): Promise<void> {
    const { page } = this.#options
    for (let tick = 0; tick < seconds * page.tickRate; tick++) {
      for (let n = 0; n < talks; n++) sendRandomMessages(page, this.#players, this.#random)
      await this.lab.run(1000 / page.tickRate)
      if (this.room !== undefined) afterTick?.(this.room)
    }
  }

  /** Undefined if the room is not open. */
  get room(): RunningRoom | undefined {
    return this.lab.host.runner.rooms.get(this.#options.id)
  }

  get state(): RoomState | undefined {
    const { room } = this
    return room && { world: new WorldCheckpoint(room.match.sim), attributes: JSON.stringify(room.forRules.attributes) }
  }

  close(): void {
    this.lab.host.close()
  }
}
