/** The client of the hand-written servers. */
import type { ScannerHost } from '../harness/frame-scanner.ts'
import { RawSocket } from '../harness/raw-socket.ts'
import type { Connect } from './client.ts'
import { readState, writeInput } from './hand-written-format.ts'

export const connect: Connect = async ({ port, room }, user) => {
  const host: ScannerHost = {
    onMessage(bytes, from, to) {
      user.onBytes(to - from)
      readState(bytes.subarray(from, to), user)
    },
    onEnd: (why) => user.onEnd(why),
  }
  const socket = new RawSocket(port, `/${room}`, host, () => {})
  let sequence = 0
  return {
    serverHoldsInput: true,
    sendInput() {
      socket.send(writeInput(++sequence, user.input))
      user.onInputSent()
    },
    leave: () => socket.destroy(),
  }
}
