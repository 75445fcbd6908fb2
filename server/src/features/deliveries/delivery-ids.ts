/** The ids under which the database keeps deliveries. Receipts have their hashes, so they must never change. */
import { parseJson } from '@tickmesh/shared/internal'

/** Has the shape of an effect's id. The handler's effects are named after it, with their own numbers in place of `0/0`. */
export const idOfDelivery = (idempotencyKey: string) => `delivery:${idempotencyKey}/0/0`

/** An edit's id is unique per character. */
export const idOfEdit = (owner: string, idempotencyKey: string) => `edit:${JSON.stringify([owner, idempotencyKey])}`

/** The `id` that `deliver` or `change` got. */
export function idempotencyKeyOf(id: string): string {
  const edit = id.startsWith('edit:') ? parseJson(id.slice('edit:'.length)) : undefined
  return Array.isArray(edit) ? String(edit[1]) : id.slice('delivery:'.length, -'/0/0'.length)
}
