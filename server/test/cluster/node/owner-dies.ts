/** The steps of a failover, for a rig of nodes: one shard runs a room, another has a copy of it, and the owner dies. */
import { NodesRig, type RigNode } from './nodes-rig.ts'

const ROOM = 'match'

/**
 * How the owner dies. `proven`: a supervisor tells all shards that the process has ended. `proven to one`: it tells
 * only one of them. `refused`: the owner refuses new connections. `frozen`: the owner does not react any more.
 */
export type Death = 'proven' | 'proven to one' | 'refused' | 'frozen'

export function runnersOf(rig: NodesRig): RigNode[] {
  return rig.nodes.filter(({ isUp, running }) => isUp && running.has(ROOM))
}

/** Starts a cluster with one room. Another shard has a copy of the room, unless `hasCopy` is false. */
export function runningRoom(count: number, seed: number, { hasCopy = true } = {}) {
  const rig = new NodesRig([], { seed })
  for (let index = 0; index < count; index++) {
    rig.add(`shard-${index}`).begin()
    rig.run(rig.random.next() * 100)
  }
  rig.until(() => rig.nodes.every(({ node }) => node.view?.members.length === count && node.mayAct(rig.nowMs)))
  rig.run(1_000)
  rig.at(0).call((node, nowMs) => node.rooms.create({ id: ROOM }, nowMs, () => {}))
  rig.until(() => runnersOf(rig).length > 0)
  const [owner] = runnersOf(rig)
  const epoch = owner?.running.get(ROOM)
  if (owner === undefined || epoch === undefined) throw new Error('no shard runs the room')
  if (hasCopy) rig.nodes.find((shard) => shard !== owner)?.copies.set(ROOM, { id: ROOM, epoch, tick: 100 })
  rig.run(3_000 + rig.random.next() * 500)
  return { rig, owner }
}

export function dies(rig: NodesRig, owner: RigNode, death: Death): void {
  if (death === 'frozen') owner.silence()
  else rig.stop(owner)
  const survivors = rig.nodes.filter(({ isUp }) => isUp)
  const told = death === 'proven' ? survivors : death === 'proven to one' ? survivors.slice(-1) : []
  for (const { node } of told) node.network.endProven(owner.node.life, rig.nowMs)
}
