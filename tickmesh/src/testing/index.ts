/** `tickmesh/testing`: plays matches of your game in virtual time, for tests. */
export { type CheckedGame, type CheckOptions, checkGame } from '../check/check-game.ts'
export type { Problem } from '../check/problem.ts'
export type { EntityState } from './entity-state.ts'
export { type SyncTestOptions, type SyncTestResult, syncTest } from './sync-test.ts'
export type { TestBot } from './test-bot.ts'
export { type TestMatch, type TestMatchOptions, type TestNetwork, testMatch } from './test-match.ts'
export type { HeldInputs, TestPlayer, TestPlayerOptions } from './test-player.ts'
export { testUpgrade, type UpgradeFailure, type UpgradeTestOptions, type UpgradeTestResult } from './test-upgrade.ts'
