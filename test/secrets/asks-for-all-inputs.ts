import { INPUT, type Link, packControl } from '@tickmesh/shared/internal'

const ALL_INPUTS = packControl({ t: 'held', inputs: 2 ** 32 - 1 })
/** An honest client asks for the inputs that its steps read, which would replace an earlier request. */
const EVERY_PACKETS = 30

/** Wraps the server's end of a connection, so that its client seems modified to ask for every input of other players. */
export function asksForAllInputs(link: Link): Link {
  let packets = 0
  return {
    ordered: link.ordered,
    get bufferedBytes() {
      return link.bufferedBytes
    },
    attach: (receiver) =>
      link.attach({
        onMessage(lane, bytes) {
          const asks = bytes[0] === INPUT && packets++ % EVERY_PACKETS === 0
          receiver.onMessage(lane, bytes)
          if (asks) receiver.onMessage('reliable', ALL_INPUTS)
        },
        onClose: (reason, isCut) => receiver.onClose(reason, isCut),
        onPong: () => receiver.onPong?.(),
      }),
    send: (lane, bytes) => link.send(lane, bytes),
    ping: () => link.ping?.(),
    close: (reason) => link.close(reason),
  }
}
