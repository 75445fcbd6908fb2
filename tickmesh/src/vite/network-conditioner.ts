/**
 * The bad network of `tickmesh dev --rtt` and `--network`. It wraps the links of the game's server, so it slows
 * WebSockets and WebRTC alike, but neither the page's files nor Vite's reloads.
 */
import type { ServeOptions } from '@tickmesh/server'
import { Impairment, impairLink, type Link } from '@tickmesh/shared/internal'
import type { Plugin } from 'vite'
import { realTime } from '../platform/real-time.ts'
import { loadTrace } from '../traces/load-trace.ts'
import { type Condition, directionOf } from '../traces/network-conditions.ts'

/** The values mean the same as in `tickmesh bench`. */
export type DevNetwork = Omit<Condition, 'link' | 'device'>

type NetworkOptions = Pick<ServeOptions, 'wrapLink'>

const NAME = 'tickmesh:bad-network'

/** A plugin of its own, because the project's configuration may have the plugin of Tickmesh already. */
export function badNetworkPlugin(network: DevNetwork, scheduler = realTime): Plugin<NetworkOptions> {
  const direction = directionOf(network, 'uniform')
  let seed = 1
  // Each direction of each player has a model of its own, so that one player's loss does not delay another.
  const model = () => new Impairment({ ...direction, seed: seed++ })
  const trace = network.profile === undefined ? undefined : loadTrace(network.profile)
  let startMs: number | undefined
  const wrapLink = (link: Link): Link => {
    // All connections share the trace's timeline, so that a reconnect does not escape a stall.
    startMs ??= scheduler.now()
    const { up, down } = trace?.(1, startMs) ?? {}
    return impairLink(link, scheduler, { out: model().follow(down), in: model().follow(up) })
  }
  return { name: NAME, api: { wrapLink } }
}

/** Returns the options of `serve` that turn the bad network on, if one of these plugins asks for it. */
export function networkOptions(plugins: readonly Plugin<NetworkOptions>[]): NetworkOptions {
  return plugins.find(({ name }) => name === NAME)?.api ?? {}
}
