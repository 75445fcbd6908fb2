/**
 * In a run with saves, an operator changes characters through any shard, a while after looking at them. It reorders a
 * player's coins, or gives a gift, and then sends the same request through another shard, too. This must hold:
 *
 * - All that `saves.ts` promises, above all that each coin is in exactly one row.
 * - No character has a gift twice, and each confirmed gift is there at the end, unless a backup was restored.
 */
import { NetError } from '@tickmesh/shared'
import { characterEdits } from '../../../../../server/src/database/character-edits.ts'
import type { SavingGame } from '../../../../../server/src/features/characters/saved-fields.ts'
import type { CharacterChange } from '../../../../../server/src/features/deliveries/admin-character-edits.ts'
import { Database } from '../../../../../server/src/store/database.ts'
import { purseIn } from '../../../../restart/coin-census.ts'
import type { Purse } from '../../../../restart/coin-game.ts'
import { MachineTimer } from '../../play/machine-timer.ts'
import type { MakeFeature } from '../feature.ts'
import { characterOf, SAVED_FIELDS } from './inventory.ts'

type Gifted = Purse & { readonly gifts?: readonly string[] }

const EDIT_MS = 2_000
const THINK_MS = 1_500
const AGAIN_MS = 3_000

export const operator: MakeFeature = (stage) => {
  const { database, time, machines } = stage
  if (database === undefined || !stage.has('saves')) return {}
  const random = stage.fork()
  const counts = { editsSaved: 0, editsRepeated: 0, editsRefused: 0 }
  const confirmed: { readonly account: string; readonly id: string }[] = []
  let requests = 0

  const later = (maxMs: number, run: () => void) =>
    time.at(time.now() + maxMs * random.next(), () => stage.isResting || run())
  const refused = (error: unknown): void => {
    if (error instanceof NetError) counts.editsRefused++
    else stage.accuse('edit threw', String(error))
  }

  /** A request dies with the process of its shard. */
  function anyShard() {
    const machine = machines[random.int(0, machines.length - 1)]
    if (machine?.process === undefined || database === undefined) return undefined
    const { host } = machine.process.played
    const rules = { character: characterOf(machine.build), savedFields: SAVED_FIELDS }
    const timer = new MachineTimer(machine, time)
    const games = () => [{ game: host.game, rules } as SavingGame]
    const requests = new Database(database.link(machine), timer, () => {})
    return characterEdits({ database: requests, timer, games, record: { add: async () => {} } }, 'operator')
  }

  function send(account: string, change: CharacterChange, id: string): void {
    anyShard()
      ?.change(account, [change], { id })
      .then(({ isRepeated }) => {
        counts[isRepeated ? 'editsRepeated' : 'editsSaved']++
        if (change.path === 'gifts') confirmed.push({ account, id })
      }, refused)
  }

  function edit(account: string, { coins, gifts }: Gifted): void {
    const id = `edit-${++requests}`
    const gift = gifts === undefined ? { path: 'gifts', to: [id] } : { path: 'gifts', add: id }
    const change = random.next() < 0.5 ? gift : { path: 'coins', from: coins, to: coins.toReversed() }
    send(account, change, id)
    later(AGAIN_MS, () => send(account, change, id))
  }

  function look(accounts: readonly string[]): void {
    later(2 * EDIT_MS, () => look(accounts))
    const account = accounts[random.int(0, accounts.length - 1)] ?? ''
    anyShard()
      ?.history(account)
      .then(({ data }) => later(THINK_MS, () => edit(account, data as Gifted)), refused)
  }
  later(EDIT_MS, () => look(database.census.accounts))

  return {
    finish() {
      if (database.counts.restores > 0) return
      const giftsOf = (account: string) => (purseIn(database.rows, account) as Gifted).gifts ?? []
      for (const account of database.census.accounts)
        if (new Set(giftsOf(account)).size < giftsOf(account).length)
          stage.accuse('edit counted twice', `${account} has ${giftsOf(account)}`)
      for (const { account, id } of confirmed)
        if (!giftsOf(account).includes(id)) stage.accuse('confirmed edit lost', `${id} of ${account}`)
    },
    counts: () => counts,
  }
}
