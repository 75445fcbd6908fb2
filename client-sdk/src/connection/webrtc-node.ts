/**
 * WebRTC in Node, for bots and tests, by the optional package `node-datachannel`. In Node, importing `#webrtc` loads
 * this file. The library's threads end when nothing uses them, so that the process can exit.
 */
import { NativeChannels, nativeIceServers, SCTP_SETTINGS, useNative } from '@tickmesh/shared/internal'
import type { PeerConnection } from 'node-datachannel'
import type { OpenPeer, PeerEvents, PeerLike } from './webrtc-like.ts'

const OFFER_WAIT_MS = 100

/**
 * A bundler reaches this file when it builds a page for server rendering, and must not fail without the package. The
 * comment tells that to webpack and Turbopack, and the `catch` to esbuild.
 */
function loadLibrary(): Promise<typeof import('node-datachannel')> {
  return import(/* webpackIgnore: true */ 'node-datachannel').catch((error: unknown) => Promise.reject(error))
}

/** Rejects if `node-datachannel` is not installed or does not load, or if there is no free UDP port. */
export const openPeer: OpenPeer = async (iceServers, events) => {
  const { PeerConnection, cleanup, setSctpSettings } = await loadLibrary()
  setSctpSettings(SCTP_SETTINGS)
  const release = useNative(globalThis, cleanup)
  let peer: PeerConnection | undefined
  try {
    peer = new PeerConnection('tickmesh', { iceServers: nativeIceServers(iceServers) })
    // Creating the first channel also writes the offer, and throws if no UDP port is free. `setLocalDescription` would
    // abort the process in that case.
    return new NodePeer(peer, release, events)
  } catch (error) {
    peer?.close()
    release()
    throw error
  }
}

class NodePeer extends NativeChannels implements PeerLike {
  readonly #peer: PeerConnection

  constructor(peer: PeerConnection, release: () => void, events: PeerEvents) {
    // Release the library a moment later: it must not be released from inside one of its own callbacks.
    super(peer, { ...events, onFreed: () => setImmediate(release) })
    this.#peer = peer
  }

  async offer(): Promise<string> {
    const peer = this.#peer
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, OFFER_WAIT_MS)
      const look = (state: string): void => {
        if (state !== 'complete') return
        clearTimeout(timer)
        resolve()
      }
      peer.onGatheringStateChange(look)
      look(peer.gatheringState())
    })
    return peer.localDescription()?.sdp ?? ''
  }

  async accept(answer: string): Promise<void> {
    if (!this.isFreed) this.#peer.setRemoteDescription(answer, 'answer')
  }
}
