/** `--share`: gives a game on this machine a public link, by a tunnel that ends at the gateway. */
import { isIP } from 'node:net'
import type { ServeOptions } from '@tickmesh/server'
import { renderUnicodeCompact } from 'uqr'
import { ProjectError } from '../project/project-error.ts'
import { type BuiltPage, pageServerCache } from '../static-page/page-server-cache.ts'
import { openTunnel } from './tunnel.ts'
import { openGateway } from './tunnel-gateway.ts'

export const SHARE = '--share'

export interface SharedGame {
  /** The URL path of the page. */
  readonly base: string
  /** A URL of the game's server. Only its host and port count. */
  server(): Promise<string | undefined>
  page(): Promise<BuiltPage | undefined>
}

/** Opens the tunnel, or throws if no program is there. Call the result once the game runs and handles Ctrl-C. */
export async function startSharing(): Promise<(game: SharedGame) => void> {
  let game: SharedGame | undefined
  const serverOf = pageServerCache()
  let isStopping = false
  const gateway = await openGateway({
    async server() {
      const url = await game?.server()
      return url && `http://${new URL(url).host}`
    },
    async page() {
      const page = await game?.page()
      return page && serverOf(page)
    },
  })
  const { link } = await openTunnel(gateway, (problem) => isStopping || console.error(problem))
  return (running) => {
    game = running
    // Ctrl-C ends the tunnel's program, too.
    process.once('SIGINT', () => {
      isStopping = true
    })
    void link.then((origin) => {
      const url = origin + running.base.replace(/^\/$/, '')
      console.log(`\n  Link for friends: ${url}\n  All who have it can play, until you stop this command.\n`)
      if (process.stdout.isTTY) console.log(renderUnicodeCompact(url))
    })
  }
}

/**
 * Lets a server believe the addresses that the gateway names. `other` is a flag that sends players elsewhere, if such a
 * flag is set.
 */
export function behindTunnel(options: ServeOptions, other: string | undefined): ServeOptions {
  const { tls, host = '', trustedProxies = [] } = options
  const flag = tls === undefined ? other : '--tls-cert-file'
  if (flag !== undefined)
    throw new ProjectError(
      `${flag} does not work with ${SHARE}, whose tunnel has its own address and HTTPS. Leave it out.`,
    )
  // A connection to an address of this machine comes from that address.
  const own = isIP(host) === 0 ? [] : [host]
  // The gateway sets only X-Forwarded-For.
  return { ...options, trustedProxies: [...trustedProxies, 'loopback', ...own], trustRealIp: false }
}
