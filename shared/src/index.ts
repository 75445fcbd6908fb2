/** What game authors import, through `tickmesh`. */

export { parentRef } from './attachments/parent-ref.ts'
export type { Grid, List, ReadonlyGrid, ReadonlyList } from './blocks/collection-types.ts'
export { list, record, textField } from './collections/collection-fields.ts'
export { grid } from './collections/grid.ts'
export { type TrailOptions, trail } from './collections/trail.ts'
export type { Hitbox } from './collision/hitbox.ts'
export { rayBox, rayCapsule, rayCircle, rayOrientedBox, raySegment } from './collision/rays2d.ts'
export { rayBox3, rayCapsule3, raySphere, rayYawBox3 } from './collision/rays3d.ts'
export { type BoxWall, keepOut, type LineWall, type RoundWall, type Wall } from './collision/wall-collision.ts'
export { keepOutOfWalls, rayWalls } from './collision/wall-queries.ts'
export {
  defineGame,
  type EntityDefinition,
  type Game,
  type GameDefinition,
  type Predict,
  type ShapeOf,
} from './definition/define-game.ts'
export { defineState, stateOf } from './definition/define-state.ts'
export { parts } from './definition/hitbox-parts.ts'
export { box, box3, capsule, capsule3, circle, sphere } from './definition/hitbox-shapes.ts'
export { bytes, text } from './definition/message-field-types.ts'
export { saturates } from './definition/saturates.ts'
export { ownerOnly, serverOnly, teamOnly } from './definition/visibility-modifiers.ts'
export { NetError, type NetErrorCode } from './errors/error.ts'
export {
  angle,
  bool,
  type EntityId,
  entityRef,
  enumeration,
  type Field,
  fixed,
  flags,
  float32,
  int,
  NO_ENTITY,
  type NumberOptions,
} from './fields/field.ts'
export { groundedFlag } from './fields/grounded-flag.ts'
export { type PlainOf, toPlain } from './fields/to-plain.ts'
export type { DeepReadonly } from './game/deep-readonly.ts'
export type {
  EntityBase,
  EntityName,
  InputSample,
  InputView,
  Plain,
  RayHit,
  RayOptions,
  ReadonlyViewOf,
  ReadonlyWorldView,
  RecordOf,
  Seat,
  SeenWorld,
  Shape,
  StepContext,
  ValueOf,
  ViewOf,
  WorldView,
} from './game/inferred-types.ts'
export { axis, axis2, button, effort, press, privateInput, publicInput, setting, stick } from './game/input.ts'
export type { AnswerOf } from './game/message-types.ts'
export { type LinearMotion, linear, type MotionFunction } from './game/motion.ts'
export type { StateDefinition, Viewer } from './game/private-state.ts'
export type { RequestOptions } from './game/rpc-types.ts'
export { JournalError } from './journal/journal-error.ts'
export type { ReplayPlayer } from './journal/journal-metadata.ts'
export { type Journal, type OpenOptions, openJournal } from './journal/open-journal.ts'
export { Replay, type ReplayEvent } from './journal/replay.ts'
export { level, perLevel } from './level/level.ts'
export type { ImpairmentOptions } from './link/impairment.ts'
export type { CloseReason } from './link/link.ts'
export { type Retry, retryOf } from './link/retry-policy.ts'
export { exp, log } from './math/exponential.ts'
export { acos, asin, atan, atan2 } from './math/inverse-trig.ts'
export { pow } from './math/pow.ts'
export { type RandomState, SeededRandom } from './math/random.ts'
export { angleDelta, clamp, hypot, lerp, wrapAngle } from './math/scalar.ts'
export { cos, sin, tan } from './math/trig.ts'
export { type Solid, solidMesh } from './mesh/collision-mesh.ts'
export { type LevelMesh, type Platform, platformAt } from './mesh/level-mesh.ts'
export { platformRef } from './mesh/platform-ref.ts'
export { type Walker, type WalkOptions, walk } from './mesh/walk.ts'
export { boxesOverlap, separateBoxes } from './movement/box-pairs.ts'
export { moveBox } from './movement/move-box.ts'
export { request } from './requests/request.ts'
export { ranOut } from './timers/ran-out.ts'
export { type TimerSeconds, timer } from './timers/timer-field.ts'
export { watchable } from './watch/watchable.ts'
export type {
  Board,
  LobbyAttributes,
  LobbyFilter,
  LobbyLine,
  LobbyParty,
  LobbyPerson,
  LobbyPlace,
  LobbyRoom,
  QueueProgress,
} from './wire/messages/lobby-messages.ts'
export { placeIndex } from './world/define-spatial-index.ts'
