/** `tickmesh/testing/advanced`: the engine that `testMatch` is built on, for our benches and tests. It is not published. */
export { Lab, type LabOptions, type LabPlayerOptions, type Path } from './testing/lab.ts'
export { randomPlayer } from './testing/random-player.ts'
export { syncTestText } from './testing/sync-test-report.ts'
