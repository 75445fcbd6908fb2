/** The persistent rooms that sleep in the database. They count as existing for clients who would never create a room. */

import { NetError } from '@tickmesh/shared'
import { isRoomId } from '@tickmesh/shared/internal'
import { checkRoomId } from '../connections/check-room-id.ts'
import { isPersistent } from '../room/api/check-rules.ts'
import { worldKey } from '../store/row-key.ts'
import type { HostOptions } from './host-options.ts'
import type { HostedGames } from './hosted-games.ts'
import type { RoomRunner } from './room-runner.ts'

type Rooms = Pick<RoomRunner, 'roomNamed' | 'closeRoom'>

/** Long enough for a server that has idled to tell that the world's run has crashed. */
const DELETE_MS = 8_000
const RETRY_MS = 20

export class HibernatedRooms {
  readonly #games: HostedGames
  readonly #runner: Rooms
  readonly #options: Pick<HostOptions, 'keeper' | 'saves' | 'timer'>

  constructor(games: HostedGames, runner: Rooms, options: Pick<HostOptions, 'keeper' | 'saves' | 'timer'>) {
    this.#games = games
    this.#runner = runner
    this.#options = options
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
