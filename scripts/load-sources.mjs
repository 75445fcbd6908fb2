/**
 * `node --conditions=source --import ./scripts/load-sources.mjs` runs this repository's TypeScript. The four packages
 * come from one bundled build, which is cached under a hash of their sources. Stack traces name the sources.
 * With `load-sources.mjs?unbundled`, each file stays a module of its own, as in the published package.
 * With `?unbundled&production`, the packages' `#imports` also lead to the code of a production client.
 * The loader only removes types, so imports must name their files.
 */
import nodeModule from 'node:module'
import { hooksFor } from './loader/hooks.mjs'
import { mapStackTraces } from './loader/stack-traces.mjs'

const query = new URL(import.meta.url).searchParams
const sourceMaps = new Map()
const options = { isBundled: !query.has('unbundled'), isProduction: query.has('production'), sourceMaps }
// The Node of rigs/node-for-uws.ts has no such hooks.
if (process.env.BORROWED_NODE === undefined) nodeModule.registerHooks(hooksFor(options))
else (await import('tsx/esm/api')).register()
mapStackTraces(sourceMaps)

// Child processes inherit these flags, but may start in another folder.
process.execArgv = process.execArgv.map((flag) => (/^\..*\/load-sources\.mjs$/.test(flag) ? import.meta.url : flag))
