/** Lists and lifts a room's kicks for an operator: in the room if it runs here, and otherwise in its saved world. */
import { NetError } from '@tickmesh/shared'
import { checkRoomId } from '../connections/check-room-id.ts'
import type { StoredWorld } from '../database/stored-kicks.ts'
import type { Saves } from '../features/saves/saves.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { RoomKeeper } from '../host/restart-persistence-api.ts'
import type { RoomHost } from '../host/room-host.ts'
import { isPersistent } from '../room/api/check-rules.ts'
import type { Kick } from '../room/api/rules-api.ts'
import type { ServerCluster } from '../shard/options.ts'
import { worldKey } from '../store/row-key.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

interface RoomKicksParts {
  readonly host: Pick<RoomHost, 'runner' | 'games'>
  readonly timer: TickTimer
  readonly saves?: Saves | undefined
  readonly keeper?: RoomKeeper | undefined
  readonly cluster?: Pick<ServerCluster, 'locate'> | undefined
}

export interface KickList {
  readonly kicks: readonly Kick[]
  /** `saved`: the list is from the last save of a room that runs on an independent server, or has just ended or crashed. */
  readonly state: 'running' | 'asleep' | 'saved'
}

/** Undefined means that the room is not ready, so the attempt is repeated. */
interface Attempts<Result> {
  running(room: ServerRoom): Promise<Result | undefined>
  stored(worlds: readonly StoredWorld[], saves: Saves): Promise<Result | undefined>
}

/** Long enough for a resumed room to stop waiting for its players, and for a server that has idled to notice a crash. */
const READY_MS = 8_000
const RETRY_MS = 100
/** Shorter than the time that another shard waits for an answer. */
const CONFIRM_MS = 4_000

/** The code of the database is loaded only here, because many games save nothing. */
const storedKicks = () => import('../database/stored-kicks.ts')

export class RoomKicks {
  readonly #parts: RoomKicksParts

  constructor(parts: RoomKicksParts) {
    this.#parts = parts
  }

  list(id: string): Promise<KickList> {
    return this.#find<KickList>(id, {
      running: async ({ kicks }) => ({ kicks: kicks.list(), state: 'running' }),
      async stored(worlds) {
        const lists = await Promise.all(worlds.map((await storedKicks()).listStoredKicks))
        const state = lists.some(({ isHeld }) => isHeld) ? 'saved' : 'asleep'
        return { kicks: lists.flatMap(({ kicks }) => kicks), state }
      },
    })
  }

  /** Lifts one kick, or all. Resolves with the lifted ones when no crash can bring them back. */
  lift(id: string, kickId: string | undefined): Promise<readonly Kick[]> {
    // An attempt that has to be repeated may have lifted some.
    const lifted = new Map<string, Kick>()
    const withEarlier = (kicks: readonly Kick[]) => {
      for (const kick of kicks) lifted.set(kick.id, kick)
      return [...lifted.values()]
    }
    return this.#find(id, {
      running: async (room) => {
        if (!canConfirm(room)) return undefined
        const kicks = room.forRules.call(() => room.kicks.lift(kickId))
        // Even if the kick is gone, an earlier call may have lifted it, and that may not be stored yet.
        await this.#confirmed(room)
        return withEarlier(kicks)
      },
      async stored(worlds, saves) {
        const { liftStoredKicks } = await storedKicks()
        for (const world of worlds) {
          const attempt = await liftStoredKicks(world, kickId, saves.silence)
          withEarlier(attempt.lifted)
          if (!attempt.isDone) return void saves.notify(world.key, 'busy')
        }
        return withEarlier([])
      },
    })
  }

  async #find<Result>(id: string, attempts: Attempts<Result>): Promise<Result> {
    const { timer } = this.#parts
    checkRoomId(id)
    for (const untilMs = timer.nowMs() + READY_MS; timer.nowMs() < untilMs;) {
      const result = await this.#tryOnce(id, attempts)
      if (result !== undefined) return result
      await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + RETRY_MS, resolve))
    }
    const problem = `the room "${id}" is starting, moving or closing, or another server has it.`
    throw new NetError('NOT_READY', problem, 'Try again in a few seconds.')
  }

  async #tryOnce<Result>(id: string, attempts: Attempts<Result>): Promise<Result | undefined> {
    const { host, keeper, cluster, saves } = this.#parts
    // The caller may be a function of this very room, so nothing changes before the first `await`.
    await keeper?.resumeStored(id)
    const room = host.runner.roomNamed(id)
    if (room !== undefined) return room.saves?.isWaking === true ? undefined : attempts.running(room)
    const { kind } = (await cluster?.locate(id)) ?? { kind: 'none' }
    if (kind === 'there')
      throw new NetError('NOT_READY', `another shard runs the room "${id}".`, 'Call this there, or use the console.')
    if (kind === 'here' || kind === 'unknown') return undefined
    const worlds = await this.#worldsOf(id)
    if (saves !== undefined && worlds.length > 0) return attempts.stored(worlds, saves)
    throw new NetError('ROOM_NOT_FOUND', `the room "${id}" neither runs nor has a saved world.`, 'So it has no kicks.')
  }

  /** Several games of a server may each have a world with this id. */
  async #worldsOf(id: string): Promise<StoredWorld[]> {
    const { host, saves, timer } = this.#parts
    if (saves === undefined) return []
    const database = saves.worlds.database
    const worlds: StoredWorld[] = []
    for (const { game, rules } of host.games.all) {
      const key = worldKey(game.id, id)
      if (isPersistent(rules, id) && (await database.request('hasWorld', { key })))
        worlds.push({ database, timer, key })
    }
    return worlds
  }

  /** Waits for the room's journal and standbys, or for the save of its world, which comes after them. */
  #confirmed({ id, saves, kicks }: ServerRoom): Promise<void> {
    const { timer } = this.#parts
    return new Promise((resolve, reject) => {
      const end = (isStored: boolean): void => {
        cancel()
        if (isStored) return resolve()
        const problem = `the room "${id}" has not confirmed the change, so a crash may undo it.`
        reject(new NetError('NOT_READY', problem, 'Try again in a moment.'))
      }
      const cancel = timer.wakeAt(timer.nowMs() + CONFIRM_MS, () => end(false))
      if (saves?.run.world === undefined) return kicks.afterLogged(end)
      saves.run.whenSaved().then(
        () => end(true),
        () => end(false),
      )
    })
  }
}

/** A change is stored with the room's next tick. Throws if the room will have none until an operator acts. */
function canConfirm({ id, time, lifecycle, notifier, closePolicy }: ServerRoom): boolean {
  if (lifecycle.pause !== undefined) throw new NetError('BAD_STATE', `the room "${id}" is paused.`, 'Resume it first.')
  if (lifecycle.isHeld) throw new NetError('BAD_STATE', `the room "${id}" is held for a rollback.`, 'Roll back first.')
  return time.state === 'running' && !notifier.isMigrating && closePolicy.reason === undefined
}
