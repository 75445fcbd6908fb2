/**
 * The tests use a version of uWebSockets.js whose native code works up to Node 20. On newer versions of Node, tests
 * that need it are skipped.
 */
import { TestRunner } from 'vitest'
import type { FrontName } from '../../src/transport/listener.ts'
import { findUws } from '../../src/transport/uws-module.ts'

/**
 * The newest version of Node's binary interface (ABI) for which the tests have native code of uWebSockets.js. It is
 * that of Node 20.
 */
const NEWEST_ABI = 115

const uws = await findUws()

/** Returns why this version of Node cannot run `transport`, or undefined if it can. */
export function whyNot(transport: FrontName | 'auto' | undefined): string | undefined {
  if (transport !== 'uWebSockets.js' || uws.found || Number(process.versions.modules) <= NEWEST_ABI) return undefined
  if (process.env.BORROWED_NODE !== undefined)
    throw new Error('This test needs uWebSockets.js. List its file in scripts/prove/fast-node.ts.')
  return `uWebSockets.js has no native code for Node ${process.versions.node}`
}

export function skipWithout(transport: FrontName | 'auto' | undefined): void {
  const reason = whyNot(transport)
  if (reason !== undefined) TestRunner.getCurrentTest()?.context.skip(reason)
}
