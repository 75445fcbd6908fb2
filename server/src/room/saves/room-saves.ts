/** Connects a room with its run and its characters. Only rooms of a game that saves have one. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import type { TickHandle } from '../../tick/tick-loop.ts'
import type { SaveLedger } from '../backup/save-notes.ts'
import type { RoomEnd } from '../lifecycle/room-end.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { RoomOptions } from '../room-options.ts'
import type { UntypedRules } from '../rules/rules.ts'
import { Characters } from './characters.ts'
import type { RowLoads } from './row-loads.ts'
import type { Run } from './run.ts'

export interface SavesParts {
  readonly rules: UntypedRules
  readonly handle: TickHandle
  readonly end: RoomEnd
  readonly options: RoomOptions
  dismiss(player: ServerPlayer, reason: CloseReason): void
}

const LOST: CloseReason = {
  code: 'ROOM_LOST',
  message: 'The room can no longer save, so all its players go back to its last save. Join again.',
}

export class RoomSaves {
  readonly run: Run
  readonly characters: Characters | undefined
  readonly #loads: RowLoads
  readonly #parts: SavesParts

  constructor(run: Run, loads: RowLoads, parts: SavesParts) {
    const { rules, handle, options, dismiss } = parts
    this.run = run
    this.#loads = loads
    this.#parts = parts
    const log: RoomOptions['log'] = (line) => options.log({ ...line, room: options.id })
    this.characters = rules.character && new Characters(rules.character.definition, { run, loads, log, dismiss })
    run.onWanted = (key) => this.characters?.replace(key)
    run.onNews = () => {
      handle.wake()
      loads.goOn()
    }
  }

  /** While this is true, the room must not rest. */
  get isBusy(): boolean {
    return this.run.isUnsaved || this.run.state === 'lost' || this.#loads.size > 0
  }

  /** Call this before the room decides whether it ends. */
  endTick(tick: number): void {
    const { run } = this
    const { end, options } = this.#parts
    run.endTick(tick)
    // An ended room has no standbys, so a failure would lose what is not saved.
    end.isHeld = run.isUnsaved
    if (options.standby === undefined) run.note(undefined, 'changes')
    if (run.state !== 'lost' || end.reason === LOST) return
    end.reason = LOST
    const message =
      'the database refuses the saves of this room, so it closes. This server was cut off for 15 s, or the room or the database was restored from an older copy.'
    options.log({ level: 'error', event: 'run-lost', message, room: options.id })
  }

  /** Throws if this server cannot read a character of the copy. */
  restore(players: readonly ServerPlayer[], ledger: SaveLedger): void {
    const { characters } = this
    this.run.inherit(ledger, (key, saved) => {
      if (characters !== undefined && characters.keyOf(key.split(':').slice(2).join(':')) === key)
        return characters.contentOf(saved)
      throw new NetError(
        'SCHEMA_MISMATCH',
        `the room holds "${key}", but these rules have no such character.`,
        'Let the match end.',
      )
    })
    characters?.restore(players, ledger)
  }

  /** The run may outlive the room, but must not keep it in memory. */
  leave(how: 'ended' | 'elsewhere'): void {
    this.run.onNews = ignore
    this.run.onWanted = ignore
    if (how === 'ended') this.run.finish()
    else this.run.stop('over')
  }
}

function ignore(): void {}
