/**
 * uWebSockets.js is not on npm, and the only copy there that runs on Debian 12 has native code up to Node 20. So its
 * tests and benches borrow that Node, and core-js gives it the newer built-in functions.
 */
import { createRequire } from 'node:module'
import { nodeOf } from './other-node.ts'

/** Child processes inherit the variables, and load-sources.mjs reads `BORROWED_NODE`. */
export async function nodeForUws(): Promise<{ path: string; env: NodeJS.ProcessEnv }> {
  const polyfills = JSON.stringify(createRequire(import.meta.url).resolve('core-js/stable'))
  return {
    path: await nodeOf('20'),
    env: { ...process.env, BORROWED_NODE: 'yes', NODE_OPTIONS: `--require ${polyfills}` },
  }
}
