/**
 * Reduces the offers (SDP, RFC 8866 and 8829) of WebRTC peers to a few checked values, and writes them anew. Nothing
 * else of the client's text reaches the native library, which may crash the process on unexpected input.
 */
import { isIP } from 'node:net'
import { MAX_CHANNEL_MESSAGE_BYTES } from '@tickmesh/shared/internal'

export interface Offer {
  readonly mid: string
  readonly ufrag: string
  readonly password: string
  /** SHA-256 of the peer's certificate, as hexadecimal bytes separated by colons. */
  readonly fingerprint: string
  readonly sctpPort: number
  readonly maxMessageBytes: number
  readonly candidates: readonly string[]
}

const MAX_CANDIDATES = 8
const MEDIA = /^m=(\S+) \d{1,5} (?:UDP|TCP)\/DTLS\/SCTP webrtc-datachannel$/
const FINGERPRINT = /^sha-256 ((?:[0-9a-f]{2}:){31}[0-9a-f]{2})$/i
const CANDIDATE = /^candidate:[\w+/]{1,32} 1 udp \d{1,10} (\S{2,45}) (\d{1,5}) typ (?:host|srflx|prflx|relay)(?: |$)/i

/** Returns undefined if the text is not an offer with exactly one data channel section. Never throws. */
export function readOffer(sdp: string): Offer | undefined {
  const lines = sdp.split(/\r?\n/)
  const media = lines.filter((line) => line.startsWith('m='))
  if (media.length !== 1 || MEDIA.exec(media[0] ?? '')?.[1] !== 'application') return undefined
  const attribute = (name: string): string => {
    const start = `a=${name}:`
    return lines.find((line) => line.startsWith(start))?.slice(start.length) ?? ''
  }
  const mid = matched(/^[\w-]{1,16}$/, attribute('mid'))
  const ufrag = matched(/^[A-Za-z0-9+/]{4,256}$/, attribute('ice-ufrag'))
  const password = matched(/^[A-Za-z0-9+/]{22,256}$/, attribute('ice-pwd'))
  const fingerprint = FINGERPRINT.exec(attribute('fingerprint'))?.[1]
  const setup = matched(/^(?:actpass|passive)$/, attribute('setup'))
  const sctpPort = Number(matched(/^\d{1,5}$/, attribute('sctp-port') || '5000'))
  // RFC 8841: a missing value means 65,536 bytes, and 0 means no limit. Firefox sends a gibibyte.
  const said = Number(matched(/^\d{1,20}$/, attribute('max-message-size') || '65536'))
  if (mid === undefined || ufrag === undefined || password === undefined || fingerprint === undefined) return undefined
  if (setup === undefined || !(sctpPort >= 1 && sctpPort <= 65_535) || Number.isNaN(said)) return undefined
  const candidates = lines.filter((line) => line.startsWith('a=')).map((line) => line.slice(2))
  return {
    mid,
    ufrag,
    password,
    fingerprint,
    sctpPort,
    maxMessageBytes: Math.min(said === 0 ? MAX_CHANNEL_MESSAGE_BYTES : said, MAX_CHANNEL_MESSAGE_BYTES),
    candidates: candidates.filter(isCandidate).slice(0, MAX_CANDIDATES),
  }
}

/**
 * Writes the client's offer anew, for the native library. `setup:passive` says that the client waits for the server to
 * begin the DTLS handshake. If the client began it, its first packet would arrive before the server is ready, and the
 * client would repeat it only after a second.
 *
 * Without candidates, the server sends packets only to addresses that have sent something first. So nobody can make it
 * send packets to a third party.
 */
export function writeOffer(offer: Offer, withCandidates: boolean): string {
  const lines = [
    'v=0',
    'o=- 1 1 IN IP4 0.0.0.0',
    's=-',
    't=0 0',
    `a=group:BUNDLE ${offer.mid}`,
    'm=application 9 UDP/DTLS/SCTP webrtc-datachannel',
    'c=IN IP4 0.0.0.0',
    `a=mid:${offer.mid}`,
    'a=sendrecv',
    `a=sctp-port:${offer.sctpPort}`,
    `a=max-message-size:${offer.maxMessageBytes}`,
    'a=setup:passive',
    `a=ice-ufrag:${offer.ufrag}`,
    `a=ice-pwd:${offer.password}`,
    `a=fingerprint:sha-256 ${offer.fingerprint.toUpperCase()}`,
    ...(withCandidates ? offer.candidates.map((candidate) => `a=${candidate}`) : []),
  ]
  return `${lines.join('\r\n')}\r\n`
}

function matched(pattern: RegExp, value: string): string | undefined {
  return pattern.test(value) ? value : undefined
}

function isCandidate(value: string): boolean {
  const found = CANDIDATE.exec(value)
  return found !== null && isIP(found[1] ?? '') !== 0 && Number(found[2]) <= 65_535
}
