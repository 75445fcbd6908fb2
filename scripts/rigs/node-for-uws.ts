/**
 * uWebSockets.js is not on npm, and the only copy there that runs on Debian 12 has native code up to Node 20. So its
 * tests and benches borrow that Node.
 */
import { nodeOf } from './other-node.ts'

/** Child processes and threads inherit the variables. */
export async function nodeForUws(): Promise<{ path: string; env: NodeJS.ProcessEnv }> {
  const NODE_OPTIONS = `--import ${new URL('prepare-node-20.mjs', import.meta.url)}`
  return { path: await nodeOf('20'), env: { ...process.env, BORROWED_NODE: 'yes', NODE_OPTIONS } }
}
