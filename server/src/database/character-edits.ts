/**
 * The part of `server.accounts` that changes characters. A change is a delivery, so an online player plays on. Going back
 * replaces the whole character, so its player leaves first. docs/decisions/036-a-room-saves-as-a-whole.md gives the reasons.
 */
import { NetError } from '@tickmesh/shared'
import { checkOptions, describeField, type NamedField } from '@tickmesh/shared/internal'
import { characterKey, FIT_REMEDY, nameOf } from '../features/characters/character-data.ts'
import { CharacterValidator } from '../features/characters/character-validator.ts'
import {
  type CharacterChange,
  changeText,
  checkedChanges,
  differences,
  pathOf,
} from '../features/deliveries/admin-character-edits.ts'
import { addDelivery } from '../features/deliveries/deliver.ts'
import { idOfEdit } from '../features/deliveries/delivery-ids.ts'
import { outcomeOf, packEdit } from '../features/deliveries/pending-edit.ts'
import type { AuditLogEntry } from '../store/admin-api.ts'
import type { AuditLog } from '../store/audit-log.ts'
import type { Content, History } from '../store/store-api.ts'
import { type AccountContext, checked, readAuditLog } from './account-context.ts'
import { rewriteRows } from './admin-save-edits.ts'
import { awaitDelivery, isUnsettled } from './await-delivery.ts'
import { withPendingEdits } from './offline-edits.ts'

export interface CharacterHistory {
  /** The last save, after the game's migrations. For a new player who is online, it is `initial` until the first save. */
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
    /**
     * Who made the edit that has replaced it, and what that changed, as the audit log has it. `differences` also has
     * what the player did afterwards.
     */
    readonly edit?: { readonly by: string; readonly changes: string }
  }[]
}

export interface EditOptions {
  /** The `name` of `defineCharacter`. Needed only if the server has several. */
  readonly character?: string | undefined
  /** Requests with the same id count once for a character, within 365 days. A refused request does not use up its id. */
  readonly id?: string | undefined
  /** Only says what would change in the last save. */
  readonly dryRun?: boolean | undefined
}

export interface EditResult {
  readonly differences: readonly CharacterChange[]
  /** True if an earlier request with this id has counted, so this request has changed nothing. */
  readonly isRepeated: boolean
  /** Only from a `dryRun` of `change`: what looks like a typo, such as a string in place of a number. The console asks about these. */
  readonly warnings?: readonly string[]
}

export interface CharacterEdits {
  /** A character, and its earlier saves with their differences. */
  history(account: string, options?: Pick<EditOptions, 'character'>): Promise<CharacterHistory>
  /**
   * Makes all changes or none. The room of an online player applies them and calls `onCharacterEdit`, and the player
   * plays on. This resolves when the database has the changed character.
   *
   *     await server.accounts?.change('ann', [{ path: 'gold', add: 100 }], { id: 'ticket-17' })
   *
   * It rejects with `BAD_STATE` if a value is not what a change expects, and with the game's own error for data that the
   * game refuses. After `NOT_READY`, as while the room is paused, the edit may still be pending: repeat it only with its `id`.
   */
  change(account: string, changes: readonly CharacterChange[], options?: EditOptions): Promise<EditResult>
  /** Replaces a character by a save of its `history`. An online player leaves with `ROOM_LOST`, and `keepPlaying` joins again.
   * **That can double what its player has traded or dropped since.** */
  goBack(account: string, serial: number, options?: EditOptions): Promise<EditResult>
}

type Parts = Pick<AccountContext, 'database' | 'timer' | 'games' | 'onScores' | 'onDelivery' | 'resumeStored'> & {
  readonly record: Pick<AuditLog, 'add'>
}

type Operator = Parts & { readonly by: string }
type Stored = History & { readonly now: Content }
type MakeEdit<Result> = (kind: CharacterValidator, stored: Stored) => Result

const DROPPED = { code: 'BAD_STATE', text: 'an operator has dropped the change.' } as const
/** Between saves of this length, ticks may run. */
const LONG_TEXT = 4_096
/** A new list item is compared with those in this many earlier saves. */
const EXAMPLE_SAVES = 5

