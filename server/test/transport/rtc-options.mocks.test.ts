/** Tests the errors for WebRTC options that cannot work. No native code runs here. */
import { expect, it, vi } from 'vitest'
import type { WebRtcOptions } from '../../src/transport/rtc-options.ts'
import { RtcTransport } from '../../src/transport/rtc-transport.ts'

vi.mock('node-datachannel', () => {
  throw new Error('no binary for this machine')
})

vi.mock('node:dns/promises', () => ({ lookup: () => Promise.reject(new Error('ENOTFOUND')) }))

const load = (webrtc: WebRtcOptions) =>
  RtcTransport.load({
    webrtc,
    maxMessageBytes: 16_384,
    maxBufferedBytes: 1_048_576,
    openTimeoutMs: 5_000,
    onDefect: () => {},
  })

it('the error says how to install node-datachannel if it cannot be loaded', async () => {
  await expect(load({})).rejects.toMatchObject({ code: 'BAD_STATE' })
  await expect(load({})).rejects.toThrow('npm install node-datachannel')
})

it.each<[string, WebRtcOptions]>([
  ['publicAddress', { publicAddress: 'game.example' }],
  ['publicAddress', { publicAddress: ['203.0.113.7', 'game.example'] }],
  ['publicPort', { publicPort: 30_478 }],
  ['publicPort', { publicPort: 30_478, publicAddress: '203.0.113.7', portRange: { begin: 40_000, end: 40_001 } }],
  ['publicPort', { publicPort: 70_000, publicAddress: '203.0.113.7', portRange: { begin: 40_000, end: 40_000 } }],
  ['bindAddress', { bindAddress: 'eth0' }],
  ['bindAddress', { bindAddress: 'localhost:40000' }],
  ['portRange', { portRange: { begin: 5_000, end: 4_000 } }],
  ['portRange', { portRange: { begin: 0, end: 70_000 } }],
  ['iceServers', { iceServers: ['stun.game.example'] }],
  ['maxPeers', { maxPeers: Number.NaN }],
])('the error names the option webrtc.%s if its value cannot work', async (name, webrtc) => {
  await expect(load(webrtc)).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  await expect(load(webrtc)).rejects.toThrow(`webrtc.${name}`)
})
