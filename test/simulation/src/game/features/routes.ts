/**
 * In a run with saves, routes change rooms from outside, on any shard that has the room, with or without a lease. A route
 * may wait first. It then stamps a character and queues an effect in `room.call`, awaits `room.save()`, and delivers a
 * receipt. This must hold, unless a backup was restored:
 *
 * - A call that throws leaves no stamp.
 * - When `room.save()` resolves, the database has the stamp. In a process that lives, it resolves or rejects.
 * - A stamp's effect runs if and only if the stamp is saved.
 * - Each confirmed receipt reaches its character. No character has a stamp or a receipt twice.
 */
import type { Room } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { purseIn } from '../../../../restart/coin-census.ts'
import type { Purse } from '../../../../restart/coin-game.ts'
import { sleep } from '../../pass-time.ts'
import { accountsOn } from '../../play/accounts.ts'
import { MachineTimer } from '../../play/machine-timer.ts'
import type { PlayedMachine } from '../../play/played-machine.ts'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { characterOf } from './inventory.ts'

type List = 'stamps' | 'receipts'
type Stamped = Purse & Partial<Record<List, readonly number[]>>

const ROUTE_MS = 2_000
const MAX_WAIT_MS = 3_000
const SHARES = { waits: 0.4, throws: 0.15 } as const
const BUG = new Error('a simulated bug in a route')

const listOf = (character: Stamped, list: List) => character[list] ?? []
const append = (list: List, number: number) => (own: Stamped) => {
  own[list] = [...listOf(own, list), number]
}

export const routes: MakeFeature = (stage) => {
  const { database, time, machines } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const random = stage.fork()
  const counts = { routes: 0, callsUndone: 0, savesConfirmed: 0, savesRejected: 0 }
  /** The account of each stamp whose call has returned. */
  const stamped = new Map<number, string>()
  const announced = new Set<number>()
  const receipts = new Set<number>()
  /** For each save that is awaited: whether its process lives. */
  const waiting = new Map<number, () => boolean>()
  const saved = (account: string, list: List) => listOf(purseIn(database.rows, account), list)
  const wasSaved = (number: number) =>
    database.hasEverSaved(stamped.get(number) ?? '', (own) => listOf(own, 'stamps').includes(number))

  /** Returns the stamped account. */
  function stamp(room: Room<Sim>, machine: PlayedMachine, number: number): string | undefined {
    const players = [...room.players.values()]
    const player = players[number % players.length]
    if (player === undefined) return undefined
    characterOf(machine.process?.played.build).change(player, append('stamps', number))
    room.effect('announce', number)
    if (random.next() < SHARES.throws) throw BUG
    return String(player.identity)
  }

  async function route(room: Room<Sim>, machine: PlayedMachine, number: number): Promise<void> {
    const { process } = machine
    if (random.next() < SHARES.waits) await sleep(new MachineTimer(machine, time), MAX_WAIT_MS * random.next())
    // A promise's callback outlives a simulated crash.
    if (machine.process !== process) return
    const account = room.call(() => stamp(room, machine, number))
    if (account === undefined) return
    stamped.set(number, account)
    waiting.set(number, () => machine.process === process)
    await room.save().finally(() => waiting.delete(number))
    counts.savesConfirmed++
    if (!wasSaved(number)) stage.accuse('confirmed save lacks its call', `stamp ${number} of ${account} in ${room.id}`)
    const delivered = await accountsOn(stage, machine)?.deliver(account, 'receipt', number, { id: `receipt-${number}` })
    if (delivered !== undefined) receipts.add(number)
  }

  function sendNext(): void {
    if (stage.isResting) return
    time.at(time.now() + 2 * ROUTE_MS * random.next(), sendNext)
    const targets = machines.flatMap((machine) =>
      stage.rooms.flatMap((id) => (machine.process?.played.host.rooms.has(id) === true ? { machine, id } : [])),
    )
    const target = targets[Math.floor(targets.length * random.next())]
    const number = ++counts.routes
    target?.machine.accept(({ played }) => {
      const room = played.host.rooms.get(target.id) as Room<Sim> | undefined
      if (room === undefined) return
      route(room, target.machine, number).catch((error: unknown) => {
        const isExpected = error === BUG || (error instanceof NetError && error.code !== 'BAD_ARGUMENT')
        if (!isExpected) stage.accuse('route threw', error instanceof Error ? `${error.stack}` : String(error))
        counts[stamped.has(number) ? 'savesRejected' : 'callsUndone']++
      })
    })
  }
  time.at(ROUTE_MS, sendNext)

  function missing(): string[] {
    const lacksReceipt = (number: number) => !saved(stamped.get(number) ?? '', 'receipts').includes(number)
    const stamps = [...new Set(stamped.values())].flatMap((account) => saved(account, 'stamps'))
    return [
      ...[...receipts].filter(lacksReceipt).map((number) => `receipt ${number} has not arrived`),
      ...stamps.flatMap((number) => (announced.has(number) ? [] : `the effect of stamp ${number} has not run`)),
    ]
  }

  return {
    rules: ({ machine: { build } }) => ({
      effects: {
        announce({ id, data }) {
          if (!wasSaved(Number(data))) stage.accuse('effect of an unsaved tick', `${id}, of stamp ${data}`)
          announced.add(Number(data))
        },
      },
      answers: {
        receipt(_room, { id, player, data }) {
          if (player === undefined) return stage.accuse('delivery threw', `${id} has no player`)
          characterOf(build).change(player, append('receipts', Number(data)))
        },
      },
    }),
    whatIsWrong: () => [
      ...[...waiting].flatMap(([number, isAlive]) => (isAlive() ? `route ${number} still waits for its save` : [])),
      ...(database.counts.restores > 0 ? [] : missing()),
    ],
    finish() {
      for (const account of database.census.accounts) {
        for (const number of saved(account, 'stamps'))
          if (!stamped.has(number)) stage.accuse('throw left a trace', `${account} has stamp ${number}`)
        for (const list of ['stamps', 'receipts'] as const)
          if (new Set(saved(account, list)).size < saved(account, list).length)
            stage.accuse('route counted twice', `${account} has the ${list} ${saved(account, list)}`)
      }
    },
    counts: () => ({ ...counts, receipts: receipts.size }),
  }
}
