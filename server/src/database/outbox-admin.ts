/** What an operator can do with the outbox. The console and `tickmesh effects` use it. */
import { NetError } from '@tickmesh/shared'
import { parseJson } from '@tickmesh/shared/internal'
import { PackedAnswer } from '../room/effects/packed-answer.ts'
import type { Requests } from '../store/database.ts'
import type { OutboxEntry } from '../store/outbox-api.ts'
import { type AccountContext, checked } from './account-context.ts'

/** An entry whose `data` is the value that the rules gave. */
export type ListedEffect = Omit<OutboxEntry, 'data'> & { readonly data: unknown }

export const EFFECTS_PER_PAGE = 100
const MAX_ID_LENGTH = 2_000
/** The handler of an effect that answers gets this, so that the rules can give a price back. */
const DROPPED = new PackedAnswer({ refusal: 'An operator has dropped this request.' })

/** All arguments may come from outside. The functions reject with BAD_ARGUMENT or BAD_STATE. */
export function outboxAdmin({ database, record }: Pick<AccountContext, 'database' | 'record'>, by: string) {
  async function get(id: unknown): Promise<ListedEffect> {
    const [entry] = await database.request('listEffects', { id: checkedId(id), skip: 0, limit: 1 })
    if (entry !== undefined) return listed(entry)
    const remedy = 'It may have been delivered or dropped meanwhile, or its room still runs.'
    throw new NetError('BAD_ARGUMENT', `the outbox has no effect ${JSON.stringify(id)}.`, remedy)
  }

  async function pending(id: unknown): Promise<ListedEffect> {
    const effect = await get(id)
    if (effect.state !== 'answered') return effect
    const problem = `the effect ${JSON.stringify(id)} is not pending any more.`
    throw new NetError('BAD_STATE', problem, 'Its answer waits for its player to join.')
  }

  return {
    get,
    pending,

    /** The oldest first. */
    async list({ game, account, skip = 0 }: Readonly<Record<string, unknown>>): Promise<ListedEffect[]> {
      if (typeof skip !== 'number' || !Number.isInteger(skip) || skip < 0 || skip >= 2 ** 31)
        throw new NetError('BAD_ARGUMENT', `skip is ${JSON.stringify(skip)}.`, 'Pass a whole number from 0 up.')
      const entries = await database.request('listEffects', {
        game: game === undefined ? undefined : checked(game, 'game'),
        account: account === undefined ? undefined : checked(account),
        skip,
        limit: EFFECTS_PER_PAGE,
      })
      return entries.map(listed)
    },

    /** Without an id, it retries all that wait or are parked for a crash. Returns the ids of those that are due now, which leaves out running calls. */
    async retry(id?: unknown): Promise<readonly string[]> {
      const effect = id === undefined ? undefined : await pending(id)
      const ids = await database.request('retryEffects', { ids: effect && [effect.id] })
      const detail = effect?.id ?? `all: ${ids.length}`
      if (ids.length > 0) await record.add({ by, action: 'effects.retry', account: effect?.account, detail })
      return ids
    },

    /** Returns the effect as it was. Its data is gone from the outbox then. */
    async drop(id: unknown): Promise<ListedEffect> {
      const effect = await pending(id)
      const dropped = await database.request('dropEffects', { ids: [effect.id], answer: DROPPED.json })
      if (dropped.length === 0)
        throw new NetError('BAD_STATE', `the effect ${JSON.stringify(id)} has just been delivered, or dropped.`)
      const done = { by, action: 'effects.drop', account: effect.account, detail: `${effect.name} ${effect.id}` }
      await record.add(done, { ...done, detail: `${done.detail} ${JSON.stringify(effect.data)}` })
      return effect
    },
  }
}

/** Sends an operator's requests to the database's outbox and to the file. Each of these requests returns a list. */
export function bothOutboxes(places: readonly Requests[]): Requests {
  return {
    async request(name, given) {
      const lists = await Promise.all(places.map((place) => place.request(name, given)))
      return lists.flat() as (typeof lists)[number]
    },
  }
}

function listed({ id, state, game, room, name, data, ageMs, ...rest }: OutboxEntry): ListedEffect {
  return { id, state, game, room, name, ageMs: Math.max(0, Math.round(ageMs)), ...rest, data: parseJson(data) ?? null }
}

function checkedId(id: unknown): string {
  if (typeof id === 'string' && id.length <= MAX_ID_LENGTH && /^[^\0\p{Cs}]+$/u.test(id)) return id
  const given = JSON.stringify(id)?.slice(0, 100)
  throw new NetError('BAD_ARGUMENT', `the id of the effect is ${given}.`, 'Pass an id from the list of effects.')
}
