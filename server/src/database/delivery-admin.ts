/** The part of `server.accounts` that lists and drops deliveries. */
import { NetError } from '@tickmesh/shared'
import { checkOptions, parseJson } from '@tickmesh/shared/internal'
import { idempotencyKeyOf } from '../features/deliveries/delivery-ids.ts'
import { outcomeOf, unpackEdit } from '../features/deliveries/pending-edit.ts'
import type { Requests } from '../store/database.ts'
import type { DeliveryEntry } from '../store/delivery-api.ts'
import { splitKey } from '../store/row-key.ts'
import { type AccountContext, checked } from './account-context.ts'
import { awaitDelivery, isUnsettled } from './await-delivery.ts'

export interface ListedDelivery {
  /** The `id` that `deliver` or `change` got. */
  readonly id: string
  readonly account: string
  /** The `name` of `defineCharacter`. */
  readonly character: string
  /** The function in `rules.answers`. Null for an edit, whose `data` is its changes. */
  readonly handler: string | null
  readonly data: unknown
  /** `dropping`: the player's room has yet to confirm a drop. `refused`: an edit did not fit when its turn came. */
  readonly state: 'pending' | 'dropping' | 'refused'
  /** Why it was refused. */
  readonly problem?: string
  readonly ageMs: number
}

export interface DeliveryAdmin {
  /** Returns 100 of the deliveries and edits that are not applied, oldest first: those of one account, or of all. */
  deliveries(options?: {
    readonly account?: string | undefined
    readonly skip?: number | undefined
  }): Promise<readonly ListedDelivery[]>
  /**
   * Gives up what waits for the account under this id. Once this resolves, no room applies it. A dropped delivery's id still
   * counts as used. It rejects with `BAD_STATE` if a room was quicker. After `NOT_READY`, repeat the call.
   */
  dropDelivery(account: string, id: string): Promise<void>
}

const PAGE = 100
const ALL = 2 ** 31 - 1

type Parts = Pick<AccountContext, 'database' | 'timer' | 'resumeStored'> & {
  readonly record: Pick<AccountContext['record'], 'add'>
}

export function deliveryAdmin(parts: Parts, by: string): DeliveryAdmin {
  const { database } = parts
  return {
    async deliveries(options = {}) {
      checkOptions('accounts.deliveries', options)
      const { account, skip = 0 } = options
      if (!Number.isInteger(skip) || skip < 0 || skip > ALL)
        throw new NetError('BAD_ARGUMENT', `skip is ${JSON.stringify(skip)}.`, 'Pass a whole number from 0 up.')
      const filter = account === undefined ? {} : { account: checked(account) }
      return (await database.request('listDeliveries', { ...filter, skip, limit: PAGE })).map(listed)
    },
    async dropDelivery(account, id) {
      checked(id, 'id')
      const entries = (await entriesOf(database, account)).filter((entry) => idempotencyKeyOf(entry.id) === id)
      if (entries.length === 0)
        throw new NetError(
          'BAD_ARGUMENT',
          `no delivery ${JSON.stringify(id)} waits for "${account}".`,
          'It may have been applied or dropped meanwhile. List the deliveries again.',
        )
      await parts.resumeStored?.()
      for (const entry of entries) await drop(parts, by, entry)
    },
  }
}

/** All that are not applied, for an export. */
export async function deliveriesOf(database: Requests, account: string): Promise<ListedDelivery[]> {
  return (await entriesOf(database, account)).map(listed)
}

function entriesOf(database: Requests, account: string) {
  return database.request('listDeliveries', { account: checked(account), skip: 0, limit: ALL })
}

async function drop(parts: Parts, by: string, entry: DeliveryEntry): Promise<void> {
  const { id, account, handler, data } = listed(entry)
  await parts.database.request('dropDelivery', { id: entry.id })
  // Only the database gets the data, because the log outlasts an erasure.
  const request = { by, action: 'dropDelivery', account, detail: `${handler ?? 'edit'} ${id}` }
  await parts.record.add(request, { ...request, detail: `${request.detail} ${JSON.stringify(data)}` })
  const status = await awaitDelivery(parts, entry, {
    contentOf: async (_key, { version, data }) => ({ version, data, settled: [{ id: entry.id, state: 'dropped' }] }),
  })
  if (status.state === 'applied')
    throw new NetError(
      'BAD_STATE',
      `the delivery ${JSON.stringify(id)} was applied before the drop reached its room.`,
      '',
    )
  if (isUnsettled(status))
    throw new NetError(
      'NOT_READY',
      `the room of "${account}" has not confirmed the drop, and may have applied the delivery.`,
      'Repeat the drop to learn the outcome.',
    )
}

function listed({ id, owner, handler, data, state, outcome, ageMs }: DeliveryEntry): ListedDelivery {
  const { name: character, id: account } = splitKey(owner)
  const { refusal } = outcomeOf(outcome)
  return {
    id: idempotencyKeyOf(id),
    account,
    character,
    handler,
    data: parseJson(handler === null ? unpackEdit(data).changes : data),
    state,
    ...(refusal && { problem: refusal.text }),
    ageMs: Math.max(0, Math.round(ageMs)),
  }
}
