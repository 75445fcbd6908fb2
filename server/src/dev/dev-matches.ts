/**
 * The matches of `tickmesh dev`, from one server to the next. Each edit is a deploy: production's coordinator stops the rooms,
 * and resumes or upgrades them. Only their journals differ, which stay in memory.
 */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { packedLevelOf, runToCompletion } from '@tickmesh/shared/internal'
import { DebugPause } from '../features/console/debug-pause.ts'
import type { CrashReport } from '../host/recovery/crash-report.ts'
import { EDIT_MS } from '../host/recovery/recovery-states.ts'
import { RestartCoordinator } from '../journal/restart-coordinator.ts'
import { functionsOf } from '../room/api/check-rules.ts'
import { unpackHead } from '../room/backup/keyframe-header.ts'
import { upgradeLevel } from '../room/backup/upgrade-level.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import { EffectDispatcher } from '../room/effects/effect-dispatcher.ts'
import { operatorsInMemory } from '../store/memory-admin-operations.ts'
import { MemoryStore } from '../store/memory-store.ts'
import { CrashReplay, type DevServerParts } from './crash-replay.ts'
import { MemoryJournals } from './memory-journals.ts'

const ENDED: CloseReason = { code: 'SERVER_STOPPING', message: 'The match has ended. Join again to begin a new one.' }

/**
 * - `new`: `upgrade.level` has changed the level.
 * - `current`: the match has no level, or the one that `upgrade.level` builds from scratch with the new code.
 * - `kept`: the match has its old level, although the edit may have changed what a new match gets.
 */
type LevelOutcome = 'new' | 'current' | 'kept'

/** What has become of the previous server's matches, by room id. */
export interface ResumedMatches {
  readonly resumed: readonly { readonly room: string; readonly game: string; readonly level: LevelOutcome }[]
  readonly ended: readonly string[]
}

export class DevMatches {
  /** Whether this server's stop leaves its matches here. Otherwise it ends them, with their hooks and saves. */
  keeps = true
  /** What `database: 'memory'` means. It lasts as long as the matches do. */
  memory = newMemory()
  /** Set while a server has a crash file open. */
  replay: CrashReplay | undefined
  readonly #journals = new MemoryJournals()
  readonly #effectKeys = new EffectDispatcher()
  readonly #crash: CrashReport | undefined
  /** The packed levels of the matches that waited when this server started, by room id. */
  #levelsBefore = new Map<string, Uint8Array | undefined>()
  #server: (DevServerParts & { readonly keeper: RestartCoordinator }) | undefined

  /** With a `crash`, each server can open it anew, and runs no effects. */
  constructor(crash?: CrashReport) {
    this.#crash = crash
  }

  /** Whether any match waits for the next server. */
  get hasMatches(): boolean {
    return this.#journals.stopped.size > 0
  }

