/** Tests what the log says if no UDP port can be opened for WebRTC. */
import { expect, it } from 'vitest'
import type { WebRtcOptions } from '../../src/transport/rtc-options.ts'
import { explainUdpError } from '../../src/transport/udp-diagnosis.ts'

const one = { begin: 443, end: 443 }

it.each<[string, string | undefined, WebRtcOptions, string]>([
  ['a port of another program', 'EADDRINUSE', { portRange: one }, 'UDP port 443 is taken'],
  ['a range that is used up', 'EADDRINUSE', { portRange: { begin: 4_000, end: 4_010 } }, 'from 4000 to 4010'],
  ['the address of another machine', 'EADDRNOTAVAIL', { bindAddress: '198.51.100.7' }, 'webrtc.publicAddress'],
  ['too many open files', 'EMFILE', {}, 'LimitNOFILE'],
  ['a port for root only', 'EACCES', { portRange: one }, 'Choose ports from 1024'],
  ['a port that is free again', undefined, { portRange: one }, 'free port again'],
  ['an error of another kind', 'EAFNOSUPPORT', {}, 'EAFNOSUPPORT'],
])('the log names %s, and what to do', (_name, code, options, expected) => {
  expect(explainUdpError(code, options)).toContain(expected)
})
