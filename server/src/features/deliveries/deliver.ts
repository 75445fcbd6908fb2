/** Checks a delivery, and stores it for its character. `server.accounts` and `testMatch` use this. */
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import { deliveryNamesOf } from '../../room/api/check-rules.ts'
import { checkedDelivery } from '../../room/api/check-timer-and-effect-data.ts'
import { isStorableName } from '../../store/account.ts'
import type { Requests } from '../../store/database.ts'
import { MAX_PENDING_DELIVERIES, type NewDelivery } from '../../store/delivery-api.ts'
import { playerKey } from '../../store/row-key.ts'
import { nameOf } from '../characters/character-data.ts'
import type { SavingGame } from '../characters/saved-fields.ts'
import { idOfDelivery } from './delivery-ids.ts'

export interface DeliverOptions {
  /**
   * The idempotency key, such as the id of a payment: 1 to 200 characters. It names one delivery in the whole database,
   * and is remembered for 365 days.
   */
  readonly id: string
  /** The `name` of `defineCharacter`. Needed only if games with different characters have this handler. */
  readonly character?: string | undefined
}

export interface DeliverResult {
  /** True if an earlier call with this id has counted, so this call has changed nothing. */
  readonly isRepeated: boolean
}

export interface DeliverParts {
  readonly database: Requests
  readonly games: readonly SavingGame[]
  /** Lets a room of this server that has the character read the delivery at once. */
  onDelivery?: ((key: string) => void) | undefined
}

export async function deliver(
  parts: DeliverParts,
  given: { readonly account: unknown; readonly name: string; readonly data: unknown } & Partial<DeliverOptions>,
): Promise<DeliverResult> {
  const account = checkedText(given.account, 'account', 'Pass the id of an account, such as player.identity.id.')
  const id = checkedText(
    given.id,
    'id',
    'Pass { id }, with the id of the payment, so that a repeated call counts once.',
  )
  const { name } = given
  const owner = playerKey(characterOf(parts.games, name, given.character), account)
  const data = checkedDelivery(name, given.data)
  const outcome = await addDelivery(parts, {
    id: idOfDelivery(id),
    owner,
    account,
    handler: name,
    data: JSON.stringify(data),
    fingerprint: JSON.stringify([owner, name, data], withSortedKeys),
  })
  if (outcome !== 'conflict') return { isRepeated: outcome === 'repeated' }
  throw new NetError(
    'BAD_ARGUMENT',
    `the id ${JSON.stringify(id)} belongs to a delivery with another account, name or data, so nothing is delivered.`,
    'Give each delivery an id of its own, and repeat a call with the same data, without such things as the present time.',
  )
}

/** Throws BAD_STATE if the character has too many. */
export async function addDelivery({ database, onDelivery }: Omit<DeliverParts, 'games'>, delivery: NewDelivery) {
  const outcome = await database.request('addDelivery', delivery)
  if (outcome === 'full')
    throw new NetError(
      'BAD_STATE',
      `${MAX_PENDING_DELIVERIES} deliveries wait for "${delivery.account}" already, so this one is not stored.`,
      'Repeat it after the player has joined, or drop some: "npx tickmesh account deliveries ID" lists them.',
    )
  if (outcome === 'added') onDelivery?.(delivery.owner)
  return outcome
}

function characterOf(games: readonly SavingGame[], name: string, wanted: string | undefined): string {
  const all = games.flatMap(({ rules }) =>
    rules.character ? { character: nameOf(rules.character.definition), names: deliveryNamesOf(rules) } : [],
  )
  const own = all.filter(({ character }) => character === (wanted ?? character))
  if (own.length === 0 && wanted !== undefined)
    wrong(`no game has the character ${JSON.stringify(wanted)}.`, 'Pass the `name` of its defineCharacter.')
  if (own.length === 0)
    wrong(
      'a delivery waits with a character, but no game has one.',
      'Give the rules a `character`: see defineCharacter.',
    )
  const [first, ...others] = new Set(own.filter(({ names }) => names.includes(name)).map((one) => one.character))
  if (first === undefined)
    wrong(
      `no game with a character has a handler for the delivery ${JSON.stringify(name)}.`,
      `Add it to rules.answers, under a name that no effect has. The handlers for deliveries are: ${own.flatMap(({ names }) => names).join(', ') || 'none'}.`,
    )
  if (others.length > 0)
    wrong(
      `games with different characters handle the delivery "${name}".`,
      `Pass one of these as \`character\`: ${[first, ...others].join(', ')}.`,
    )
  return first
}

function checkedText(text: unknown, what: string, remedy: string): string {
  if (typeof text === 'string' && isStorableName(text)) return text
  const shown = typeof text === 'string' ? JSON.stringify(text.slice(0, 250)) : `of type ${typeof text}`
  return wrong(`the ${what} of a delivery is ${shown}, but must be a string of 1 to 200 characters.`, remedy)
}

function withSortedKeys(_key: string, value: unknown): unknown {
  return isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}
