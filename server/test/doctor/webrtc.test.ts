import { expect, test } from 'vitest'
import { checkWebRtc } from '../../src/doctor/webrtc.ts'

const seen = { ownAddresses: ['10.0.0.4'] }

test('warns if players are offered only private addresses', () => {
  expect(checkWebRtc({}, seen)).toMatchObject({ level: 'warning', code: 'WEBRTC_PRIVATE' })
  expect(checkWebRtc({ publicAddress: '192.168.0.4' }, seen).level).toBe('warning')
  expect(checkWebRtc({ publicAddress: '203.0.113.4' }, seen).level).toBe('ok')
  expect(checkWebRtc({ iceServers: ['stun:stun.example:3478'] }, seen).level).toBe('ok')
  expect(checkWebRtc({}, { ownAddresses: ['10.0.0.4', '203.0.113.4'] }).level).toBe('ok')
})

test('says if WebRTC cannot work at all', () => {
  expect(checkWebRtc({}, { ...seen, libraryFault: 'not installed' }).code).toBe('WEBRTC_LIBRARY')
  expect(checkWebRtc({}, { ...seen, portFault: 'bind EADDRINUSE' }).code).toBe('WEBRTC_PORTS')
})

test.each([
  ['turn:ada:secret@relay.example:3478', 0, 'share UDP port 40000'],
  [{ urls: ['stun:relay.example', 'turn:relay.example'] }, 0, 'share UDP port 40000'],
  [{ urls: ['turns:relay.example', 'turn:relay.example?transport=tcp'] }, 9, 'only over UDP'],
  [{ urls: ['turns:relay.example', 'turn:relay.example'] }, 9, 'Players can connect'],
  ['stun:relay.example:3478', 0, 'Players can connect'],
])('says whether the server can use %o with %i further ports', (server, more, text) => {
  const options = { iceServers: [server], portRange: { begin: 40_000, end: 40_000 + more } }
  expect(checkWebRtc(options, seen).message).toContain(text)
})

test('names the ports that the firewall must open', () => {
  const options = { publicAddress: '203.0.113.4', portRange: { begin: 40_000, end: 40_100 } }
  expect(checkWebRtc(options, seen).message).toContain('UDP ports 40000 to 40100')
})