  /** `serve` calls this in place of `keepMatches`. */
  keep(server: DevServerParts) {
    const { host, timer, database, log } = server
    const offsetMs = Date.now() - timer.nowMs()
    const wallMs = () => timer.nowMs() + offsetMs
    const lasting = { journals: this.#journals, effectKeys: this.#effectKeys }
    const keeper = new RestartCoordinator({ host, ...lasting, database: database?.saves.database, timer, wallMs, log })
    this.#server = { ...server, keeper }
    const waiting = [...this.#journals.stopped.values()]
    this.#levelsBefore = new Map(waiting.map(({ id, journal }) => [id, journal.keyframe.level]))
    this.#journals.refused.clear()
    // If this server fails to start, the matches wait for the next.
    this.keeps = true
    this.replay = this.#crash && new CrashReplay(this.#crash, server, keeper)
    return {
      hostOptions: { keeper, restartMs: EDIT_MS, clusterMs: wallMs, isEdited: true, crashReplay: this.replay },
      unsavedRooms: () => 0,
      close: async (withinMs?: number) => {
        this.#server = undefined
        return this.keeps ? keeper.stop(withinMs) : this.#end(server, keeper)
      },
    }
  }

  async #end({ host }: DevServerParts, keeper: RestartCoordinator): Promise<boolean> {
    const { runner } = host()
    await resumeAll(keeper)
    for (const id of [...runner.rooms.keys()]) runner.closeRoom(id, ENDED)
    await keeper.stop()
    this.#journals.stopped.clear()
    this.memory = newMemory()
    return true
  }

  /** Resumes the waiting matches without waiting for a client. Rooms that this server has created do not count. */
  async resume(): Promise<ResumedMatches> {
    if (this.#server === undefined) return { resumed: [], ended: [] }
    const { host, keeper } = this.#server
    await resumeAll(keeper)
    const { refused } = this.#journals
    const freshLevels = new Map<string, Uint8Array | undefined>()
    const outcomeOf = (game: string, before: Uint8Array | undefined, now: Uint8Array | undefined): LevelOutcome => {
      if (now === undefined) return 'current'
      if (!isSame(before, now)) return 'new'
      if (!freshLevels.has(game)) freshLevels.set(game, this.#levelFromScratch(game))
      return isSame(freshLevels.get(game), now) ? 'current' : 'kept'
    }
    const resumed = [...this.#levelsBefore].flatMap(([room, before]) => {
      const match = host().runner.rooms.get(room)?.match
      if (match === undefined || refused.has(room)) return []
      const game = match.game.id
      return { room, game, level: outcomeOf(game, before, packedLevelOf(match.sim.world)?.bytes) }
    })
    return { resumed, ended: [...refused] }
  }

  /** What `upgrade.level` returns if it gets no old level. Undefined if there is no such function, or it needs one. */
  #levelFromScratch(gameId: string): Uint8Array | undefined {
    const { game, rules = {} } = this.#server?.host().games.named(gameId) ?? {}
    try {
      return game && runToCompletion(upgradeLevel(undefined, game.build ?? '', game, functionsOf(rules)))?.bytes
    } catch {
      return undefined
    }
  }

  /** Pauses all matches until the server stops. */
  pause(): void {
    if (this.#server === undefined) return
    const { host, log } = this.#server
    for (const room of host().runner.rooms.values())
      if (room.time.state === 'running' && room.match.tick > 0) DebugPause.of(room, log)
  }

  /** Lets the waiting matches be upgraded. An unbuilt game has no build name, which would say that its steps are new. */
  outdate(): void {
    for (const { journal } of this.#journals.stopped.values()) Object.assign(journal.keyframe, { isOutdated: true })
  }

  /** Whether `upgrade.level` of the new server gives any waiting match another level. */
  get hasNewLevel(): boolean {
    return [...this.#journals.stopped.values()].some(({ journal }) => this.#changesLevel(journal.keyframe))
  }

  #changesLevel(keyframe: MovingRoom): boolean {
    const { game, rules = {} } = this.#server?.host().games.ofCopy(keyframe) ?? {}
    const [functions, { level }] = [functionsOf(rules), keyframe]
    if (game === undefined || level === undefined || functions.level === undefined) return false
    try {
      const next = runToCompletion(upgradeLevel(level, unpackHead(keyframe.about)?.buildName ?? '', game, functions))
      return !isSame(next?.bytes, level)
    } catch {
      // The upgrade fails likewise, and logs why.
      return true
    }
  }
}

/** The coordinator gives a caller only as long as a client can wait. */
function resumeAll(keeper: RestartCoordinator): Promise<void> {
  return keeper
    .resumeStored()
    .catch((error: unknown) =>
      error instanceof NetError && error.code === 'NOT_READY' ? resumeAll(keeper) : Promise.reject(error),
    )
}

function isSame(level: Uint8Array | undefined, other: Uint8Array): boolean {
  return level !== undefined && Buffer.compare(level, other) === 0
}

function newMemory(): MemoryStore {
  return new MemoryStore(Date.now, operatorsInMemory)
}