export function characterEdits(context: Parts, by: string): CharacterEdits {
  const parts = { ...context, by }
  const { timer } = parts
  return {
    async history(account, options = {}) {
      checkOptions('accounts.history', options)
      const { kind, read } = await find(parts, account, options.character)
      const { now, states } = (await read()) ?? noCharacter(account)
      const [present, saves] = [kind.read(now), [] as CharacterHistory['saves'][number][]]
      const entries = states.some(({ edit }) => edit !== '') ? await readAuditLog(parts.database, { account }) : []
      let newer = present.data
      for (const state of states.toReversed()) {
        const { serial, atMs, cause } = state
        const { data } = kind.read(state)
        saves.push({ serial, atMs, cause, differences: differences(data, newer), ...editIn(entries, state.edit) })
        newer = data
        if (state.data.length > LONG_TEXT) await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs(), resolve))
      }
      return { ...present, saves, fields: kind.fields.map(({ name, field }) => describeField(name, field)) }
    },
    async change(account, changes, options = {}) {
      checkOptions('accounts.change', options)
      return change(parts, account, changes, options).catch(forOperator)
    },
    async goBack(account, serial, options = {}) {
      checkOptions('accounts.goBack', options)
      return goBack(parts, account, serial, options)
    },
  }
}

/** Reads what `note` has written for the edit with this id. */
function editIn(entries: readonly AuditLogEntry[], id: string) {
  const mark = `id ${id}: `
  const entry = entries.find(({ action, detail }) => ['change', 'goBack'].includes(action) && detail.includes(mark))
  const changes = entry?.detail.split(mark)[1]?.split('; ').slice(1).join('; ')
  return entry && changes !== undefined ? { edit: { by: entry.by, changes } } : undefined
}

/** The game's refusal of a value advises its developer. */
function forOperator(error: unknown): never {
  if (!(error instanceof NetError && error.text.includes(FIT_REMEDY))) throw error
  throw new NetError(
    error.code,
    error.text.replace(FIT_REMEDY, '').trim(),
    'Nothing has changed. Give a value that fits.',
  )
}

async function find({ database, games }: Parts, account: string, name: string | undefined) {
  const kind = new CharacterValidator(await games(), name)
  const key = characterKey(kind.definition, checked(account)) ?? ''
  const read = async (): Promise<Stored | undefined> => {
    const history = await database.request('history', { key })
    return history === null ? undefined : { ...history, now: kind.contentOf(history.now) }
  }
  return { kind, key, read }
}

function noCharacter(account: string): never {
  throw new NetError(
    'BAD_ARGUMENT',
    `"${account}" has no saved character.`,
    'Give the id of an account, not a name. For an account that has never played, use a delivery.',
  )
}

/** Finds the character, and checks the request against its last save. `preview` is undefined if the id is used. */
async function begin<Preview>(
  parts: Operator,
  action: string,
  account: string,
  options: EditOptions,
  make: MakeEdit<Preview>,
) {
  const { database, record, by } = parts
  const { character, id = crypto.randomUUID() } = options
  checked(id, 'id')
  const { kind, key, read } = await find(parts, account, character)
  const row = { id: idOfEdit(key, id), owner: key }
  let isKept = false
  async function look(): Promise<Preview | undefined> {
    const history = await read()
    // Releases up to 0.8.0 kept ids only in the history.
    isKept = history?.states.some((state) => state.edit === id) === true
    if (isKept) return undefined
    // Read after the character, so a change that the character has already is known here.
    const { state } = await database.request('deliveryStatus', row)
    return state === 'unknown' ? make(kind, history ?? noCharacter(account)) : undefined
  }
  function note(outcome: string, changed: readonly CharacterChange[]) {
    const names = new Set(changed.map((one) => pathOf(one)[0]))
    const entry = { by, action, account, detail: `${outcome}id ${id}: ${[...names].join(', ')}` }
    // Only the database gets values, because the log outlasts an erasure. Short ones come first, as the entry may be truncated.
    const values = changed.map(changeText).sort((a, b) => a.length - b.length)
    const scope = `${entry.detail} of ${nameOf(kind.definition)}`
    return record.add(entry, { ...entry, detail: [scope, ...values].join('; ') })
  }
  const preview = await look()
  return { id, kind, row, look, note, preview, isInHistory: isKept }
}

