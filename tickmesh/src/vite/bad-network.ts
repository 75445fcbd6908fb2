/**
 * The bad network of `tickmesh dev --rtt`. It wraps the links of the game's server, so it slows WebSockets and WebRTC
 * alike, but neither the page's files nor Vite's reloads.
 */
import type { ServeOptions } from '@tickmesh/server/authors'
import { Impairment } from '@tickmesh/shared'
import { impairLink } from '@tickmesh/shared/internal'
import type { Plugin } from 'vite'
import { type Condition, directionOf } from '../bench/conditions.ts'
import { realTime } from '../local/real-time.ts'

/** The values mean the same as in `tickmesh bench`. */
export type DevNetwork = Omit<Condition, 'link'>

type NetworkOptions = Pick<ServeOptions, 'wrapLink'>

const NAME = 'tickmesh:bad-network'

/** A plugin of its own, because the project's configuration may have the plugin of Tickmesh already. */
export function badNetworkPlugin(network: DevNetwork, scheduler = realTime): Plugin<NetworkOptions> {
  const direction = directionOf(network, 'uniform')
  let seed = 1
  // Each direction of each player has a model of its own, so that one player's loss does not delay another.
  const model = () => new Impairment({ ...direction, seed: seed++ })
  return { name: NAME, api: { wrapLink: (link) => impairLink(link, scheduler, { out: model(), in: model() }) } }
}

/** Returns the options of `serve` that turn the bad network on, if one of these plugins asks for it. */
export function networkOptions(plugins: readonly Plugin<NetworkOptions>[]): NetworkOptions {
  return plugins.find(({ name }) => name === NAME)?.api ?? {}
}
