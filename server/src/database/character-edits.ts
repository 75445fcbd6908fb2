/**
 * The part of `server.accounts` that changes characters. No room has a character while it is changed: an online player
 * leaves, its room saves, and it joins again. docs/decisions/036-a-room-saves-as-a-whole.md gives the reasons.
 */
import { randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { checkOptions, describeField, type NamedField } from '@tickmesh/shared/internal'
import { type CharacterChange, changeText, differences } from '../features/saves/admin-character-edits.ts'
import { characterKey, nameOf } from '../features/saves/character-data.ts'
import { CharacterValidator, type Edited } from '../features/saves/character-validator.ts'
import type { AuditLog } from '../store/audit-log.ts'
import type { History } from '../store/store-api.ts'
import { type AccountContext, checked } from './account-context.ts'
import { rewriteRows } from './admin-save-edits.ts'

export interface CharacterHistory {
  /** The last save, after the game's migrations. */
  readonly data: unknown
  /** Why the game cannot load it, if that is so. */
  readonly problem?: string
  /** @internal The types of the saved fields, for the console's forms. */
  readonly fields?: readonly NamedField[]
  /** The newest comes first. Each is what the character had until `atMs`, since 1970. */
  readonly saves: readonly {
    readonly serial: number
    readonly atMs: number
    /** What has replaced it: `save`, `edit`, or a conversion such as `main@2`. */
    readonly cause: string
    /** What has changed from it to the next newer one. */
    readonly differences: readonly CharacterChange[]
  }[]
}

export interface EditOptions {
  /** The `name` of `defineCharacter`. Needed only if the server has several. */
  readonly character?: string | undefined
  /** Requests with the same id count once, as long as the first is among the character's 20 newest edits. */
  readonly id?: string | undefined
  /** Also saves what looks like a typo, such as a string in place of a number. What the game refuses is still refused. */
  readonly force?: boolean | undefined
  /** An item whose keys or types differ from the list's other items needs `force`. Default: `true`. */
  readonly strict?: boolean | undefined
  /** Only says what would change in the last save. */
  readonly dryRun?: boolean | undefined
}

export interface EditResult {
  readonly differences: readonly CharacterChange[]
  /** True if an earlier request with this id has counted, so this request has changed nothing. */
  readonly isRepeated: boolean
}

export interface CharacterEdits {
  /** A character, and its earlier saves with their differences. */
  history(account: string, options?: Pick<EditOptions, 'character'>): Promise<CharacterHistory>
  /**
   * Makes all changes or none. An online player leaves its room with `ROOM_LOST`, and `keepPlaying` joins again.
   *
   *     await server.accounts?.change('ann', [{ path: 'gold', add: 100 }], { id: 'ticket-17' })
   *
   * It rejects with `BAD_STATE` if a value is not what a change expects, and with the game's own error for data that the
   * game refuses. After `NOT_READY`, repeat it with the same `id`.
   */
  change(account: string, changes: readonly CharacterChange[], options?: EditOptions): Promise<EditResult>
  /** Replaces a character by a save of its `history`. **That can double what its player has traded or dropped since.** */
  goBack(account: string, serial: number, options?: EditOptions): Promise<EditResult>
}

type Parts = Pick<AccountContext, 'database' | 'timer' | 'games' | 'onScores' | 'resumeStored'> & {
  readonly record: Pick<AuditLog, 'add'>
}

/** Between saves of this length, ticks may run. */
const LONG_TEXT = 4_096
/** A new list item is compared with those in this many earlier saves. */
const EXAMPLE_SAVES = 5

export function characterEdits({ database, timer, games, record, ...parts }: Parts, by: string): CharacterEdits {
  async function find(account: string, name: string | undefined) {
    const kind = new CharacterValidator(await games(), name)
    const key = characterKey(kind.definition, checked(account)) ?? ''
    const read = async (): Promise<History> => {
      const history = await database.request('history', { key })
      if (history !== null) return history
      throw new NetError(
        'BAD_ARGUMENT',
        `"${account}" has no saved character.`,
        'Give the id of an account, not a name.',
      )
    }
    return { kind, key, read }
  }

  async function edit(
    action: string,
    account: string,
    { character, id = randomUUID(), force, dryRun }: EditOptions,
    make: (kind: CharacterValidator, history: History) => Edited,
  ): Promise<EditResult> {
    checked(id, 'id')
    const { kind, key, read } = await find(account, character)
    let edited: Edited | undefined
    let isSent = false
    const look = async (): Promise<EditResult> => {
      const history = await read()
      edited = history.states.some((state) => state.edit === id) ? undefined : make(kind, history)
      if (edited !== undefined && edited.doubts.length > 0 && force !== true)
        throw new NetError('BAD_ARGUMENT', `${edited.doubts.join('; ')}.`, 'If that is right, force the change.')
      return { differences: edited?.differences ?? [], isRepeated: edited === undefined }
    }
    // Check first, so that a bad change removes no player from its room. `contentOf` checks again while it holds the row.
    let result = await look()
    if (dryRun === true || result.isRepeated) return result
    await parts.resumeStored?.()
    const note = (outcome: string) => {
      const names = new Set(result.differences.map(({ path }) => path[0]))
      const entry = { by, action, account, detail: `${outcome}id ${id}: ${[...names].join(', ')}` }
      // Only the database gets values, because the log outlasts an erasure. Short ones come first, as the entry may be truncated.
      const values = result.differences.map(changeText).sort((a, b) => a.length - b.length)
      const scope = `${entry.detail} of ${nameOf(kind.definition)}${force === true ? ', forced' : ''}`
      return record.add(entry, { ...entry, detail: [scope, ...values].join('; ') })
    }
    const locked = await rewriteRows(database, timer, [key], {
      isEdit: true,
      async contentOf() {
        isSent = false
        result = await look()
        isSent = edited !== undefined
        return edited && { ...edited.content, edit: id }
      },
    }).catch(async (error: unknown) => {
      if (!isSent) throw error
      await note('not confirmed, ')
      throw notConfirmed(id)
    })
    if (locked.length > 0)
      throw new NetError(
        'NOT_READY',
        `a room keeps the character of "${account}", so nothing has changed.`,
        'A ranked match does that until it ends, and a match on an absent shard until that is back. Try again later.',
      )
    parts.onScores?.()
    if (!result.isRepeated) await note('')
    return result
  }

  return {
    async history(account, options = {}) {
      checkOptions('accounts.history', options)
      const { kind, read } = await find(account, options.character)
      const { now, states } = await read()
      const [present, saves] = [kind.read(now), [] as CharacterHistory['saves'][number][]]
      let newer = present.data
      for (const state of states.toReversed()) {
        const { serial, atMs, cause } = state
        const { data } = kind.read(state)
        saves.push({ serial, atMs, cause, differences: differences(data, newer) })
        newer = data
        if (state.data.length > LONG_TEXT) await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs(), resolve))
      }
      return { ...present, saves, fields: kind.fields.map(({ name, field }) => describeField(name, field)) }
    },
    async change(account, changes, options = {}) {
      checkOptions('accounts.change', options)
      return edit('change', account, options, (kind, { now, states }) =>
        kind.change(now, changes, (options.strict ?? true) ? states.slice(-EXAMPLE_SAVES) : undefined),
      )
    },
    async goBack(account, serial, options = {}) {
      checkOptions('accounts.goBack', options)
      return edit('goBack', account, options, (kind, { now, states }) => {
        const state = states.find((one) => one.serial === serial)
        if (state !== undefined) return kind.replace(now, state)
        throw new NetError('BAD_ARGUMENT', `the character has no earlier save ${serial}.`, 'Look at its history again.')
      })
    },
  }
}

function notConfirmed(id: string): NetError {
  const remedy = `It was saved whole or not at all. Repeat it with the id "${id}".`
  return new NetError('NOT_READY', 'the database has not confirmed the change.', remedy)
}
