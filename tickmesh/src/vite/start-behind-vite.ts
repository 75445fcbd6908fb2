/** Starts a game's server on a loopback port, with Vite as its proxy. */
import type { InnerOptions } from '@tickmesh/server/internal'
import type { GameModule } from '../project/game-module.ts'
import { checkDataPaths } from '../project/public-folder-guard.ts'
import { serveGame } from '../project/serve-game.ts'
import { framedBy, type PageOptions } from '../static-page/page-headers.ts'
import type { ServedGame } from './connection-proxy.ts'
import { debuggerOptions } from './env-and-settings.ts'

export interface RunningGame extends ServedGame {
  readonly page: PageOptions
  close(): Promise<void>
}

export async function startBehindVite(module: GameModule, given: InnerOptions): Promise<RunningGame> {
  // If the pages use TLS, they speak it with Vite.
  const { tls: _tls, trustedProxies = [], path = '/tickmesh', ...options } = module.options
  const inner: InnerOptions = {
    host: '127.0.0.1',
    path,
    trustedProxies: [...trustedProxies, 'loopback'],
    // Here Vite is the proxy. It sets X-Forwarded-For, and passes on any X-Real-IP that a client sends.
    trustRealIp: false,
    // The journals on disk belong to `tickmesh start`.
    keepMatches: false,
    isUnderDev: true,
  }
  checkDataPaths(options)
  const page = framedBy(module.page, options.frameAncestors)
  const server = await serveGame({ ...module, options: { ...debuggerOptions(), ...options } }, { ...inner, ...given })
  return { path, page, port: server.port, hasRoute: server.hasRoute, close: () => server.close() }
}
