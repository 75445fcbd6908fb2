/**
 * Tries what an authority promises, on a cluster that has recovered from the random faults. Here only one thing fails
 * at a time, so it is known what must happen.
 */
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Invariants } from '../invariants.ts'
import type { Machine } from '../machine.ts'
import { comesTrue, passUntil } from '../pass-time.ts'
import type { GameplayDriver } from '../play/gameplay-driver.ts'
import type { StoreFaults } from '../store-faults.ts'

export interface TrialGround {
  readonly time: VirtualScheduler
  readonly invariants: Invariants
  readonly machines: readonly Machine[]
  readonly play: GameplayDriver
  readonly storeFaults: StoreFaults
}

/** The last trial of a run: one of two shards died, or a single shard was replaced by a fresh machine. */
export type Trial = 'failover' | 'replacement'

const STORE_FAILS_MS = 5_000
const STORE_FAULT_GAP_MS = 1_000
/** Shards need this long to notice the store's last fault. Until then, they wrongly report that it could vote. */
const NOTICE_MS = 3_500
/** After an outage, shards wait 5 s before they use the authority's vote again. */
const STORE_BACK_MS = 12_000
/** Enough for the longest leases of the simulation, and a machine that vanishes without refusing connections. */
const FAILOVER_MS = 8_000
/** A fresh machine waits 15 s for the single shard before it. */
const REPLACEMENT_MS = 25_000

export async function runTrials(ground: TrialGround, seed: number): Promise<Trial | undefined> {
  await failStoreAlone(ground)
  const running = ground.machines.filter(({ process }) => process !== undefined)
  const victim = running.find(({ process }) => process?.played.running.size) ?? running[0]
  if (victim === undefined || running.length > 2) return undefined
  const canVote = ({ process, clock }: Machine) => {
    const status = process?.node.status(clock.localMs).views.authority
    return status !== undefined && status.problem === undefined
  }
  await passUntil(ground.time, ground.time.now() + NOTICE_MS)
  if (!(await comesTrue(ground.time, STORE_BACK_MS, () => running.every(canVote), 250))) {
    ground.invariants.accuse('authority not used again', `${STORE_BACK_MS} ms after its faults have ended`)
    return undefined
  }
  const survivor = running.find((machine) => machine !== victim)
  if (survivor === undefined) await replace(ground, victim)
  else await failOver(ground, victim, survivor, seed)
  return survivor === undefined ? 'replacement' : 'failover'
}

async function failStoreAlone(ground: TrialGround): Promise<void> {
  const { invariants, machines, storeFaults } = ground
  const running = machines.filter(({ process }) => process !== undefined)
  storeFaults.start(STORE_FAULT_GAP_MS, STORE_FAILS_MS)
  if (await comesTrue(ground.time, STORE_FAILS_MS, () => !running.every(hasLease)))
    invariants.accuse('failing authority paused rooms', 'a shard has no lease, though only the store fails')
  storeFaults.heal()
}

async function failOver(ground: TrialGround, victim: Machine, survivor: Machine, seed: number): Promise<void> {
  const { process } = survivor
  const copied = ground.play.rooms.filter((room) => process?.node.standby.held.get(room)?.isHolder === true)
  // A frozen process is silent, like a machine without power. After a crash, the machine refuses connections.
  if (seed % 3 === 0) victim.hang(FAILOVER_MS)
  else victim.crash('crashes for the trial')
  const runsAll = () =>
    process?.node.view?.members.length === 1 &&
    hasLease(survivor) &&
    copied.every((room) => process.played.running.has(room))
  if (!(await comesTrue(ground.time, FAILOVER_MS, runsAll)))
    ground.invariants.accuse('two shards did not fail over', `shard ${survivor.index} waited ${FAILOVER_MS} ms`)
  victim.crash('is stopped')
  victim.start()
}

async function replace(ground: TrialGround, machine: Machine): Promise<void> {
  machine.replace()
  machine.start()
  if (!(await comesTrue(ground.time, REPLACEMENT_MS, () => hasLease(machine))))
    ground.invariants.accuse('single shard not replaced', `the fresh machine has no lease after ${REPLACEMENT_MS} ms`)
}

function hasLease({ process, clock }: Machine): boolean {
  return process?.node.mayAct(clock.localMs) === true
}
