/**
 * `@tickmesh/shared/internal`: the parts that server, client, benches and tools are built from. Game authors do not
 * need them.
 */
export {
  adviceForKey,
  advise,
  checkKeyCode,
  checkNamesOf,
  checkOptions,
  checkStepOptions,
  listenToAdvice,
  nameHabits,
} from '#check-options'
export { IN_DEVELOPMENT } from '#development'
export { FULL_TEXTS } from '#texts'
export { ComposedSlides } from './attachments/composed-slides.ts'
export { POSE_LENGTH, PoseFields, rotate } from './attachments/pose.ts'
export type { BlockType } from './blocks/block.ts'
export type { WithArrays } from './blocks/block-api.ts'
export type { BlockStore } from './blocks/block-store.ts'
export { copyBlocks } from './blocks/copy-blocks.ts'
export { type ModelTable, modelProbability } from './bytes/bit-model.ts'
export { ByteReader } from './bytes/byte-reader.ts'
export { ByteWriter } from './bytes/byte-writer.ts'
export { hashStep, hashText } from './bytes/hash.ts'
export { ArrivingPieces, PieceWindow } from './bytes/pieces.ts'
export { type CellWatch, watchCells } from './collections/watch-cells.ts'
export type { Measure, Part } from './collision/hitbox.ts'
export { isAskable } from './definition/compile-input.ts'
export type { OpaqueState, ShapeOf } from './definition/define-game.ts'
export { describeDifference, describeEffects, notDeterministic, SyncTest } from './diagnostics/sync-test.ts'
export { whyAwake } from './diagnostics/why-awake.ts'
export { assert, messageOf } from './errors/error.ts'
export { mistake } from './errors/mistake.ts'
export { nameWithSameWords, nearestName } from './errors/nearest-name.ts'
export type { AnyField } from './fields/field.ts'
export { angleShift, fromRaw, ROUNDING, toRaw, wrapRawAngle } from './fields/quantize.ts'
export {
  LOCKED_GONE,
  LOCKED_RESTING,
  LOCKED_SHOWN,
  OBSERVED,
  refuse,
  UNLOCKED,
  type WorldObserver,
  type WriteWatch,
} from './fields/row-view.ts'
export { printAsPlain } from './fields/to-plain.ts'
export { groundOf } from './fields/up.ts'
export type { Requests } from './game/asking.ts'
export type { Links } from './game/attachments.ts'
export {
  CHARACTERS,
  type Character,
  type CharacterAccess,
  type CharacterDefinition,
  defineCharacter,
} from './game/character.ts'
export {
  BUILT_IN_COLUMNS,
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  type CompiledLevel,
  type CompiledMessage,
  type CompiledPress,
  type CompiledRecord,
  FLAG_ASLEEP,
  FLAG_DEAD,
  HEADER_COUNTS,
  HEADER_SEED,
  HEADER_TICK,
  predictsAll,
  SEAT_LEVELS,
  SEAT_PRESENT,
  TELEPORT_MASK,
  TELEPORT_UNIT,
} from './game/compiled.ts'
export { EDITIONS, type EditionDefaults, IMPLIED_EDITION } from './game/editions.ts'
export { codeFingerprint } from './game/fingerprint.ts'
export type { MessageField, RequestField } from './game/message-field.ts'
export { checkedSizeOf } from './game/message-size.ts'
export type { HandlerResult, ReceivedValues, RequestName, SentValues } from './game/message-types.ts'
export type { Body, BodyStepper, CompiledBody, CompiledPhysics, Contact } from './game/physics.ts'
export { hasRevision, PHYSICS_REVISION, revisionNote } from './game/physics.ts'
export type {
  AnyView,
  Attributes,
  EntityTable,
  GridName,
  HeldView,
  InitOf,
  PressArguments,
  PressKeys,
  ReadonlyAnyView,
  ReadonlyEntityView,
} from './game/shape.ts'
export { MAX_TEAM, type Teams } from './game/teams.ts'
export type { UntypedDefinition, UntypedEntity } from './game/untyped-definition.ts'
export { MAX_BUILD_NAME, ROOM_OF_OTHER_VERSION, SERVER_UPDATING, versionsFit, versionText } from './game/version.ts'
export { crc32 } from './journal/crc32.ts'
export {
  headRecord,
  JOURNAL_VERSION,
  type JournalHead,
  type JournalRecord,
  packRecords,
  packRecordsInSteps,
  RECORD_FRAME_BYTES,
  RECORD_HEAD,
  RECORD_KEYFRAME,
  RECORD_LEVEL,
  RECORD_SESSION,
  RECORD_TICK,
  writeRecord,
} from './journal/format.ts'
export { continueFrom, copySnapshots } from './journal/go-on.ts'
export { JournalCheck } from './journal/journal-check.ts'
export type { JournalProblem } from './journal/journal-error.ts'
export type { JournalNote } from './journal/journal-note.ts'
export { JournalStream, type StreamMode } from './journal/journal-stream.ts'
export {
  endRecord,
  type JournalSink,
  JournalWriter,
  type JournalWriterOptions,
  journalHead,
} from './journal/journal-writer.ts'
export { gameAsRecorded, recordAt, recordsOf } from './journal/open-journal.ts'
export { Replica, type ReplicaHead } from './journal/replica.ts'
export { hashTick } from './journal/world-difference.ts'
export { packBlocks, WorldPacker } from './journal/world-packer.ts'
export { LazyPast } from './lazy-rewind/lazy-past.ts'
export { hashLevel, type PackedLevel } from './level/level-codec.ts'
export type { LevelDownload } from './level/level-download.ts'
export { beginLevel, finishLevel, unpackLevelInSteps } from './level/level-in-steps.ts'
export { LEVEL_ACK_BYTES, LEVEL_HEAD_BYTES, LEVEL_PIECE_BYTES, MAX_LEVEL_BYTES } from './level/level-limits.ts'
export { POISON } from './link/buffer-pool.ts'
export {
  ChannelLink,
  type ChannelLinkOptions,
  type ChannelPort,
  MAX_CHANNEL_MESSAGE_BYTES,
} from './link/channel-link.ts'
export { fromWebSocketClose, isErrorCode, toWebSocketClose, WEBSOCKET_CLOSE_CODES } from './link/close-codes.ts'
export { DelayLine, type DelayLineOptions } from './link/delay-line.ts'
export {
  type IceServer,
  type IceServers,
  type IceServersOption,
  type NativeIceServer,
  nativeIceServers,
} from './link/ice-servers.ts'
export { impairLink, type LinkImpairments } from './link/impaired-link.ts'
export type { ImpairmentChange } from './link/impairment.ts'
export type { Lane, Link, LinkReceiver } from './link/link.ts'
export { createLinkPair, type LinkPairOptions } from './link/memory-link.ts'
export {
  type NativeChannelEvents,
  type NativeChannelPeer,
  NativeChannels,
  SCTP_SETTINGS,
} from './link/native-channels.ts'
export { useNative } from './link/native-use.ts'
export { isNetworkProfile, NETWORK_PROFILES, type NetworkProfile, profileTrace } from './link/network-profiles.ts'
export { type DelayTrace, loopDelays, type NetworkTrace, TRACE_STEP_MS } from './link/network-trace.ts'
export { replaceMath } from './math/replace-math.ts'
export {
  CODE_LETTERS,
  codeWithoutRegion,
  codeWithRegion,
  isRegionalCode,
  PARTY_CODE_LENGTH,
  pastedPartyCode,
  ROOM_CODE_LENGTH,
} from './names/join-code.ts'
export { REGION_NAME, REGION_NAMES } from './names/region-name.ts'
export {
  MAX_CHARACTERS_OF_LETTER,
  pastedCode,
  pastedId,
  safeLetters,
  safeLine,
  withoutInvisible,
} from './names/typed-text.ts'
export type { Advice } from './options/advice.ts'
export { adviceForTimer } from './options/global-timer.ts'
export { hasOwn } from './platform/has-own.ts'
export type { PressLog, PressQueues } from './presses/compiled-press.ts'
export {
  ANSWER_INDEX,
  ANSWERED,
  FAILED,
  MAX_WAITING_REQUESTS,
  REFUSED,
  REQUEST_NUMBER,
  requestOf,
  TOO_MANY,
} from './requests/answer.ts'
export { DeterminismGuard } from './sim/guard.ts'
export { isOriginField, MAX_ORIGIN_INTS, type Origin, originKey } from './sim/lag-compensation/origin.ts'
export {
  MAX_EXTRAPOLATED_TICKS,
  makePastWorld,
  type SeatViews,
  SeenWorld as PastView,
  type SnapshotSource,
  worldAtStamp,
} from './sim/lag-compensation/seen-world.ts'
export { type Near, type NearDrawing, type NearFrame, type NearJudging, nearOf } from './sim/near.ts'
export { Simulation, type SimulationOptions } from './sim/simulation.ts'
export { type Context, MAX_COMMANDS, type QueuedCommand } from './sim/step-context.ts'
export type { StepObserver } from './sim/step-observer.ts'
export { STAMP_WIDTH, type TickInputs } from './sim/tick-inputs.ts'
export type { HiddenField, Unpredictable } from './sim/unpredictable.ts'
export { ClockDiscipline } from './time/clock-discipline.ts'
export { type ClockEstimate, ClockFilter } from './time/clock-filter.ts'
export { PeerClock } from './time/peer-clock.ts'
export { WindowedQuantile } from './time/quantile.ts'
export type { Cancel, Scheduler } from './time/scheduler.ts'
export { isSlowDevice, SLOW_DISPLAY_HZ, SLOW_FRAME_MS, slowScheduler } from './time/slow-device.ts'
export { VirtualScheduler } from './time/virtual-scheduler.ts'
export { atOnce, type Work } from './time/work.ts'
export { type Aside, MAX_ASIDE_BYTES, packAside, unpackAside } from './upgrade/aside.ts'
export { carriedShare, fieldText, isSameField } from './upgrade/carry-value.ts'
export { Conversion, type Cut } from './upgrade/conversion.ts'
export { describedGame } from './upgrade/described-game.ts'
export {
  attributeKindOf,
  describeField,
  describeGame,
  type EntityDescription,
  type FieldDescription,
  GAME_DESCRIPTION,
  type GameDescription,
  type GridDescription,
  type NamedField,
  type RecordDescription,
} from './upgrade/description.ts'
export { misfitOf, plainOf, readRaw } from './upgrade/raw-value.ts'
export { namesOf, placeIn, type RenamedFrom, Renames, renamesProblem } from './upgrade/renames.ts'
export { isOtherKind } from './upgrade/upgrade-attributes.ts'
export { refuseSeat } from './upgrade/upgrade-entities.ts'
export { upgradeMatch } from './upgrade/upgrade-match.ts'
export {
  callConvert,
  type UntypedUpgrade,
  type UntypedWayBack,
  type UpgradeFunctions,
  UpgradeRefusal,
} from './upgrade/upgrade-rules.ts'
export { packValuesBack } from './upgrade/way-back.ts'
export {
  BASELINE_TICK,
  EARLIER_TICK,
  FRAME_TICK,
  PIECE_FIRST,
  WATCH_ACTS,
  WATCH_BEGINS,
  WATCH_ENDS,
  WatchHead,
  writeWatchHead,
} from './watch/watch-frame.ts'
export { type WatchedScreen, watchedScreenOf } from './watch/watched-screen.ts'
export type { ChunkType } from './wire/blocks/chunk-type.ts'
export { bytesBetween } from './wire/blocks/encode-blocks.ts'
export type { ListType } from './wire/blocks/list-type.ts'
export { holdTicks, isSameInput } from './wire/inputs/held-input.ts'
export { InputCodec } from './wire/inputs/input-codec.ts'
export { InputEncoder } from './wire/inputs/input-encoder.ts'
export { createInputHead, type InputMessageHead, readInputHead } from './wire/inputs/input-head.ts'
export { InputRing, STAMP_INTS, TICK_STAMP } from './wire/inputs/input-ring.ts'
export { hasOwnLevels } from './wire/inputs/late-press.ts'
export { assertPlain } from './wire/messages/assert-plain.ts'
export { type AttributePatch, applyPatch, diffAttributes } from './wire/messages/attribute-patch.ts'
export { decodeControl, encodeControl } from './wire/messages/control-codec.ts'
export type {
  AttributesMessage,
  ClientMessage,
  HelloMessage,
  MovedMessage,
  ServerMessage,
  Travel,
  WelcomeMessage,
} from './wire/messages/control-messages.ts'
export { parseLobbyServerMessage } from './wire/messages/lobby-answers.ts'
export {
  isLobbyAttributes,
  isLobbyChannel,
  isLobbyHello,
  LOBBY_LISTS,
  type LobbyClientMessage,
  type LobbyHello,
  type LobbyListName,
  type LobbyRoomState,
  type LobbyServerMessage,
  MAX_BOARD_ENTRIES,
  MAX_LOBBY_NAME,
  MAX_LOBBY_TEXT,
  parseLobbyClientMessage,
  parseLobbyFilter,
  parseLobbyHello,
  roomOrder,
} from './wire/messages/lobby-messages.ts'
export { isCount, isRecord, isText, isWhole, type Parsed, parseJson } from './wire/messages/message-checks.ts'
export { decodeMessage, encodeMessage } from './wire/messages/message-codec.ts'
export {
  type Form,
  flag,
  is,
  kindsOf,
  listOf,
  oneOf,
  optional,
  type Read,
  readerOf,
  record,
  shape,
  where,
} from './wire/messages/message-form.ts'
export {
  BEAT,
  CONTROL,
  FRAME_PIECE,
  HELD_INPUTS,
  INPUT,
  LEVEL_PIECE,
  OLDEST_PROTOCOL_VERSION,
  PROTOCOL_VERSION,
  PROVISIONAL_SNAPSHOT,
  SNAPSHOT,
  TAGGED_SNAPSHOT,
  WATCH_PIECE,
} from './wire/messages/message-kind.ts'
export { SERVER_CONTROL_LIMITS } from './wire/messages/msgpack-scan.ts'
export { packControl } from './wire/messages/pack-control.ts'
export {
  isRoomId,
  isTravel,
  MAX_GROUP_TICKS,
  MAX_SPECTATOR_DELAY_MS,
  parseClientMessage,
  parseServerMessage,
  THROTTLED_TICKS,
} from './wire/messages/parse-control.ts'
export { copyPlain, equalPlain, isPlainObject, type PlainObject, plainProblem } from './wire/messages/plain-data.ts'
export { type EpochTriple, epochTag, isEpochTriple, isStaleEpoch, NO_TAG } from './wire/messages/room-epoch.ts'
export { cutText, wellFormed } from './wire/messages/well-formed.ts'
export type { BodyInput, BodyPart } from './wire/snapshots/body-input.ts'
export {
  createFrameHead,
  decodeFrameHead,
  encodeFrameHead,
  type FrameHead,
  MAX_FRAME_HEAD_BYTES,
} from './wire/snapshots/frame-head.ts'
export {
  MAX_FRAME_BYTES,
  PIECE_CONFIRM,
  PIECE_HEAD_BYTES,
  PIECE_LAST,
  PieceJoiner,
} from './wire/snapshots/frame-piece.ts'
export { nextPriorNumber, PRIOR_ENTRY_BYTES } from './wire/snapshots/learned-prior.ts'
export { blankPrior, parsePrior } from './wire/snapshots/prior.ts'
export { type DecodeStatus, SnapshotDecoder } from './wire/snapshots/snapshot-decoder.ts'
export { SnapshotEncoder } from './wire/snapshots/snapshot-encoder.ts'
export type { EventSource } from './wire/snapshots/snapshot-events.ts'
export { Extrapolator, goesOnByItself } from './wire/snapshots/snapshot-extrapolator.ts'
export {
  type FieldPlan,
  layoutOf,
  MAX_WINDOW_TICKS,
  type SnapshotLayout,
  type TypePlan,
} from './wire/snapshots/snapshot-layout.ts'
export { SnapshotMeter } from './wire/snapshots/snapshot-meter.ts'
export { hasNews } from './wire/snapshots/snapshot-tail.ts'
export { linearTick } from './wire/snapshots/snapshot-values.ts'
export { advanceByMotion, moveEntity } from './world/advance.ts'
export { EVENT_FIELDS, EVENT_INDEX, EVENT_KEY, EventLog } from './world/event-log.ts'
export { maxSnapshots, SnapshotRing } from './world/history.ts'
export { levelOffset, pressOffset } from './world/input-view.ts'
export { FRACTION_ONE, interpolate, mergeTable, mixRaw, mixRow } from './world/interpolate.ts'
export { copyWorld, firstDifference, isSameWorld, saveWorld, tablesBase } from './world/live-rows.ts'
export { clearRows, copyRow, findRow, gatherRows, teleportsOf } from './world/rows.ts'
export { seatOfKey } from './world/spawn-key.ts'
export { packedLevelOf, useLevel } from './world/use-level.ts'
export { discardPlaces, FIRST_KEYED_ID, type Table, type View, World } from './world/world.ts'
