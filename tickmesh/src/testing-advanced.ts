/** `tickmesh/testing/advanced`: the engine that `testMatch` is built on, for benches and tests of the framework. */
export { Lab, type LabOptions, type LabPlayerOptions, type Path } from './testing/lab.ts'
export { randomPlayer } from './testing/random-player.ts'
export { syncTestText } from './testing/sync-test-report.ts'
