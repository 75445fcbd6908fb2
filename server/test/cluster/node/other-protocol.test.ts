import { decodeControl, encodeControl, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { packEnvelope, unpackEnvelope } from '../../../src/cluster/net/peer-codec.ts'
import { NodesRig, type RigNode } from './nodes-rig.ts'

const NEXT = PROTOCOL_VERSION + 1
/** The rig passes messages on without the codec, which drops those of another protocol. */
const UNHEARD = { sendPeer: () => {} }

const membersOf = ({ node }: RigNode) => node.view?.members.map(({ name }) => name)
const refusalsOf = ({ notes }: RigNode) => notes.filter((note) => note.startsWith('other-protocol'))

it('a shard of another protocol never becomes a member, and both sides say once what to do', () => {
  const rig = new NodesRig(['a', 'b'])
  rig.run(3_000)
  const other = rig.add('other').begin({ protocol: NEXT })
  rig.run(10_000)
  expect(rig.nodes.map(membersOf)).toEqual([['a', 'b'], ['a', 'b'], undefined])
  const remedy = 'Stop all shards of the older release, and start them with the newer one'
  for (const shard of rig.nodes.slice(0, 2))
    expect(refusalsOf(shard)).toEqual([
      `other-protocol: other at ${other.address} speaks protocol ${NEXT} of Tickmesh, and this shard protocol ${PROTOCOL_VERSION}, so they cannot share a cluster. ${remedy}`,
    ])
  expect(refusalsOf(other)).toHaveLength(2)
  expect(other.node.status(rig.nowMs).views.waitsFor).toContain(remedy)
  expect(other.notes.findLast((note) => note.startsWith('waiting'))).toContain(remedy)
})

it('a shard starts no cluster while one of another protocol runs, and starts it once that has stopped', () => {
  const rig = new NodesRig()
  const running = rig.add('running').begin({}, UNHEARD)
  rig.run(2_000)
  const next = rig.add('next').begin({ protocol: NEXT, founding: { kind: 'alone' } }, UNHEARD)
  rig.run(60_000)
  expect(rig.nodes.map(membersOf)).toEqual([['running'], undefined])
  running.accept((nowMs) => running.node.leave(nowMs))
  rig.run(8_000)
  expect(membersOf(next)).toEqual(['next'])
})

it('a shard of another protocol that only waits keeps no cluster from starting', () => {
  const rig = new NodesRig()
  rig.add('waiting').begin({ founding: { kind: 'join' } }, UNHEARD)
  const next = rig.add('next').begin({ protocol: NEXT, founding: { kind: 'alone' } }, UNHEARD)
  rig.run(2_000)
  expect(membersOf(next)).toEqual(['next'])
})

it('a message of another protocol is dropped', () => {
  const [from, to] = ['00000000000000aa', '00000000000000bb']
  const packed = packEnvelope({ cluster: 'c', from, to, part: 'view', body: {} }) ?? new Uint8Array()
  const fields = [from, to, 'view', {}]
  expect(decodeControl(packed)).toEqual({ ok: true, value: [PROTOCOL_VERSION, ...fields] })
  expect(unpackEnvelope(packed, 'c')).toBeDefined()
  for (const other of [fields, [NEXT, ...fields]]) expect(unpackEnvelope(encodeControl(other), 'c')).toBeUndefined()
})
