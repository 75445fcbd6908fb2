/** Applies the pending edits of a character that no room holds. Their caller has taken its row. */
import type { CharacterValidator } from '../features/characters/character-validator.ts'
import { appliedEdit, changesOf, refusedEdit, unpackEdit } from '../features/deliveries/pending-edit.ts'
import type { Requests } from '../store/database.ts'
import type { SettledDelivery } from '../store/delivery-api.ts'
import type { Written } from '../store/store-api.ts'

const EDITS_PER_SAVE = 32

/** Earlier edits may wait, too, and come first. */
export async function withPendingEdits(
  database: Requests,
  kind: CharacterValidator,
  key: string,
  now: Written,
  run: string,
): Promise<(Written & { readonly settled: SettledDelivery[] }) | undefined> {
  const request = { run, keys: [key], handlers: [], except: [], limit: EDITS_PER_SAVE }
  const settled: SettledDelivery[] = []
  let content: Written = { version: now.version, data: now.data }
  for (const { id, data } of await database.request('readDeliveries', request)) {
    const edit = unpackEdit(data)
    // A newer build has sent the edit, and will apply it.
    if (edit.version > kind.version) continue
    try {
      const edited = kind.change(kind.contentOf(content), changesOf(edit, kind.version))
      content = { ...edited.content, edit: edit.id }
      settled.push(appliedEdit(id, edited.differences))
    } catch (error) {
      settled.push(refusedEdit(id, error))
    }
  }
  return settled.length === 0 ? undefined : { ...content, settled }
}
