/** Run by a test: prints how many threads WebRTC has in this process, as servers start and get an offer. */
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import type { WebRtcOptions } from '../../src/transport/rtc-options.ts'
import { RtcTransport } from '../../src/transport/rtc-transport.ts'
import { UNANSWERED_OFFER } from './unanswered-offer.ts'

const nothing = (): void => {}
const load = (webrtc: WebRtcOptions) =>
  RtcTransport.load({
    webrtc: { bindAddress: '127.0.0.1', ...webrtc },
    maxMessageBytes: 65_536,
    maxBufferedBytes: 65_536,
    openTimeoutMs: 120_000,
    onDefect: nothing,
  })
const threads = () => readdirSync('/proc/self/task').filter((id) => /RTC|SCTP|juice/.test(nameOf(id))).length

function nameOf(thread: string): string {
  try {
    return readFileSync(`/proc/self/task/${thread}/comm`, 'utf8')
  } catch {
    // The thread has ended since the listing.
    return ''
  }
}

const withIceServers = await load({ iceServers: ['stun:127.0.0.1:9'] })
const transport = await load({})
const atStart = threads()
const { ok } = await transport.answer(UNANSWERED_OFFER, nothing, nothing)
// A thread names itself only once it runs.
for (let tries = 0; tries < 1_000 && threads() === 0; tries++) await wait(10)
const afterOffer = threads()
await Promise.all([transport.close(0), withIceServers.close(0)])
process.stdout.write(JSON.stringify({ atStart, ok, afterOffer }))
