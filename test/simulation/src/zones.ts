/**
 * Physical machines with several shards each. A machine's shards share a zone, and start, die and are released together.
 * The trial checks that on three or more machines any one may die, and no match is lost.
 */

import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { hash32 } from '@tickmesh/shared/internal'
import type { SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import type { Invariants } from './invariants.ts'
import type { Machine } from './machine.ts'
import { comesTrue } from './pass-time.ts'
import type { GameplayDriver } from './play/gameplay-driver.ts'

/** The shards of one physical machine. */
export type Zone = readonly Machine[]

export interface ZoneGround {
  readonly time: VirtualScheduler
  readonly network: SimulatedNetwork
  readonly invariants: Invariants
  readonly zones: readonly Zone[]
  readonly play: GameplayDriver
}

const LOOK_MS = 50
/** Voters and standbys must have spread within this time after the last shard has joined. */
const SPREAD_MS = 15_000
/** Enough for the longest leases of the simulation, and a machine that vanishes without refusing connections. */
const FAILOVER_MS = 10_000
const DRAIN_MS = 8_000
const JOIN_MS = 15_000

/** Each machine has one of the first shards. Even seeds deal the others in turn, and odd seeds favour the first machine. */
export function zoneOf(shard: number, machines: number, seed: number): number {
  if (shard < machines || seed % 2 === 0) return shard % machines
  const drawn = hash32(seed, shard, 0x20e5, 0) % (2 * machines)
  return drawn < machines ? drawn : 0
}

/** A machine dies and returns, a release replaces one machine after the other, and a machine dies again. */
export async function runZoneTrial(ground: ZoneGround, seed: number): Promise<void> {
  const { zones, invariants, play } = ground
  const { matches } = play.stage
  const [running, setBacks] = [matches.all.filter(({ over }) => over === undefined), matches.setBacks]
  const expectNoLoss = (when: string): void => {
    const lost = running.find(({ over }) => over === 'lost')
    if (lost !== undefined || matches.setBacks > setBacks)
      invariants.accuse('match lost with a machine', `${lost?.room ?? 'a match was set back'} ${when}`)
  }
  await loseZone(ground, seed % 2 === 0)
  expectNoLoss('when a machine died')
  for (let turn = 0; turn < zones.length && invariants.violations.length === 0; turn++)
    await release(ground, zones[(seed + turn) % zones.length] ?? [])
  expectNoLoss('in a release')
  if (invariants.violations.length === 0) await loseZone(ground, seed % 2 === 1)
  expectNoLoss('when a machine died after a release')
}

/** Checks that each machine could die, and kills one that runs a match. `isSilent`: it refuses no connection. */
async function loseZone(ground: ZoneGround, isSilent: boolean): Promise<void> {
  const { time, network, invariants, zones, play } = ground
  if (!(await comesTrue(time, SPREAD_MS, () => weakness(zones) === undefined, LOOK_MS)))
    return invariants.accuse('a machine may not die', weakness(zones) ?? '')
  const dead = zones.find((zone) => zone.some(({ process }) => process?.played.running.size)) ?? zones[0] ?? []
  const others = zones.filter((zone) => zone !== dead).flat()
  // Light rooms have no standbys. With journals, such a room waits for its shard, which may return with it.
  const awaited = new Set(
    play.stage.matches.keepsMatches ? dead.flatMap(({ process }) => [...(process?.light.running.keys() ?? [])]) : [],
  )
  for (const shard of dead) {
    if (isSilent) for (const other of others) network.separate(shard.index, other.index)
    shard.crash('dies with its machine')
  }
  const hasOwners = () =>
    others.every(({ process }) =>
      [...(process?.node.lobby.rooms() ?? [])].every(({ id, state }) => state !== 'recovering' || awaited.has(id)),
    )
  if (!(await comesTrue(time, FAILOVER_MS, () => isCluster(others) && hasOwners(), LOOK_MS)))
    invariants.accuse('cluster stopped with a machine', `${FAILOVER_MS} ms after ${dead[0]?.self.zone} died`)
  network.heal()
  await start(ground, dead)
}

/** Says why the death of some machine would stop the cluster or lose a match. */
function weakness(zones: readonly Zone[]): string | undefined {
  for (const [at, zone] of zones.entries()) {
    const lives = zone.map(({ process }) => process?.shardId)
    for (const { process, clock } of zone) {
      const voters = process?.node.view?.voters ?? []
      const own = voters.filter((life) => lives.includes(life)).length
      if (2 * own >= voters.length) return `machine ${at} has ${own} of ${voters.length} voters`
      const exposed = process?.node.standby
        .status(clock.localMs)
        .rooms.find(({ holders }) => !holders.some(({ life, state }) => state === 'holding' && !lives.includes(life)))
      if (exposed !== undefined) return `${exposed.id} has no standby outside of machine ${at}`
    }
  }
  return undefined
}

/** Drains all shards of a machine at once, and starts them again when the last has left. */
async function release(ground: ZoneGround, zone: Zone): Promise<void> {
  const { time, invariants } = ground
  for (const shard of zone)
    shard.accept((process, nowMs) => {
      process.isLeaving = true
      process.played.drain()
      process.node.drain(nowMs)
    })
  const hasLeft = () => {
    // Light rooms cannot move.
    for (const shard of zone) shard.accept(({ light }) => light.endAll())
    return zone.every(({ process }) => process === undefined)
  }
  if (!(await comesTrue(time, DRAIN_MS, hasLeft, LOOK_MS))) {
    for (const shard of zone) shard.accept(({ node }, nowMs) => node.leave(nowMs))
    if (!(await comesTrue(time, DRAIN_MS, hasLeft, LOOK_MS)))
      invariants.accuse('release did not end', `${zone[0]?.self.zone} still runs`)
  }
  await start(ground, zone)
}

async function start({ time, invariants, zones }: ZoneGround, zone: Zone): Promise<void> {
  for (const shard of zone) shard.start()
  if (!(await comesTrue(time, JOIN_MS, () => isCluster(zones.flat()), LOOK_MS)))
    invariants.accuse('cluster did not recover', `${JOIN_MS} ms after ${zone[0]?.self.zone} started`)
}

function isCluster(shards: readonly Machine[]): boolean {
  return shards.every(
    ({ process, clock }) => process?.node.view?.members.length === shards.length && process.node.mayAct(clock.localMs),
  )
}
