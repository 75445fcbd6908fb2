/** A path through relays on loopback. No TCP segment is really lost: the relay delays the stream by `Impairment`'s model. */
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { delayOf, type LinksPath, type LinksPlan, type Listen } from './links-plan.ts'
import { startSignalRelay } from './signal-relay.ts'

const LOCAL = '127.0.0.1'

export async function openRelayPath(plan: LinksPlan, listen: Listen): Promise<LinksPath> {
  const { port, pathname } = new URL(await listen(LOCAL))
  const way = (seed: number) => ({ ...delayOf(plan, seed), loss: plan.lossPct / 100, lossBurst: plan.lossBurst })
  const options = { toPort: Number(port), out: way(plan.seed), in: way(plan.seed + 1) }
  const tcp = await startTcpRelay({ ...options, listenPort: 0, toHost: LOCAL })
  const udp = await startSignalRelay(options)
  return {
    urls: { websocket: `ws://${LOCAL}:${tcp.port}${pathname}`, webrtc: `ws://${LOCAL}:${udp.port}${pathname}` },
    close: () => Promise.allSettled([tcp.close(), udp.close()]),
  }
}
