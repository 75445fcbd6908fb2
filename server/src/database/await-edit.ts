/** Waits until a pending edit is saved. A room that has the character applies it. Otherwise this takes the row, and does so. */
import { parseJson } from '@tickmesh/shared/internal'
import type { CharacterValidator } from '../features/characters/character-validator.ts'
import { changesOf, settleEdit, unpackEdit } from '../features/deliveries/pending-edit.ts'
import type { Requests } from '../store/database.ts'
import { EDIT, type EditStatus } from '../store/delivery-api.ts'
import type { FailedAnswer } from '../store/outbox-api.ts'
import type { Written } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { rewriteOnce } from './admin-save-edits.ts'
import { retryWhileLocked } from './retry-while-locked.ts'

export interface AwaitedEdit {
  /** The id of its row in the outbox. */
  readonly id: string
  readonly owner: string
}

/** A living room is renewed each second, and then applies an edit at once. */
const ROOM_MS = 3_000
const POLL_MS = 100
const EDITS_PER_SAVE = 32

export function editStatus(database: Requests, edit: AwaitedEdit): Promise<EditStatus> {
  return database.request('editStatus', { ...edit, silentMs: ROOM_MS })
}

/** The result is still `pending` if a room keeps the character, and does not apply the edit now. */
export async function awaitEdit(database: Requests, timer: TickTimer, kind: CharacterValidator, edit: AwaitedEdit) {
  const untilMs = timer.nowMs() + ROOM_MS
  const rewrite = { isEdit: true, isQuiet: true, contentOf: withPendingEdits.bind(undefined, database, kind) }
  let status: EditStatus | undefined
  await retryWhileLocked(database, timer, POLL_MS, async (silence) => {
    status = await editStatus(database, edit)
    if (status.state !== 'pending') return true
    if (status.isHeld) return timer.nowMs() >= untilMs
    await rewriteOnce(database, [edit.owner], rewrite, silence)
    status = await editStatus(database, edit)
    return status.state !== 'pending'
  })
  return status ?? editStatus(database, edit)
}

/** Earlier edits may wait, too, and come first. */
async function withPendingEdits(database: Requests, kind: CharacterValidator, key: string, now: Written, run: string) {
  if (now.data === null) return undefined
  const rows = await database.request('readDeliveries', {
    run,
    keys: [key],
    names: [EDIT],
    except: [],
    limit: EDITS_PER_SAVE,
  })
  const failed: FailedAnswer[] = []
  let content: Written & { readonly data: string } = { version: now.version, data: now.data }
  for (const row of rows) {
    const edit = unpackEdit(parseJson(row.data))
    // A newer build has sent the edit, and will apply it.
    if (edit.version > kind.version) continue
    const outcome = settleEdit(row.answer, () => {
      const edited = kind.change(content, changesOf(edit, kind.version))
      content = { ...edited.content, edit: edit.id }
      return edited.differences
    })
    failed.push({ id: row.id, ...outcome })
  }
  return failed.length === 0 ? undefined : { ...content, outbox: { added: [], removed: [], failed } }
}
