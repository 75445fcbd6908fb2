/**
 * Waits until a save has settled a delivery. The room that holds the character does that. If no room does, this takes the
 * row, and settles the delivery itself. It never evicts a room, which may only be paused.
 */
import type { Requests } from '../store/database.ts'
import type { DeliveryStatus, StoredDelivery } from '../store/delivery-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type Rewrite, rewriteOnce } from './admin-save-edits.ts'

/** A running room learns of a delivery within a second, and saves at once. */
const ROOM_MS = 3_000
const POLL_MS = 100

export const isUnsettled = ({ state }: DeliveryStatus) => state === 'pending' || state === 'dropping'

/** The result is unsettled if a room holds the character, and has not settled the delivery in time. */
export async function awaitDelivery(
  { database, timer }: { readonly database: Requests; readonly timer: TickTimer },
  { id, owner }: Pick<StoredDelivery, 'id' | 'owner'>,
  rewrite: Omit<Rewrite, 'isQuiet'>,
): Promise<DeliveryStatus> {
  const untilMs = timer.nowMs() + ROOM_MS
  const readStatus = () => database.request('deliveryStatus', { id, owner })
  for (;;) {
    let status = await readStatus()
    if (isUnsettled(status) && !status.isHeld) {
      await rewriteOnce(database, [owner], { ...rewrite, isQuiet: true }, {})
      status = await readStatus()
    }
    if (!isUnsettled(status) || timer.nowMs() >= untilMs) return status
    await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + POLL_MS, resolve))
  }
}
