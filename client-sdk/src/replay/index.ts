/** The public API of `@tickmesh/client/replay`. Clients that do not import it load none of its code. */

export type { Mark, Marks } from './background-recording-indexer.ts'
export { type PlayRecordingOptions, playRecording, type RecordingSource } from './play-recording.ts'
export { replayOnJoin } from './replay-on-join.ts'
export type { ReplayRoom } from './replay-room.ts'
export { type Scrubber, type ScrubberOptions, scrubber } from './scrubber.ts'
