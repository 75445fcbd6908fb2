/** What the conformance suite needs of a store. Each kind of authority has one of these in its test file. */
import type { Authority } from '../../../src/cluster/net/tie-breakers/store-api.ts'

export interface StoreUnderTest {
  /** The TCP port on 127.0.0.1. It stays the same over `stop` and `start`. */
  readonly port: number
  /** Returns a new client for the text named `key`, which connects to `port`. That may be a proxy of the suite. */
  open(key: string, port: number): Promise<Authority>
  /** Ends the store at once, as a crash would. Its data stays. */
  stop(): Promise<void>
  start(): Promise<void>
  /** Makes a backup. The result restores it, and resolves when the store answers again. */
  backUp(): Promise<() => Promise<void>>
  /** Ends the store, and deletes its files. */
  end(): Promise<void>
}
