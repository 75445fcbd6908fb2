/** Lets shards, network and authority fail at random. At each event, the rig checks that no two leases conflict. */
import { expect, it } from 'vitest'
import { searchSeeds } from '../../../../scripts/rigs/rounds.ts'
import { type Machine, Rig } from '../membership/rig.ts'
import { RigStore } from './rig-store.ts'

const JOIN = { kind: 'join' } as const
/** A backup from just before a failover is a known limit (docs/operations/authority.md), so backups are older than this. */
const BACKUP_AGE_MS = 4_000

function play(seed: number): void {
  const rig = new Rig({ seed })
  const store = new RigStore(rig)
  rig.authority = (machine) => store.linkOf(machine)
  const size = [2, 2, 2, 3, 4][seed % 5] ?? 2
  const machines = Array.from({ length: size }, (_, n) =>
    rig.add(`m${n}`, JOIN, { rate: 0.97 + rig.random.next() * 0.06 }),
  )
  const isWhole = () => machines.every((one) => one.membership.view?.members.length === size && rig.holds(one))
  const revive = () => {
    for (const [at, one] of machines.entries())
      if (!one.alive || one.removed !== undefined) machines[at] = rig.restart(one)
  }
  const any = () => machines[Math.floor(rig.random.next() * size)] as Machine
  rig.until(isWhole, 30_000)
  const restore = store.backUp()
  rig.run(BACKUP_AGE_MS)
  const faults = [
    () => rig.crash(any()),
    () => any().stall(rig.random.next() * 6_000),
    () => rig.split([[any()]]),
    () => rig.split([[any(), any()]]),
    () => {
      const mute = any()
      rig.loss = (from) => (from === mute ? 1 : undefined)
    },
    () => store.cutOff.add(any().name),
    () => (store.isAway = !store.isAway),
    () => (store.lostAnswerShare = rig.random.next() * 0.4),
    () => (store.staleShare = rig.random.next() * 0.5),
    () => (store.maxMs = rig.random.next() * 400),
    () => (rig.refuses = !rig.refuses),
    () => (rig.weather.loss = rig.random.next() * 0.5),
    restore,
    revive,
    revive,
    () => rig.heal(),
    () => store.cutOff.clear(),
  ]
  for (let step = 0; step < 25; step++) {
    faults[Math.floor(rig.random.next() * faults.length)]?.()
    rig.run(rig.random.next() * 4_000)
  }
  rig.heal()
  store.cutOff.clear()
  Object.assign(store, { isAway: false, lostAnswerShare: 0, staleShare: 0, maxMs: 10 })
  rig.weather.loss = 0
  rig.until(() => {
    revive()
    return isWhole()
  }, 60_000)
}

it('no two leases conflict under random faults, and the cluster is whole again afterwards', () => {
  const failures: string[] = []
  for (const seed of searchSeeds(10, 50, 1_000)) {
    try {
      play(seed)
    } catch (error) {
      failures.push(`seed ${seed}: ${String(error)}`)
    }
  }
  expect(failures.slice(0, 8), `${failures.length} seeds failed`).toEqual([])
})
