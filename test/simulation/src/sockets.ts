/** The simulated sockets of a shard's process, by which its cluster node reaches other shards. */
import type { ClusterNodeHost, PeerEnvelope, PeerLane } from '@tickmesh/server/cluster'
import { Packr } from 'msgpackr'
import type { ProcessHost } from './process-host.ts'
import type { SimEnvironment } from './sim-environment.ts'

/**
 * Real connections send messages as bytes. Here, only one message in 16 is converted to bytes and back, to test that
 * this works. The others are passed on as objects, which is faster.
 */
const PACK_EVERY = 16
const MAX_DATAGRAM_BYTES = 1_200

const packer = new Packr({ useRecords: false, moreTypes: false })

type Sockets = Pick<ClusterNodeHost, 'sendGossip' | 'exchangeGossip' | 'sendPeer'>

/** Opens the sockets of the process that starts on this machine now. They close when it ends. */
export function openSockets(machine: ProcessHost, around: SimEnvironment): Sockets {
  const { boot, index } = machine
  const { address: from } = machine.self
  const { byAddress, invariants, network, steps, time, trace } = around
  const isClosed = () => !machine.listens || machine.boot !== boot
  let sent = 0

  const packed = (envelope: PeerEnvelope, lane: PeerLane): PeerEnvelope => {
    const bytes = packer.pack(envelope)
    if (lane === 'datagram' && bytes.length > MAX_DATAGRAM_BYTES)
      invariants.accuse('datagram too long', `${envelope.part}: ${bytes.length} bytes`)
    return packer.unpack(bytes) as PeerEnvelope
  }

  const sendPeer: Sockets['sendPeer'] = (address, envelope, lane) => {
    const target = byAddress.get(address)
    if (target === undefined || isClosed()) return
    for (const faults of steps) faults.sending(envelope, index, target.index)
    // The call above may have crashed or frozen this process, to simulate a fault at this step.
    if (isClosed()) return
    if (machine.hung) return machine.accept(() => sendPeer(address, envelope, lane))
    const carried = ++sent % PACK_EVERY === 0 ? packed(envelope, lane) : envelope
    const deliver = () => {
      for (const faults of steps) faults.arriving(carried, index, target.index)
      target.accept(({ node }, nowMs) => {
        trace.add(time.now(), carried.part, target.index, index)
        node.network.message(carried, nowMs)
        for (const faults of steps) faults.heard(carried, index, target.index)
      }, lane)
    }
    if (lane === 'datagram') return network.datagram(index, target.index, deliver)
    network.stream(index, target.index, deliver, (refused) => {
      if (refused && machine.boot === boot) machine.accept(({ node }, nowMs) => node.network.refused(address, nowMs))
    })
  }

  return {
    sendPeer,
    sendGossip: (to, packet) => {
      const target = byAddress.get(to)
      if (target === undefined) return
      network.datagram(index, target.index, () =>
        target.accept(({ node }, nowMs) => {
          trace.add(time.now(), 'gossip', target.index, packet.length)
          node.network.packet(from, packet, nowMs)
        }, 'datagram'),
      )
    },
    exchangeGossip: (to, request, id) => {
      const target = byAddress.get(to)
      const serve = (reply: (bytes: Uint8Array | undefined) => void) =>
        target?.accept(({ node }, nowMs) => {
          trace.add(time.now(), 'gossip asked', target.index, request.length)
          const said = node.network.request(from, request, nowMs)
          if (said === 'more')
            invariants.accuse('gossip request cut short', `shard ${target.index} asked for more of a complete request`)
          reply(typeof said === 'string' ? undefined : said)
        })
      network.exchange(index, target?.index, serve, (bytes) => {
        if (machine.boot === boot) machine.accept(({ node }, nowMs) => node.network.answer(id, bytes, nowMs))
      })
    },
  }
}
