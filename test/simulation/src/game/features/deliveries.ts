/**
 * In a run with saves, a payment provider delivers parcels through any shard. It repeats each until a call has resolved, and
 * then once more. This must hold:
 *
 * - No character has a parcel twice.
 * - After the faults, each confirmed parcel is in its saved character, unless a backup was restored.
 */
import { NetError } from '@tickmesh/shared'
import type { SavingGame } from '../../../../../server/src/features/characters/saved-fields.ts'
import { deliver } from '../../../../../server/src/features/deliveries/deliver.ts'
import { Database } from '../../../../../server/src/store/database.ts'
import { purseIn } from '../../../../restart/coin-census.ts'
import type { Purse } from '../../../../restart/coin-game.ts'
import { MachineTimer } from '../../play/machine-timer.ts'
import type { MakeFeature } from '../feature.ts'
import { characterOf } from './inventory.ts'

type Recipient = Purse & { readonly parcels?: readonly string[] }

const PARCEL_MS = 1_500
const AGAIN_MS = 4_000

export const deliveries: MakeFeature = (stage) => {
  const { database, time, machines } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const random = stage.fork()
  const { accounts } = database.census
  /** The account of each parcel whose call has resolved. */
  const confirmed = new Map<string, string>()
  let sent = 0

  const later = (maxMs: number, run: () => void) =>
    time.at(time.now() + maxMs * random.next(), () => stage.isResting || run())
  const parcelsOf = (account: string) => (purseIn(database.rows, account) as Recipient).parcels ?? []

  /** A call dies with the process of its shard. */
  function send(account: string, id: string): void {
    if (!confirmed.has(id)) later(AGAIN_MS, () => send(account, id))
    const machine = machines[random.int(0, machines.length - 1)]
    if (machine?.process === undefined || database === undefined) return
    const rules = { character: characterOf(machine.build), answers: { parcel() {} } }
    const games = [{ game: machine.process.played.host.game, rules } as SavingGame]
    const requests = new Database(database.link(machine), new MachineTimer(machine, time), () => {})
    deliver({ database: requests, games }, { account, name: 'parcel', data: id, id }).then(
      () => confirmed.set(id, account),
      (error: unknown) => {
        if (!(error instanceof NetError) || error.code !== 'NOT_READY') stage.accuse('delivery threw', String(error))
      },
    )
  }

  function sendNext(): void {
    later(2 * PARCEL_MS, sendNext)
    send(accounts[random.int(0, accounts.length - 1)] ?? '', `parcel-${++sent}`)
  }
  later(PARCEL_MS, sendNext)

  return {
    rules({ machine }) {
      const character = characterOf(machine.build)
      return {
        answers: {
          parcel(_room, { id, player }) {
            if (player === undefined) return stage.accuse('delivery threw', `${id} has no player`)
            character.change(player, (own) => {
              Object.assign(own, { parcels: [...((own as Recipient).parcels ?? []), id] })
            })
          },
        },
      }
    },
    whatIsWrong: () =>
      [...(database.counts.restores > 0 ? [] : confirmed)].flatMap(([id, account]) =>
        parcelsOf(account).includes(id) ? [] : `${account} lacks ${id}`,
      ),
    finish() {
      for (const account of accounts)
        if (new Set(parcelsOf(account)).size < parcelsOf(account).length)
          stage.accuse('delivery counted twice', `${account} has ${parcelsOf(account)}`)
    },
  }
}
