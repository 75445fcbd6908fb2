/**
 * `node --conditions=source --import ./scripts/load-sources.mjs` runs this repository's TypeScript. The four packages
 * come from one bundled build, which is cached under a hash of their sources. Stack traces name the sources.
 * With `load-sources.mjs?unbundled`, each file stays a module of its own, as in the published package.
 * The loader only removes types, so imports must name their files.
 */
import { register } from 'node:module'
import { MessageChannel } from 'node:worker_threads'
import { mapStackTraces } from './loader/stack-traces.mjs'

const { port1, port2 } = new MessageChannel()
const data = { isBundled: !new URL(import.meta.url).searchParams.has('unbundled'), sourceMaps: port2 }
register('./loader/hooks.mjs', import.meta.url, { data, transferList: [port2] })
mapStackTraces(port1)

// Child processes inherit these flags, but may start in another folder.
process.execArgv = process.execArgv.map((flag) => (/^\..*\/load-sources\.mjs$/.test(flag) ? import.meta.url : flag))
