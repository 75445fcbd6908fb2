/**
 * `node --conditions=source --import ./scripts/load-sources.mjs` runs this repository's TypeScript. The four packages
 * come from one bundled build, which is cached under a hash of their sources. Stack traces name the sources.
 * With `load-sources.mjs?unbundled`, each file stays a module of its own, as in the published package.
 * With `?unbundled&production`, the packages' `#imports` also lead to the code of a production client.
 * The loader only removes types, so imports must name their files.
 */
import nodeModule from 'node:module'
import { MessageChannel } from 'node:worker_threads'
import { mapStackTraces } from './loader/stack-traces.mjs'

const { port1, port2 } = new MessageChannel()
const query = new URL(import.meta.url).searchParams
const data = { isBundled: !query.has('unbundled'), isProduction: query.has('production'), sourceMaps: port2 }
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
// A loader thread takes about a quarter of a program's start. Hooks without one are tested from 24.24 on.
if (major > 24 || (major === 24 && minor >= 24)) {
  const { initialize, load, resolve } = await import('./loader/hooks.mjs')
  initialize(data)
  Reflect.get(nodeModule, 'registerHooks')({ load, resolve })
} else {
  const options = { data: { ...data, hasThread: true }, transferList: [port2] }
  nodeModule.register('./loader/hooks.mjs', import.meta.url, options)
}
mapStackTraces(port1)

// Child processes inherit these flags, but may start in another folder.
process.execArgv = process.execArgv.map((flag) => (/^\..*\/load-sources\.mjs$/.test(flag) ? import.meta.url : flag))
