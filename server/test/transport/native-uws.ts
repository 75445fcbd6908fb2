/** The tests of uWebSockets.js skip themselves on a Node without its native code. native-uws.sockets.test.ts runs them. */
import { TestRunner } from 'vitest'
import type { FrontName } from '../../src/transport/listener.ts'
import { findUws } from '../../src/transport/uws-module.ts'

const uws = await findUws()

/** Returns why this version of Node cannot run `transport`, or undefined if it can. */
export function whyNot(transport: FrontName | 'auto' | undefined): string | undefined {
  if (transport !== 'uWebSockets.js' || uws.found) return undefined
  if (process.env.BORROWED_NODE !== undefined) throw new Error(uws.problem)
  return `uWebSockets.js has no native code for Node ${process.versions.node}`
}

export function skipWithout(transport: FrontName | 'auto' | undefined): void {
  const reason = whyNot(transport)
  if (reason !== undefined) TestRunner.getCurrentTest()?.context.skip(reason)
}
