/** A WebRTC connection that loses 2 % of its datagrams in each direction. Like the real client, it then sends inputs twice. */
import { INPUT } from '@tickmesh/shared/internal'
import type { ScannerHost } from '../harness/frame-scanner.ts'
import { RtcSocket } from '../harness/rtc-socket.ts'
import { isSnapshot } from '../players/snapshot-head.ts'

const LOSES_EVERY = 50
/** Half a tick, at 60 ticks a second. */
const REPEAT_MS = 8

export class LossySocket extends RtcSocket {
  #inputs = 0

  constructor(port: number, path: string, host: ScannerHost, onOpen: () => void) {
    let snapshots = 0
    const onMessage: ScannerHost['onMessage'] = (bytes, from, to) => {
      if (!isSnapshot(bytes[from]) || ++snapshots % LOSES_EVERY !== 0) host.onMessage(bytes, from, to)
    }
    super(port, path, { onMessage, onEnd: (why) => host.onEnd(why) }, onOpen)
  }

  override send(bytes: Uint8Array, length = bytes.length): void {
    if (bytes[0] !== INPUT) return super.send(bytes, length)
    // Losses come in bursts, so both copies are lost.
    if (++this.#inputs % LOSES_EVERY === 0) return
    const copy = bytes.slice(0, length)
    super.send(copy)
    setTimeout(() => super.send(copy), REPEAT_MS)
  }
}
