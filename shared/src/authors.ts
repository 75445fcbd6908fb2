/** What game authors import: everything of `@tickmesh/shared` but the deprecated names. */

export { parentRef } from './attach/parent-ref.ts'
export type { Grid, List, ReadonlyGrid, ReadonlyList } from './blocks/block-api.ts'
export { list, record, textField } from './blocks/block-fields.ts'
export { grid } from './blocks/grid.ts'
export { NetError, type NetErrorCode } from './error.ts'
export { defineGame, type EntityDefinition, type Game, type GameDefinition, type Predict } from './game/define-game.ts'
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
} from './game/field.ts'
export { axis, axis2, button, press, privateInput, stick } from './game/input.ts'
export { bytes, text } from './game/message.ts'
export type { AnswerOf } from './game/message-types.ts'
export { type LinearMotion, linear, type MotionFunction } from './game/motion.ts'
export { placeIndex } from './game/place-index.ts'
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
} from './game/shape.ts'
export { ownerOnly, serverOnly, teamOnly } from './game/visibility.ts'
export { JournalError } from './journal/journal-error.ts'
export type { ReplayPlayer } from './journal/journal-note.ts'
export { type Journal, type OpenOptions, openJournal } from './journal/open-journal.ts'
export { Replay, type ReplayEvent } from './journal/replay.ts'
export { level, perLevel } from './level/level.ts'
export { Impairment, type ImpairmentOptions } from './link/impairment.ts'
export type { CloseReason } from './link/link.ts'
export { type Retry, retryOf } from './link/retry.ts'
export { exp, log } from './math/exponential.ts'
export { box, box3, capsule, capsule3, circle, type Hitbox, sphere } from './math/hitbox.ts'
export { parts } from './math/hitbox-parts.ts'
export { acos, asin, atan, atan2 } from './math/inverse-trig.ts'
export { type BoxWall, keepOut, type LineWall, type RoundWall, type Wall } from './math/keep-out.ts'
export { keepOutOfWalls, rayWalls } from './math/many-walls.ts'
export { moveBox } from './math/move-box.ts'
export { pow } from './math/pow.ts'
export { hash32, hashRandom, type RandomState, SeededRandom } from './math/random.ts'
export { rayBox, rayCapsule, rayCircle, rayOrientedBox, raySegment } from './math/rays2d.ts'
export { rayBox3, rayCapsule3, raySphere, rayYawBox3 } from './math/rays3d.ts'
export { angleDelta, clamp, hypot, lerp, roundHalfEven, wrapAngle } from './math/scalar.ts'
export { cos, sin, tan } from './math/trig.ts'
export { type LevelMesh, type Platform, platformAt } from './mesh/level-mesh.ts'
export { type Solid, solidMesh } from './mesh/solid-mesh.ts'
export { type Walker, type WalkOptions, walk } from './mesh/walk.ts'
export type { RequestOptions } from './requests/asking.ts'
export { request } from './requests/request.ts'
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
export { type PlainOf, toPlain } from './world/to-plain.ts'
