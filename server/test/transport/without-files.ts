/** Run by a test, with few files allowed: prints what WebRTC does when this process can open no more sockets. */
import { closeSync, openSync } from 'node:fs'
import { openPeer } from '../../../client-sdk/src/connection/webrtc-node.ts'
import { RtcTransport } from '../../src/transport/rtc-transport.ts'
import { UNANSWERED_OFFER } from './unanswered-offer.ts'

const nothing = (): void => {}
const events = { onOpen: nothing, onBytes: nothing, onText: nothing, onInterrupted: nothing, onRestored: nothing }
const transport = await RtcTransport.load({
  webrtc: { bindAddress: '127.0.0.1' },
  maxMessageBytes: 65_536,
  maxBufferedBytes: 65_536,
  openTimeoutMs: 120_000,
  onDefect: nothing,
})
const answer = async () => (await transport.answer(UNANSWERED_OFFER, nothing, nothing)).ok
// A peer closes its sockets in the background, which would free files at the wrong moment.
const peers: { free(): void }[] = []
const open = () =>
  openPeer([], { ...events, onGone: nothing }).then(
    (peer) => {
      peers.push(peer)
      return true
    },
    () => false,
  )
const before = [await answer(), await open()]
const files: number[] = []
try {
  for (;;) files.push(openSync('/dev/null', 'r'))
} catch {
  // The limit is reached.
}
const during = [await answer(), await open()]
for (const file of files) closeSync(file)
const after = [await answer(), await open()]
for (const peer of peers) peer.free()
await transport.close(0)
process.stdout.write(JSON.stringify({ before, during, after }))
