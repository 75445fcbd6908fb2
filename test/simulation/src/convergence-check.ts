/**
 * Checks that a cluster has recovered after all faults ended: all shards know the same members and the same list of
 * rooms, the list has exactly the rooms that run, and few messages are still on the way. Returns a list of problems.
 */
import { compareEpochs } from '@tickmesh/server/cluster'
import type { SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import type { Machine } from './machine.ts'
import type { Process } from './process.ts'

const MAX = { tombstones: 300, waiting: 0, counters: 200, operations: 2_048, entries: 2_000 } as const
const MAX_CLOCK_DIFFERENCE_MS = 600

export interface HealedOptions {
  readonly machines: readonly Machine[]
  readonly network: SimulatedNetwork
  /**
   * True if the machines' clocks run several percent too fast or too slow. The shards may then disagree on the time.
   */
  readonly wildClocks: boolean
}

export function whatIsWrong({ machines, network, wildClocks }: HealedOptions): string[] {
  const wrong: string[] = []
  const up: Process[] = []
  for (const { process } of machines) if (process !== undefined) up.push(process)
  const first = up[0]
  if (first === undefined) return ['no shard runs']
  compareMemberships(up, wrong)
  if (wrong.length > 0) return wrong
  compareGossip(up, wrong)
  compareLobbies(up, wrong)
  if (network.waiting > 64) wrong.push(`${network.waiting} messages wait in streams`)
  if (!wildClocks) compareClocks(up, wrong)
  return wrong
}

function compareMemberships(up: readonly Process[], wrong: string[]): void {
  const shardIds = up.map(({ shardId }) => shardId).sort()
  for (const process of up) {
    const { view: membership } = process.node
    const who = `shard ${process.index}`
    if (membership === undefined) wrong.push(`${who} has no membership`)
    else if (membership.members.map((member) => member.life).join() !== shardIds.join()) {
      const names = membership.members.map((member) => `${member.name} (${member.life})`).join(', ')
      wrong.push(
        `${who} has membership ${membership.generation}.${membership.number} of ${names}, but the running shards are ${shardIds.join(', ')}`,
      )
    } else if (JSON.stringify(membership) !== JSON.stringify(up[0]?.node.view)) {
      wrong.push(
        `${who} has membership ${membership.generation}.${membership.number}, but shard ${up[0]?.index} has another`,
      )
    }
    if (!process.node.mayAct(process.machine.clock.localMs)) wrong.push(`${who} has no lease`)
  }
}

function compareGossip(up: readonly Process[], wrong: string[]): void {
  const expected = up.map(({ machine, shardId }) => `${machine.self.name} ${shardId}`).sort()
  for (const process of up) {
    const alive: string[] = []
    for (const member of process.node.status(process.machine.clock.localMs).gossip.members) {
      if (member.state === 'alive') alive.push(`${member.name} ${member.tags.life}`)
    }
    if (alive.sort().join() !== expected.join()) {
      wrong.push(
        `shard ${process.index}'s gossip lists ${alive.join(', ')}, but the running shards are ${expected.join(', ')}`,
      )
    }
  }
}

function compareLobbies(up: readonly Process[], wrong: string[]): void {
  const running = new Map<string, Process>()
  const dump = up[0]?.node.lobby.dump()
  for (const process of up) {
    const who = `shard ${process.index}`
    for (const [id, epoch] of process.epochs()) {
      const other = running.get(id)
      if (other !== undefined) wrong.push(`${id} runs on both shard ${other.index} and shard ${process.index}`)
      running.set(id, process)
      const owned = process.node.rooms.owned.get(id)
      if (owned === undefined || compareEpochs(owned, epoch) !== 0) wrong.push(`${who} runs ${id}, but does not own it`)
    }
    for (const id of process.node.rooms.owned.keys())
      if (!process.epochs().has(id)) wrong.push(`${who} owns ${id}, but does not run it`)
    const { rooms, lobby } = process.node.status(process.machine.clock.localMs)
    if (rooms.waiting > 0) wrong.push(`${who} has ${rooms.waiting} unanswered questions about rooms`)
    if (lobby.alarms > 0) wrong.push(`${who}'s lobby has ${lobby.alarms} alarms`)
    boundLobby(process, wrong)
    if (process.node.lobby.dump() !== dump)
      wrong.push(`the lobbies of shards ${process.index} and ${up[0]?.index} differ`)
  }
  for (const process of up) compareList(process, running, wrong)
}

function boundLobby({ index, node }: Process, wrong: string[]): void {
  const { tombstones, waiting, counters, operations, entries } = node.lobby.status()
  const counts = { tombstones, waiting, counters, operations, entries }
  for (const [what, count] of Object.entries(counts)) {
    const max = MAX[what as keyof typeof MAX]
    if (count > max) wrong.push(`shard ${index}'s lobby keeps ${count} ${what}, more than ${max}`)
  }
}

function compareList(process: Process, running: ReadonlyMap<string, Process>, wrong: string[]): void {
  const listed = new Set<string>()
  for (const room of process.node.lobby.rooms()) {
    // The lobby keeps lost rooms for a while, to tell players what happened.
    if (room.state === 'lost') continue
    listed.add(room.id)
    const owner = running.get(room.id)
    if (owner === undefined) wrong.push(`shard ${process.index} lists ${room.id}, but no shard runs it`)
    else if (owner.shardId !== room.owner)
      wrong.push(`shard ${process.index} lists ${room.id} with the wrong owner ${room.owner}`)
  }
  for (const id of running.keys()) if (!listed.has(id)) wrong.push(`shard ${process.index} does not list ${id}`)
}

function compareClocks(up: readonly Process[], wrong: string[]): void {
  let min = Number.POSITIVE_INFINITY
  let max = Number.NEGATIVE_INFINITY
  for (const { node, machine } of up) {
    const clusterMs = node.clusterMs(machine.clock.localMs)
    min = Math.min(min, clusterMs)
    max = Math.max(max, clusterMs)
  }
  if (max - min > MAX_CLOCK_DIFFERENCE_MS) wrong.push(`cluster times differ by ${(max - min).toFixed(1)} ms`)
}
