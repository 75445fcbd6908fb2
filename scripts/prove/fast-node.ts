/**
 * On an older Node, the long tests borrow Node 24, which the images of `tickmesh deploy` have. It starts a server and
 * simulates a match in about two thirds of the CPU time that Node 20 takes.
 */
import { delimiter, dirname } from 'node:path'
import { nodeOf } from '../rigs/other-node.ts'
import type { Sources } from '../rigs/test-files.ts'

const VERSION = 24

/** Our build of uWebSockets.js has native code only up to Node 20. */
const TESTS_UWS = /uWebSockets|native-uws|listener-rig/
/**
 * The limits on allocations and on an idle shard's memory are for Node 20, and only there does SQLite run as WebAssembly.
 * On Node 24, `closing-rooms` has once found a room that was not collected, for an unknown reason.
 */
const ON_OWN_NODE = /\/(closing-rooms|databases|garbage|image|loading-uws|sqlite-file)\./

export const needsOwnNode = (path: string, sources: Sources): boolean =>
  ON_OWN_NODE.test(path) || TESTS_UWS.test(sources.get(path) ?? '')

/** Returns the path of Node 24, or of this Node if it is new enough or npm has no other. */
export async function fastNode(): Promise<string> {
  if (Number.parseInt(process.versions.node, 10) >= VERSION) return process.execPath
  return nodeOf(String(VERSION)).catch((error: Error) => {
    console.error(`The long tests run on Node ${process.versions.node}, and take longer. ${error.message}`)
    return process.execPath
  })
}

/** With these variables, `npm` and the programs that it starts run on that Node, too. */
export function environmentOf(node: string): NodeJS.ProcessEnv {
  if (node === process.execPath) return process.env
  return { ...process.env, PATH: `${dirname(node)}${delimiter}${process.env.PATH}`, BORROWED_NODE: 'yes' }
}
