import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import type { WebRtcOptions } from '../../src/index.ts'

const HOST = '127.0.0.1'

/** Returns options that send players to a UDP port which drops everything, as a firewall does. */
export async function blockedUdp(): Promise<WebRtcOptions> {
  const sink = createSocket('udp4').bind(0, HOST)
  await once(sink, 'listening')
  onTestFinished(() => void sink.close())
  const port = await freePort()
  return {
    bindAddress: HOST,
    portRange: { begin: port, end: port },
    publicAddress: HOST,
    publicPort: sink.address().port,
  }
}
