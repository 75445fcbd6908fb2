/** Calls without a room around them. */
import { defineGame } from '@tickmesh/shared'
import { Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { Transaction } from '../../src/room/match/transaction.ts'

const empty = defineGame({ id: 'empty', input: {}, entities: {} })
const { world } = new Simulation(empty, {
  side: 'server',
  development: false,
  snapshots: new SnapshotRing(2, empty.worldInts),
})

export function callsRig() {
  const transaction = new Transaction(world, () => false)
  const call = (run: () => unknown): void => {
    transaction.begin()
    try {
      run()
      transaction.commitCall()
    } catch (error) {
      transaction.rollBack()
      throw error
    }
  }
  return { transaction, call }
}
