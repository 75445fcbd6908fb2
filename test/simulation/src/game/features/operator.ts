/**
 * In a run with saves, an operator changes characters through any shard, a while after looking at them. It reorders a
 * player's coins, or gives a gift, and then sends the same request through another shard, too. This must hold:
 *
 * - All that `saves.ts` promises, above all that each coin is in exactly one row.
 * - No character has a gift twice, and each confirmed gift is there at the end, unless a backup was restored.
 * - `onCharacterEdit` counts once for an edit, and only with it.
 * - After the faults, an edit reaches an online player within a second, and the player plays on.
 */
import { NetError } from '@tickmesh/shared'
import type { CharacterChange } from '../../../../../server/src/features/deliveries/admin-character-edits.ts'
import { purseIn } from '../../../../restart/coin-census.ts'
import type { Purse } from '../../../../restart/coin-game.ts'
import { comesTrue } from '../../pass-time.ts'
import { accountsOn } from '../../play/accounts.ts'
import type { MakeFeature } from '../feature.ts'
import { characterOf } from './inventory.ts'

type Gifted = Purse & { readonly gifts?: readonly string[]; readonly noticed?: readonly string[] }

const EDIT_MS = 2_000
const THINK_MS = 1_500
const AGAIN_MS = 3_000
/** The manual promises a second. */
const ARRIVE_MS = 1_200
/** The database may lose a piece of the world, and the save is then repeated. */
const SAVE_MS = 2_000
const LAST_EDIT = 'last-edit'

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

  const anyShard = () => accountsOn(stage, machines[random.int(0, machines.length - 1)])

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
  let hasLastArrived = false
  later(EDIT_MS, () => look(database.census.accounts))

  return {
    rules: ({ machine: { build } }) => ({
      onCharacterEdit(_room, player, { id, differences }) {
        hasLastArrived ||= id === LAST_EDIT
        if (!differences.some(({ path }) => path[0] === 'gifts')) return
        characterOf(build).change(player, (own) => {
          Object.assign(own, { noticed: [...((own as Gifted).noticed ?? []), id] })
        })
      },
    }),
    async tryLast() {
      const [page] = stage.pages()
      const accounts = accountsOn(
        stage,
        machines.findLast(({ process }) => process !== undefined),
      )
      if (page === undefined || accounts === undefined) return
      const { account, room } = page
      const saved = () => purseIn(database.rows, account) as Gifted
      const gift = saved().gifts === undefined ? { path: 'gifts', to: [LAST_EDIT] } : { path: 'gifts', add: LAST_EDIT }
      accounts.change(account, [gift], { id: LAST_EDIT }).catch(refused)
      const epoch = stage.matches.of(room.id)?.epoch
      const arrives = () => comesTrue(time, ARRIVE_MS, () => hasLastArrived)
      // After a migration, the new owner has to learn of the edit.
      if (!((await arrives()) || (stage.matches.of(room.id)?.epoch !== epoch && (await arrives()))))
        stage.accuse('edit does not reach its player', `${account} in ${room.id}`)
      else if (!(await comesTrue(time, SAVE_MS, () => saved().noticed?.includes(LAST_EDIT) === true)))
        stage.accuse('edit is not saved', `${account} in ${room.id}`)
      if (!room.open) page.accuse('edit cost a seat', `${room.connection.reason?.code}`)
    },
    finish() {
      for (const account of database.census.accounts) {
        const { gifts = [], noticed = [] } = purseIn(database.rows, account) as Gifted
        if (new Set(noticed).size < noticed.length || noticed.some((id) => !gifts.includes(id)))
          stage.accuse('hook ran without its edit', `${account} has ${gifts}, and has noticed ${noticed}`)
      }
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
