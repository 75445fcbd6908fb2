/** What the other entries of Tickmesh use of the client. Games cannot rely on it. */

export {
  OneShotListeners,
  report,
} from './api/listeners.ts'
export type { RoomFrame } from './api/room.ts'
export { addStyle } from './browser/add-style.ts'
export { realHost, takeFocus } from './browser/system-host.ts'
export { wasReloaded } from './browser/was-reloaded.ts'
export { readServerMessage } from './connection/read-server-message.ts'
export { type CorrectionCount, topOwnCorrections } from './diagnostics/correction-counter.ts'
export { InputAccumulator } from './input/input-accumulator.ts'
export { drawnOrigin } from './input/shot-origin.ts'
export { regionForLink } from './join/join.ts'
export { startPlaying } from './keep-playing.ts'
export { frozen } from './platform/read-only.ts'
export { RollbackPrediction } from './prediction/rollback-reconciliation.ts'
export type { WrapJoins } from './room/join-handshake.ts'
export { JoinedRoom } from './room/joined-room.ts'
export {
  GameMessageEncoder,
  undeclared,
} from './session/game-message-encoder.ts'
export { retryJoin } from './session/rejoin.ts'
export { ReliableSendQueue } from './session/reliable-send-queue.ts'
export { RoomAttributes } from './session/room-attributes.ts'
export type { PlayTarget } from './travel-follower.ts'
