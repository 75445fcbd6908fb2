/** Reads what the script of `testSecret` returns: the clients who must not learn the secret. */
import type { ClientTrace, MatchTrace } from './match-trace.ts'

/** A player or a spectator of a test match. */
interface Client {
  readonly room: { readonly seat: number }
}

/** One client, an array of clients, or an object that names them. */
export type Observers = Client | readonly Client[] | Readonly<Record<string, Client | readonly Client[]>>

export interface Observer {
  readonly name: string
  readonly client: ClientTrace
}

export function observersOf(returned: unknown, trace: MatchTrace): Observer[] {
  const observers = entriesOf(returned, '').map(([key, value]) => {
    if (value instanceof Promise)
      throw new TypeError(
        '`play` returned a promise in place of a client. Write `await` before `match.join()` and `match.spectate()`.',
      )
    const person: unknown = Reflect.get(Object(value), 'person')
    const client = trace.clients.find((client) => client.person === person)
    if (client === undefined)
      throw new TypeError(
        `${key ? `"${key}" in ` : ''}what \`play\` returned is no player or spectator of its match. Return those who must not learn the secret, as in \`return { bob }\`.`,
      )
    const { seat } = client.person.now.room
    const place = seat === 0 ? 'a spectator' : `the player in seat ${seat}`
    return { name: key ? `${key} (${place})` : place, client }
  })
  if (observers.length > 0) return observers
  throw new TypeError('`play` returned no client. Return those who must not learn the secret, as in `return { bob }`.')
}

function entriesOf(value: unknown, key: string): [key: string, value: unknown][] {
  if (Array.isArray(value) || value instanceof Set) return [...value].flatMap((item) => entriesOf(item, key))
  if (key !== '') return [[key, value]]
  if (value === undefined || value === null) return []
  if (Object.getPrototypeOf(value) !== Object.prototype) return [[key, value]]
  return Object.entries(value).flatMap(([name, item]) => entriesOf(item, name))
}
