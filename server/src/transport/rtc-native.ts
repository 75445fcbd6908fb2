/** Loads the optional package `node-datachannel`, and declares its types, so that programs compile without it. */
import { NetError } from '@tickmesh/shared'
import { type NativeChannelPeer, type NativeIceServer, SCTP_SETTINGS, useNative } from '@tickmesh/shared/internal'
import { addCommand } from '../platform/package-manager.ts'

export interface NativePeer extends NativeChannelPeer {
  /**
   * Also writes the answer and opens the UDP port, or throws. Never call `setLocalDescription` instead: without a free
   * port, it would abort the process.
   */
  setRemoteDescription(sdp: string, type: 'offer'): void
  localDescription(): { readonly sdp: string } | null
  gatheringState(): string
  onGatheringStateChange(run: (state: string) => void): void
}

export interface NativePeerConfig {
  iceServers: (string | NativeIceServer)[]
  maxMessageSize: number
  bindAddress?: string
  portRangeBegin?: number
  portRangeEnd?: number
  enableIceUdpMux?: boolean
}

export interface RtcNative {
  /** The first peer starts the library's threads. */
  createPeer(config: NativePeerConfig): NativePeer
  /** Throws if the library cannot parse one of these servers. Leaves no threads running. */
  checkIceServers(iceServers: readonly (string | NativeIceServer)[]): void
  /**
   * Call this when a server no longer needs the library. Its threads end after the last one. Further calls do nothing.
   */
  release(): void
}

/** Rejects with BAD_STATE if `node-datachannel` is missing or cannot be loaded. */
export async function loadRtcNative(): Promise<RtcNative> {
  const { PeerConnection, cleanup, setSctpSettings } = await import(/* webpackIgnore: true */ 'node-datachannel').catch(
    (error: unknown) => {
      throw new NetError(
        'BAD_STATE',
        `the option "webrtc" needs node-datachannel, which cannot be loaded (${error instanceof Error ? error.message : error}).`,
        `Run "${addCommand('node-datachannel')}", or leave the option out; players then connect by WebSocket.`,
      )
    },
  )
  setSctpSettings(SCTP_SETTINGS)
  let release = useNative(globalThis, cleanup)
  return {
    createPeer: (config) => new PeerConnection('tickmesh', config),
    checkIceServers(iceServers) {
      if (iceServers.length === 0) return
      new PeerConnection('tickmesh', { iceServers: [...iceServers] }).close()
      release()
      release = useNative(globalThis, cleanup)
    },
    release: () => release(),
  }
}
