/**
 * What a shard does for rooms that move to or from another version of the game. Such a room has no standby on its target.
 * Its whole state goes to the target as bytes: once for a trial while it runs, and again when it has stopped. Its level
 * is sent only once, before the trial.
 */
import type { CloseReason } from '@tickmesh/shared'
import {
  decodeControl,
  describeThrown,
  encodeControl,
  optional,
  packedLevelOf,
  readerOf,
  record,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import { bytes, COUNT } from '../../core/message-field-validators.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import type { MovingRoom } from '../../room/backup/upgrade-room.ts'
import { MAX_HANDOFF_BYTES } from '../../room/players/migration-inputs.ts'
import type { UpgradeCallbacks } from '../migration/migration-api.ts'
import type { HostedServerRoom, HostingOptions } from './api.ts'

const NEW_VERSION: CloseReason = {
  code: 'SCHEMA_MISMATCH',
  message: 'The match continues on another version of the game. Reload the page to get back into it.',
}
const LIMITS = { maxBytes: MAX_HANDOFF_BYTES, maxDepth: 2, maxElements: 16, maxStringBytes: MAX_HANDOFF_BYTES }
const PART = bytes(MAX_HANDOFF_BYTES)
const readKeyframe = readerOf(
  record<Omit<MovingRoom, 'level'>>({
    tick: COUNT,
    about: PART,
    journal: PART,
    session: PART,

    back: optional(PART),
  }),
)

export function unpackUpgradeState(state: Uint8Array, level: Uint8Array | undefined): MovingRoom | undefined {
  const decoded = decodeControl(state, LIMITS)
  const keyframe = decoded.ok ? readKeyframe(decoded.value) : undefined
  return keyframe && { ...keyframe, ...(level && { level }) }
}

/** A room that was suspended before its first tick goes back as it came. */
function originalOf({ backup: { original }, lifecycle, match }: HostedServerRoom): MovingRoom | undefined {
  return lifecycle.isHeld && original?.tick === match.tick ? original : undefined
}

export class RoomUpgrades implements UpgradeCallbacks {
  readonly #options: Pick<HostingOptions, 'host' | 'upgrader' | 'note'>
  /** Rooms of which the log has said why they stay. They are offered again and again, because their state changes. */
  readonly #explained = new WeakSet<HostedServerRoom>()

  constructor(options: Pick<HostingOptions, 'host' | 'upgrader' | 'note'>) {
    this.#options = options
  }

  stateOf(id: string): Uint8Array | undefined {
    try {
      const room = this.#options.host.roomNamed(id)
      if (room === undefined) return undefined
      const keyframe = room.backup.keyframe('for-upgrade')
      const { level: _level, ...state } = originalOf(room) ?? this.#options.upgrader?.withWayBack(keyframe) ?? keyframe
      return encodeControl(state, LIMITS)
    } catch (error) {
      this.declined(id, `its state cannot be packed into ${MAX_HANDOFF_BYTES} bytes (${describeThrown(error)})`)
      return undefined
    }
  }

  levelOf(id: string): Uint8Array | undefined {
    const room = this.#options.host.roomNamed(id)
    return room && (originalOf(room)?.level ?? packedLevelOf(room.match.sim.world)?.bytes)
  }

  problemOf(state: Uint8Array, level?: Uint8Array): string | undefined {
    const converted = this.convert(state, level)
    return typeof converted === 'string' ? converted : undefined
  }

  /** Returns a copy of the room in this shard's version, or why there is none. */
  convert(state: Uint8Array, level?: Uint8Array): RoomReplica | string {
    const keyframe = unpackUpgradeState(state, level)
    if (keyframe === undefined) return 'its state cannot be read'
    try {
      return this.#options.upgrader?.upgrade(keyframe) ?? 'this shard cannot convert matches'
    } catch (error) {
      return error instanceof UpgradeRefusal ? error.message : `its state cannot be read (${describeThrown(error)})`
    }
  }

  declined(id: string, why: string): void {
    const room = this.#options.host.roomNamed(id)
    if (room === undefined || this.#explained.has(room)) return
    this.#explained.add(room)
    this.#options.note(
      'room-not-upgraded',
      `the match in the room "${id}" stays on this version, because the other version cannot take it: ${why}`,
    )
  }

  isDeclined(id: string): boolean {
    const room = this.#options.host.roomNamed(id)
    return room !== undefined && this.#explained.has(room)
  }

  closeInputs(id: string, nowMs: number): number {
    return this.#options.host.roomNamed(id)?.lifecycle.closeInputs(nowMs) ?? nowMs
  }

  openInputs(id: string): void {
    this.#options.host.roomNamed(id)?.lifecycle.openInputs()
  }

  upgraded(id: string, url: string): void {
    this.#options.host.roomNamed(id)?.seats.redial(NEW_VERSION, url)
  }
}
