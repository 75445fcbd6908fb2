/** Callbacks that do nothing, for tests in which no room moves to another shard. */
import type { MigrationCallbacks } from '../../../src/cluster/migration/migration-api.ts'

export const NO_MOVES: Omit<MigrationCallbacks, 'close'> = {
  announce: () => {},
  connected: () => 0,
  bestHaltMs: () => 0,
  halt: () => undefined,
  goOn: () => {},
  calledOff: () => {},
  handedOver: () => {},
  expect: () => {},
  arrived: () => 0,
  openAt: () => false,
}
