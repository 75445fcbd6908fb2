/**
 * Tests what a node does on its own, in a cluster of one shard. Runs in virtual time. `npm run simulate` tests many
 * shards together.
 */
import { describe, expect, it } from 'vitest'
import { parseMessage } from '../../../src/cluster/node/network.ts'
import { ShardAddresses } from '../../../src/cluster/node/shard-addresses.ts'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { NodesRig } from './nodes-rig.ts'

const LIFE = '00000000000000aa'
const OTHER = '00000000000000bb'

/** One shard after three seconds. `happened` lists what it has told its host. */
function lone() {
  const rig = new NodesRig()
  const shard = rig.add('a')
  const happened: string[] = []
  shard.begin(
    { cluster: 'c', life: LIFE, seeds: [] },
    {
      lost: (id) => happened.push(`lost ${id}`),
      close: (id, why) => {
        shard.running.delete(id)
        happened.push(`closed ${id}, ${why}`)
      },
      leaseChanged: (hasLease) => happened.push(hasLease ? 'lease' : 'no lease'),
      viewInstalled: (membership) => happened.push(`view ${membership.number}`),
      lifeEnded: (reason) => happened.push(`over: ${reason}`),
    },
  )
  rig.run(3_000)
  const create = (id: string): LocateAnswer | undefined => {
    const answers: LocateAnswer[] = []
    shard.call((node, nowMs) => node.rooms.create({ id }, nowMs, (answer) => answers.push(answer)))
    rig.run(500)
    return answers[0]
  }
  return { rig, shard, happened, create }
}

describe('a cluster node', () => {
  it('starts a cluster alone, keeps its lease, and runs and lists the rooms that are asked for', () => {
    const { shard, happened, create } = lone()
    expect(happened.slice(0, 2).sort()).toEqual(['lease', 'view 1'])
    expect(create('hall')?.kind).toBe('here')
    expect([...shard.running.keys()]).toEqual(['hall'])
    expect([...shard.node.lobby.rooms()].map(({ id, owner }) => [id, owner])).toEqual([['hall', LIFE]])
    expect(shard.node.status(shard.nowMs)).toMatchObject({
      rooms: { owned: 1 },
      singleton: LIFE,
      clock: { stratum: 1 },
    })
  })

  it('after a stall, reports that its lease is lost before it does anything else', () => {
    const { rig, shard, happened } = lone()
    happened.length = 0
    shard.stall()
    rig.run(4_000)
    expect(shard.node.mayAct(shard.nowMs)).toBe(false)
    // The node has not noticed yet that its lease has ended. It must report this before it handles the next packet.
    shard.node.network.packet('10.0.0.9:7946', new Uint8Array([99]), shard.nowMs)
    expect(happened).toEqual(['no lease'])
    shard.resume()
    rig.run(500)
    expect(happened).toEqual(['no lease', 'lease'])
    expect(shard.node.mayAct(shard.nowMs)).toBe(true)
  })

  it('refuses messages that are malformed, from another cluster or from itself, or for another shard', () => {
    const { shard } = lone()
    const ask = { cluster: 'c', from: OTHER, to: LIFE, part: 'clock', body: { kind: 'ask', id: 1 } } as const
    const refused = () => shard.node.status(shard.nowMs).gossip.refused.peer ?? 0
    for (const wrong of [
      { cluster: 'd' },
      { to: OTHER },
      { from: LIFE },
      { body: { kind: 'ask' } },
      { part: 'rooms' as const },
    ]) {
      const before = refused()
      shard.node.network.message({ ...ask, ...wrong }, shard.nowMs)
      expect(refused(), JSON.stringify(wrong)).toBe(before + 1)
    }
    const before = refused()
    shard.node.network.message(ask, shard.nowMs)
    expect(refused()).toBe(before)
  })

  it('closes its rooms when it leaves, and then does nothing more', () => {
    const { rig, shard, happened, create } = lone()
    create('hall')
    happened.length = 0
    shard.node.leave(shard.nowMs)
    expect(shard.node.mayAct(shard.nowMs)).toBe(false)
    rig.run(8_000)
    expect(happened[0]).toBe('no lease')
    expect(happened.at(-1)).toBe('over: left')
    expect(shard.running.size).toBe(0)
    expect(shard.node.nextMs).toBe(Number.POSITIVE_INFINITY)
  })
})

describe('the address of a shard', () => {
  it('comes from the membership, or from gossip if the shard is no member yet', () => {
    const directory = new ShardAddresses('c')
    const tags = (shardId: string, cluster = 'c') => ({ role: 'tickmesh', cluster, life: shardId })
    const member = { incarnation: 1, state: 'alive' as const }
    const known = directory.gossipChanged([
      { ...member, name: 'a', address: '10.0.0.1:1', tags: tags(LIFE) },
      { ...member, name: 'b', address: '10.0.0.2:1', tags: tags(OTHER) },
      { ...member, name: 'x', address: '10.0.0.3:1', tags: tags('00000000000000cc', 'd') },
      { ...member, name: 'serf', address: '10.0.0.4:1', tags: {} },
    ])
    expect(known.map(({ name }) => name)).toEqual(['a', 'b'])
    const inView = {
      life: LIFE,
      name: 'a',
      address: '10.0.0.7:1',
      url: '',
      zone: '',
      weight: 1,
      draining: false,
      since: 1,
    }
    directory.viewInstalled({ cluster: 'c', generation: 1, number: 1, members: [inView], voters: [LIFE] })
    expect(directory.addressOf(LIFE)).toBe('10.0.0.7:1')
    expect(directory.addressOf(OTHER)).toBe('10.0.0.2:1')
    expect(directory.addressOf('00000000000000cc')).toBeUndefined()
    expect(directory.membersAt('10.0.0.7:1')).toEqual([LIFE])
  })
})

describe('a message from another shard', () => {
  it('reaches only the protocol that it is for, and only if the parser of that protocol accepts it', () => {
    expect(parseMessage('clock', { kind: 'ask', id: 4 })).toEqual({ kind: 'ask', id: 4 })
    for (const body of [undefined, null, 5, 'ask', [], {}, { kind: 'ask' }]) {
      for (const part of ['view', 'rooms', 'lobby', 'clock', 'calls'] as const)
        expect(parseMessage(part, body)).toBeUndefined()
    }
  })
})