async function change(
  parts: Operator,
  account: string,
  given: readonly CharacterChange[],
  options: EditOptions,
): Promise<EditResult> {
  const { database } = parts
  const changes = checkedChanges(given)
  let warnings: readonly string[] = []
  const make: MakeEdit<readonly CharacterChange[]> = (kind, { now, states, isHeld }) => {
    // The room's character is newer than its last save, so only the room can say whether the changes fit.
    if (isHeld && options.dryRun !== true) return changes
    const edited = kind.change(now, changes)
    if (options.dryRun === true) warnings = kind.warningsOf(now, edited, states.slice(-EXAMPLE_SAVES))
    return edited.differences
  }
  const { id, kind, row, note, preview, isInHistory } = await begin(parts, 'change', account, options, make)
  const expected = preview ?? []
  if (options.dryRun === true)
    return { differences: expected, isRepeated: preview === undefined, ...(warnings.length > 0 && { warnings }) }
  const data = preview && JSON.stringify(packEdit(id, kind.version, changes))
  let isRepeated = data === undefined
  const unconfirmed = async (error?: unknown, problem?: string): Promise<never> => {
    if (error instanceof NetError && error.code !== 'NOT_READY') throw error
    if (!isRepeated) await note('not confirmed, ', expected)
    throw notConfirmed(id, problem)
  }
  await parts.resumeStored?.()
  if (data !== undefined) {
    const delivery = { ...row, account, handler: null, data, fingerprint: '' }
    isRepeated = (await addDelivery(parts, delivery).catch(unconfirmed)) !== 'added'
  }
  const offline = { isEdit: true, contentOf: withPendingEdits.bind(undefined, database, kind) }
  const status = await awaitDelivery(parts, row, offline).catch(unconfirmed)
  const { state, outcome } = status
  if (isUnsettled(status))
    return unconfirmed(undefined, `the change is stored, but the room that has the character has not saved it yet.`)
  // Another request with this id has got the refusal.
  if (state === 'unknown' && !isInHistory) return unconfirmed()
  const { differences: applied = expected, refusal = DROPPED } = outcomeOf(outcome)
  const isRefused = state === 'refused' || state === 'dropped'
  // If this is lost, the next request with the id, or the sweep, deletes the outcome.
  if (isRefused || outcome !== null) await database.request('forgetEdit', { id: row.id, outcome }).catch(() => {})
  if (isRefused) throw new NetError(refusal.code, refusal.text)
  parts.onScores?.()
  if (!isRepeated) await note('', applied)
  return { differences: isRepeated ? [] : applied, isRepeated }
}

/** Takes the character from its room. One save has the edit, its id in the history, and its receipt. */
async function goBack(parts: Operator, account: string, serial: number, options: EditOptions): Promise<EditResult> {
  const { database, timer } = parts
  const { id, row, look, note, preview } = await begin(parts, 'goBack', account, options, (kind, { now, states }) => {
    const state = states.find((one) => one.serial === serial)
    if (state !== undefined) return kind.replace(now, state)
    throw new NetError('BAD_ARGUMENT', `the character has no earlier save ${serial}.`, 'Look at its history again.')
  })
  // The preview comes first, so that a bad request removes no player. `contentOf` checks again while it holds the row.
  let edited = preview
  let isSent = false
  const result = () => ({ differences: edited?.differences ?? [], isRepeated: edited === undefined })
  if (options.dryRun === true || edited === undefined) return result()
  await parts.resumeStored?.()
  const locked = await rewriteRows(database, timer, [row.owner], {
    isEdit: true,
    async contentOf() {
      isSent = false
      edited = await look()
      isSent = edited !== undefined
      return edited && { ...edited.content, edit: id, receipt: row.id }
    },
  }).catch(async (error: unknown) => {
    if (!isSent) throw error
    await note('not confirmed, ', result().differences)
    throw notConfirmed(id)
  })
  if (locked.length > 0)
    throw new NetError(
      'NOT_READY',
      `a room keeps the character of "${account}", so nothing has changed.`,
      'A ranked match does that until it ends, and a match on an absent shard until that is back. Try again later.',
    )
  parts.onScores?.()
  if (!result().isRepeated) await note('', result().differences)
  return result()
}

function notConfirmed(id: string, problem = 'the database has not confirmed the change.'): NetError {
  const remedy = `It counts whole or not at all, perhaps only at the player's next join. Repeat it with the id "${id}".`
  return new NetError('NOT_READY', problem, remedy)
}
