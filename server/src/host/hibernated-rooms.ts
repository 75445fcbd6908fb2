/**
 * The persistent rooms that sleep in the database. They count as existing for clients who would never create a room, and
 * they wake for their timers.
 */

import { NetError } from '@tickmesh/shared'
import { type CompiledGame, isRoomId, versionText } from '@tickmesh/shared/internal'
import { checkRoomId } from '../connections/check-room-id.ts'
import type { WorldWaker } from '../features/worlds/world-waker.ts'
import { isPersistent } from '../room/api/check-rules.ts'
import { FOR_TIMER } from '../room/api/creation-options.ts'
import { worldKey } from '../store/row-key.ts'
import { DEFAULT_MAX_ROOMS, type HostOptions } from './host-options.ts'
import type { HostedGames } from './hosted-games.ts'
import type { RoomRunner } from './room-runner.ts'

type Rooms = Pick<RoomRunner, 'roomNamed' | 'closeRoom' | 'openRoom' | 'state' | 'load' | 'recovery'>
type Options = Pick<HostOptions, 'keeper' | 'saves' | 'timer' | 'directory' | 'maxRooms' | 'crashReplay'>

/** Long enough for a server that has idled to tell that the world's run has crashed. */
const DELETE_MS = 8_000
const RETRY_MS = 20
/** Timers leave the rest of a server to players. */
const MAX_WAKING_LOAD = 0.9

export class HibernatedRooms {
  readonly #games: HostedGames
  readonly #runner: Rooms
  readonly #options: Options
  readonly #waker: WorldWaker | undefined

  constructor(games: HostedGames, runner: Rooms, options: Options) {
    this.#games = games
    this.#runner = runner
    this.#options = options
    // The replay of a crash must change no world.
    if (options.crashReplay === undefined)
      this.#waker = options.saves?.worlds.wakeForTimers({
        places: () => this.#places,
        open: (game, id) => this.#wake(game, id),
      })
  }

  /** Call this when the cluster's members have changed. A shard that is gone may have known of worlds that are due. */
  lookAgain(): void {
    this.#waker?.lookAgain()
  }

  get #places(): number {
    const { state, load, recovery } = this.#runner
    // A failing release would only throw in more rooms, and convert worlds that its rollback needs.
    if (state !== 'open' || load >= 1 || recovery?.release.failure !== undefined) return 0
    // A server that is always strained must not stop the time for good.
    return Math.max(1, Math.floor((MAX_WAKING_LOAD - load) * (this.#options.maxRooms ?? DEFAULT_MAX_ROOMS)))
  }

  async #wake({ schemaHash, build }: CompiledGame, id: string): Promise<void> {
    const { keeper, directory } = this.#options
    if (directory !== undefined)
      return void (await directory.create(id, () => ({ aborted: false }), FOR_TIMER, schemaHash, build))
    // A kept match is newer than its saved world.
    if (keeper !== undefined) await keeper.resumeStored(id)
    if (this.#runner.roomNamed(id) === undefined)
      this.#runner.openRoom(id, { version: versionText(schemaHash), created: FOR_TIMER })
  }

  /** Whether the room has a saved world. `version` names its game. Rejects with NOT_READY while the database is away. */
  async has(id: string, version: string | undefined): Promise<boolean> {
    const games = this.#games
    const { game, rules } = games.ofVersion(version) ?? games.ownerOf(id) ?? games.first
    if (!isRoomId(id) || !isPersistent(rules, id)) return false
    return (await this.#options.saves?.database.request('hasWorld', { key: worldKey(game.id, id) })) === true
  }

  /** See `server.deleteWorld`. */
  async delete(id: string, gameId?: string): Promise<void> {
    const runner = this.#runner
    const { keeper, saves, timer } = this.#options
    if (saves === undefined)
      throw new NetError('BAD_STATE', 'this server saves no worlds.', 'Give the rules `lasting`.')
    checkRoomId(id)
    const { game } = gameId === undefined ? (this.#games.ownerOf(id) ?? this.#games.first) : this.#games.need(gameId)
    const key = worldKey(game.id, id)
    for (const untilMs = timer.nowMs() + DELETE_MS; timer.nowMs() < untilMs;) {
      if (keeper !== undefined) await keeper.resumeStored(id)
      // The caller may be a function of this very room, so the room does not close before the first `await`.
      if ((await saves.database.request('deleteWorld', { key, ...saves.silence })) === 'deleted') return
      if (runner.roomNamed(id)?.match.game === game)
        runner.closeRoom(id, { code: 'ROOM_CLOSED', message: 'The world of this room begins anew. Join again.' })
      else saves.notify(key, 'busy')
      await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + RETRY_MS, resolve))
    }
    throw new NetError(
      'NOT_READY',
      `another ${keeper === undefined ? 'shard' : 'server'} runs the room "${id}".`,
      'Call this there, or when the room sleeps.',
    )
  }
}
