/**
 * `node --conditions=source --import ./scripts/load-sources.mjs` runs this repository's TypeScript, as `--import tsx`
 * does, but a shard starts in half the time. That matters for tests and benches, which start hundreds.
 * It only removes types, so imports must name their files. Errors have the right line numbers only with
 * `NODE_OPTIONS=--enable-source-maps`.
 */
import { register } from 'node:module'

register('./source-hooks.mjs', import.meta.url)
