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
  unknownOptions,
} from '#check-options'
export { IN_DEVELOPMENT } from '#development'
export { FULL_TEXTS } from '#texts'
export { KillCamSmoothing } from './attachments/kill-cam-smoothing.ts'
export { POSE_LENGTH, PoseFields, rotate } from './attachments/pose.ts'
export type { BlockType } from './blocks/collection-block.ts'
export type { CollectionBlockStore } from './blocks/collection-block-store.ts'
export type { WithArrays } from './blocks/collection-types.ts'
export { copyBlocks } from './blocks/copy-blocks.ts'
export { type ModelTable, modelProbability } from './bytes/bit-model.ts'
export { ByteReader } from './bytes/byte-reader.ts'
export { ByteWriter } from './bytes/byte-writer.ts'
export { FragmentReassembler, FragmentSendWindow } from './bytes/fragmentation.ts'
export { hashStep, hashText } from './bytes/hash.ts'
export { type CellWatch, watchCells } from './collections/cell-change-tracker.ts'
export type { Finder, Hit, RayQuery, Table as HitTable, World as HitWorld } from './collision/hit-finder.ts'
export type { Measure, Part } from './collision/hitbox.ts'
export { isRequestable } from './definition/compile-input.ts'
export type { ShapeOf } from './definition/define-game.ts'
export { heldInputsReadBy } from './definition/detect-motion-inputs.ts'
export { describeDifferenceAt, describeEffects, explainDifference } from './diagnostics/describe-difference.ts'
export { SyncTest } from './diagnostics/sync-test.ts'
export { whyNotIdle } from './diagnostics/why-not-idle.ts'
export { nameWithSameWords, nearestName } from './errors/did-you-mean.ts'
export { assert, describeThrown, messageOf } from './errors/error.ts'
export { usageError } from './errors/usage-error.ts'
export type { AnyField } from './fields/field.ts'
export { angleShift, fromRaw, ROUNDING, toRaw } from './fields/quantize.ts'
export type { Releases, WorldUndo } from './fields/row-view.ts'
export {
  isRefused,
  LOCKED_GONE,
  LOCKED_IDLE,
  LOCKED_SHOWN,
  noteWrite,
  OBSERVED,
  phase,
  RowView,
  UNLOCKED,
  WATCHED,
  type WorldObserver,
} from './fields/row-view.ts'
export type { LateTimerClock, TimerColumn, TimerReads } from './fields/timer-hooks.ts'
export { printAsPlain } from './fields/to-plain.ts'
export { groundAxisOf } from './fields/up-axis.ts'
export { refuses, type WritePolicy } from './fields/write-policy.ts'
export type { Hierarchy } from './game/attachments.ts'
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
  type CompiledPress,
  FLAG_ASLEEP,
  FLAG_DEAD,
  HEADER_COUNTS,
  HEADER_NEXT_ID,
  HEADER_SEED,
  HEADER_TICK,
  SEAT_LEVELS,
  SEAT_PRESENT,
  TELEPORT_MASK,
  TELEPORT_UNIT,
} from './game/compiled-game.ts'
export type {
  AnyView,
  Attributes,
  GridName,
  InitOf,
  PressArguments,
  PressKeys,
  ReadonlyAnyView,
} from './game/inferred-types.ts'
export type { WatchedScreen } from './game/kill-cam-declaration.ts'
export { lateInputObstacle, runsLateInputs } from './game/late-inputs.ts'
export type { MessageField, RequestField } from './game/message-field.ts'
export { isMessageOnly } from './game/message-only.ts'
export { checkedSizeOf } from './game/message-size.ts'
export type { HandlerResult, ReceivedValues, RequestName, SentValues } from './game/message-types.ts'
export type { ParentField } from './game/parent-field.ts'
export type { Body, BodyStepper, CompiledBody, CompiledPhysics, Contact } from './game/physics.ts'
export { PHYSICS_REVISION, revisionNote, revisionOf } from './game/physics.ts'
export { AXES, centreOf, fieldOrAxis, isPlacement } from './game/position.ts'
export { predictsAll } from './game/predicts-all.ts'
export type { Requests } from './game/rpc-types.ts'
export { MAX_TEAM, type Teams } from './game/teams.ts'
export type { UntypedDefinition, UntypedEntity } from './game/untyped-definition.ts'
export {
  ACCOUNT_ERASED,
  MAX_BUILD_NAME,
  NEW_LEVEL,
  ROOM_OF_OTHER_VERSION,
  SERVER_UPDATING,
  versionsCompatible,
  versionText,
} from './game/version.ts'
export { HistoryWindow } from './history/history-window.ts'
export { PackedEventLog } from './history/packed-event-log.ts'
export type { KeptTicks } from './history/packed-worlds.ts'
export { PackedWorlds } from './history/packed-worlds.ts'
export { RecordRing } from './history/record-ring.ts'
export { TickCache } from './history/tick-cache.ts'
export { WorldHistory } from './history/world-history.ts'
export { crc32 } from './journal/crc32.ts'
export {
  FORMER_STEP_RULES,
  headRecord,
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
  STEP_RULES,
  writeRecord,
} from './journal/format.ts'
export { isSchemaOf, isVersionOf } from './journal/former-rules/former-schema.ts'
export { formerSecretSource } from './journal/former-rules/former-secrets.ts'
export { bestVariant, variantsOf } from './journal/former-rules/former-variants.ts'
export { gameAsRecorded } from './journal/former-rules/game-as-recorded.ts'
export type { JournalProblem } from './journal/journal-error.ts'
export type { JournalNote } from './journal/journal-metadata.ts'
export { JournalStream, STREAM_INPUTS, STREAM_STILL, type StreamMode } from './journal/journal-stream.ts'
export { JournalVerifier } from './journal/journal-verifier.ts'
export { endRecord, type JournalSink, JournalWriter, journalHead } from './journal/journal-writer.ts'
export { KeyframeEncoder, packBlocks } from './journal/keyframe-encoder.ts'
export { saveOpaque } from './journal/opaque-state.ts'
export { recordAt, recordsOf } from './journal/open-journal.ts'
export { Replica } from './journal/replica.ts'
export { continueFrom, copySnapshots } from './journal/resume-simulation.ts'
export { hashTick } from './journal/world-delta.ts'
export { LazyLagCompensation } from './lazy-rewind/lazy-lag-compensation.ts'
export { beginLevel, finishLevel, unpackLevelIncrementally } from './level/incremental-level-codec.ts'
export { hashLevel, type PackedLevel } from './level/level-codec.ts'
export type { LevelDownload } from './level/level-download.ts'
export { LEVEL_ACK_BYTES, LEVEL_FRAGMENT_BYTES, LEVEL_HEAD_BYTES, MAX_LEVEL_BYTES } from './level/level-limits.ts'
export { POISON } from './link/buffer-pool.ts'
export { ChannelLink } from './link/channel-link.ts'
export {
  fromWebSocketClose,
  isErrorCode,
  toWebSocketClose,
  truncateUtf8,
  WEBSOCKET_CLOSE_CODES,
} from './link/close-codes.ts'
export {
  type ChannelLinkOptions,
  type ChannelPort,
  DataChannelLink,
  MAX_CHANNEL_MESSAGE_BYTES,
} from './link/data-channel-link.ts'
export { DelayLine } from './link/delay-line.ts'
export {
  type IceServer,
  type IceServers,
  type IceServersOption,
  type NativeIceServer,
  nativeIceServers,
} from './link/ice-servers.ts'
export { impairLink } from './link/impaired-link.ts'
export { Impairment, type ImpairmentChange } from './link/impairment.ts'
export type { Lane, Link, LinkReceiver, PolledArrival } from './link/link.ts'
export { createLinkPair } from './link/memory-link.ts'
export {
  type NativeChannelEvents,
  type NativeChannelPeer,
  NativeChannels,
  SCTP_SETTINGS,
} from './link/native-data-channels.ts'
export { useNative } from './link/native-webrtc-refcount.ts'
export { isNetworkProfile, NETWORK_PROFILES, type NetworkProfile, profileTrace } from './link/network-profiles.ts'
export { type DelayTrace, loopDelays, type NetworkTrace, TRACE_STEP_MS } from './link/network-trace.ts'
export { hash32, hashRandom } from './math/random.ts'
export { replaceMath } from './math/replace-math.ts'
export {
  CODE_LETTERS,
  codeWithoutRegion,
  codeWithRegion,
  isCode,
  isRegionalCode,
  PARTY_CODE_LENGTH,
  ROOM_CODE_LENGTH,
} from './names/join-code.ts'
export { bareName, fragmentOf, pastedName, pastedPartyCode } from './names/pasted-name.ts'
export { REGION_NAME, REGION_NAMES } from './names/region-name.ts'
export {
  MAX_CHARACTERS_OF_LETTER,
  pastedCode,
  safeLetters,
  safeLine,
  withoutInvisible,
} from './names/sanitize-text.ts'
export { adviceForTimer } from './options/set-timeout-warning.ts'
export type { Advice } from './options/usage-warning.ts'
export { clearSlots } from './platform/clear-slots.ts'
export { hasOwn } from './platform/has-own.ts'
export type { PressLog, PressPreview, PressQueues } from './presses/compiled-press.ts'
export {
  ANSWER_INDEX,
  ANSWERED,
  FAILED,
  MAX_WAITING_REQUESTS,
  REFUSED,
  REQUEST_NUMBER,
  requestOf,
  TOO_MANY,
} from './requests/rpc-format.ts'
export { DeterminismGuard, FunctionGuard, GUARDED_FUNCTIONS } from './sim/determinism-guard.ts'
export {
  BLEND_SPEED,
  type Blend,
  blendTicks,
  extrapolationTicks,
  isBlendKey,
  MAX_BLENDS,
  packBlend,
  pastOlder,
  STARVED_KEY,
  SUB_TICK_KEY,
  TAKEN_BACK_KEY,
  unpackBlend,
} from './sim/lag-compensation/blend-report.ts'
export { type HitboxRewind, hitboxRewindOf } from './sim/lag-compensation/hitbox-rewind.ts'
export { LagCompensation } from './sim/lag-compensation/lag-compensation.ts'
export { PlaybackBlender, sameRow } from './sim/lag-compensation/playback-blender.ts'
export {
  MAX_EXTRAPOLATED_TICKS,
  makePastWorld,
  RewoundWorld,
  type SeatViews,
  type SnapshotSource,
  worldAtStamp,
} from './sim/lag-compensation/rewound-world.ts'
export {
  FRAME_LAG_KEY,
  frameLagOf,
  isOriginField,
  MAX_ORIGIN_INTS,
  originKey,
  type ShotOrigin,
} from './sim/lag-compensation/shot-origin.ts'
export type { LateWorld } from './sim/late-world.ts'
export {
  type NearDrawing,
  type NearFrame,
  type NearLagCompensator,
  type NearPrediction,
  type NearRewind,
  nearPredictionOf,
  type PartialPrediction,
} from './sim/near-prediction.ts'
export { loggedSource, MAX_LOGGED_DRAWS, SecretDraws, type SecretSource } from './sim/secret-draws.ts'
export { Simulation } from './sim/simulation.ts'
export { GAME_STEP, MAX_COMMANDS, type QueuedCommand, type SimulationContext } from './sim/step-context.ts'
export type { StepGate } from './sim/step-gate.ts'
export type { StepObserver } from './sim/step-observer.ts'
export type { StepTrials } from './sim/step-trials.ts'
export { STAMP_WIDTH, type TickInputs } from './sim/tick-inputs.ts'
export {
  INTERPOLATED,
  PREDICTED,
  RELEASED,
  releasedTick,
  rowById,
  sampleRow,
  surplusOf,
  type Timeline,
  timelineOf,
} from './sim/timeline.ts'
export { ClockDiscipline } from './time/clock-discipline.ts'
export { ClockFilter } from './time/clock-filter.ts'
export { type IncrementalWork, runToCompletion } from './time/incremental-work.ts'
export { PeerClock } from './time/peer-clock.ts'
export type { Cancel, Scheduler } from './time/scheduler.ts'
export { isSlowDevice, SLOW_DISPLAY_HZ, SLOW_FRAME_MS, slowScheduler } from './time/slow-device.ts'
export { VirtualScheduler } from './time/virtual-scheduler.ts'
export { ticksUntilTimerEnds } from './timers/next-timer-end.ts'
export { noteSavedEnd, unseenEndOf } from './timers/saved-timer.ts'
export { isMark, isUnseenBySteps } from './timers/seen-timer.ts'
export { ticksUntilEnd } from './timers/stored-timer.ts'
export { convertibleShare, fieldText, isSameField } from './upgrade/convert-value.ts'
export { earlierStateOf, packDowngrade } from './upgrade/downgrade.ts'
export { gameFromDescription } from './upgrade/game-from-schema.ts'
export { MAX_ASIDE_BYTES, type OrphanedData, packOrphanedData, unpackOrphanedData } from './upgrade/orphaned-data.ts'
export { incompatibilityOf, plainOf, readRaw } from './upgrade/raw-field-value.ts'
export { type ConversionOutcome, type EvictedSeats, SchemaConversion } from './upgrade/schema-conversion.ts'
export {
  type AttributeKind,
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
} from './upgrade/schema-description.ts'
export { namesOf, placeIn, type RenamedFrom, renamesProblem, SchemaRenames } from './upgrade/schema-renames.ts'
export { isOtherKind } from './upgrade/upgrade-attributes.ts'
export { upgradeMatch } from './upgrade/upgrade-match.ts'
export {
  callConvert,
  checkSet,
  type UntypedDowngrade,
  type UntypedUpgrade,
  type UpgradeFunctions,
  UpgradeRefusal,
} from './upgrade/upgrade-rules.ts'
export {
  BASELINE_TICK,
  EARLIER_TICK,
  FRAGMENT_FIRST,
  KillCamHeader,
  SNAPSHOT_TICK,
  WATCH_ACTS,
  WATCH_BEGINS,
  WATCH_ENDS,
  writeKillCamHeader,
} from './watch/kill-cam-packet.ts'
export { bytesBetween } from './wire/blocks/encode-blocks.ts'
export type { GridChunkType } from './wire/blocks/grid-chunk-type.ts'
export type { ListBlockType } from './wire/blocks/list-block-type.ts'
export { InputCodec } from './wire/inputs/input-codec.ts'
export { InputEncoder } from './wire/inputs/input-encoder.ts'
export { createInputHead, type InputMessageHead, MAX_RECORDS, readInputHead } from './wire/inputs/input-header.ts'
export { holdTicks, isSameInput, NEUTRAL_HOLD_MS, REPEAT_MS } from './wire/inputs/input-hold-duration.ts'
export { InputRing, STAMP_INTS, TICK_STAMP } from './wire/inputs/input-ring.ts'
export { usesOwnHeldInputs } from './wire/inputs/late-press.ts'
export { assertPlain, plainProblem } from './wire/messages/assert-plain.ts'
export { type AttributePatch, afterPatch, applyPatch, reshaped } from './wire/messages/attribute-patch.ts'
export { decodeControl, encodeControl } from './wire/messages/control-codec.ts'
export type {
  ClientMessage,
  HelloMessage,
  MissedEventsMessage,
  ServerMessage,
  Travel,
  WelcomeMessage,
} from './wire/messages/control-messages.ts'
export {
  diffAttributes,
  diffStates,
  diffViews,
  type SharedDifferences,
} from './wire/messages/diff-attributes.ts'
export { placeOf } from './wire/messages/find-unserializable.ts'
export {
  isLobbyAttributes,
  isLobbyChannel,
  isLobbyHello,
  LOBBY_LISTS,
  type LobbyClientMessage,
  type LobbyHello,
  type LobbyListName,
  type LobbyServerMessage,
  MAX_BOARD_ENTRIES,
  MAX_LOBBY_TEXT,
  parseLobbyClientMessage,
  parseLobbyHello,
  roomOrder,
} from './wire/messages/lobby-messages.ts'
export {
  isAsyncFunction,
  isCount,
  isRecord,
  isText,
  isWhole,
  type Parsed,
  parseJson,
} from './wire/messages/message-checks.ts'
export { decodeMessage, encodeMessage } from './wire/messages/message-codec.ts'
export {
  ANY_REPLY,
  BEAT,
  CONTROL,
  HELD_INPUTS,
  INPUT,
  KILL_CAM_FRAGMENT,
  LEVEL_PIECE,
  PROTOCOL_VERSION,
  PROVISIONAL_SNAPSHOT,
  SHORT_ATTR,
  SHORT_MSG,
  SNAPSHOT,
  SNAPSHOT_FRAGMENT,
  TAGGED_SNAPSHOT,
  VIEW,
} from './wire/messages/message-kind.ts'
export {
  flag,
  is,
  kindsOf,
  listOf,
  oneOf,
  optional,
  readerOf,
  record,
  shape,
  type Validated,
  type Validator,
  where,
} from './wire/messages/message-validators.ts'
export { MAX_CONTROL_DEPTH, SERVER_CONTROL_LIMITS } from './wire/messages/msgpack-validator.ts'
export { packControl } from './wire/messages/pack-control.ts'
export {
  isEventList,
  isRoomId,
  isTravel,
  MAX_BATCH_TICKS,
  MAX_MISSED_EVENTS,
  MAX_SPECTATOR_DELAY_MS,
  parseClientMessage,
  parseServerMessage,
  THROTTLED_TICKS,
} from './wire/messages/parse-control.ts'
export { parseLobbyServerMessage } from './wire/messages/parse-lobby-server-message.ts'
export {
  copyPlain,
  equalPlain,
  getOwn,
  isObject,
  isPlainKey,
  isPlainObject,
  MAX_PLAIN_DEPTH,
  MAX_STRING_BYTES,
  type PlainObject,
  packedKeyBytes,
  setOwn,
  utf8Length,
} from './wire/messages/plain-data.ts'
export { type EpochTriple, epochTag, isEpochTriple, isStaleEpoch, NO_TAG } from './wire/messages/room-epoch.ts'
export { packShortAttributes, unpackShortAttributes } from './wire/messages/short-attributes.ts'
export { lengthened, shortened } from './wire/messages/short-forms.ts'
export { cutText, wellFormed } from './wire/messages/well-formed-unicode.ts'
export { BandwidthProfiler } from './wire/snapshots/bandwidth-profiler.ts'
export { parsePrior } from './wire/snapshots/compression-prior.ts'
export type { BodyInput, BodyPart } from './wire/snapshots/encoder-input.ts'
export { linearTick } from './wire/snapshots/field-residuals.ts'
export { nextPriorNumber, PRIOR_ENTRY_BYTES } from './wire/snapshots/learned-prior.ts'
export { decodeLifetimes } from './wire/snapshots/lifetime-decoder.ts'
export { LifetimeEncoder } from './wire/snapshots/lifetime-encoder.ts'
export { hasPrivateChanges } from './wire/snapshots/private-state-codec.ts'
export { type DecodeStatus, SnapshotDecoder } from './wire/snapshots/snapshot-decoder.ts'
export { SnapshotEncoder } from './wire/snapshots/snapshot-encoder.ts'
export type { EventSource } from './wire/snapshots/snapshot-events.ts'
export { Extrapolator, goesOnByItself } from './wire/snapshots/snapshot-extrapolator.ts'
export {
  createFrameHead,
  decodeFrameHead,
  encodeFrameHead,
  type FrameHead,
  MAX_FRAME_HEAD_BYTES,
} from './wire/snapshots/snapshot-header.ts'
export {
  type FieldPlan,
  layoutOf,
  MAX_WINDOW_TICKS,
  type SnapshotLayout,
  type TypePlan,
} from './wire/snapshots/snapshot-layout.ts'
export {
  FRAGMENT_ACK,
  FRAGMENT_HEADER_BYTES,
  FRAGMENT_LAST,
  MAX_SNAPSHOT_BYTES,
  SnapshotReassembler,
} from './wire/snapshots/snapshot-reassembler.ts'
export { packViewPatch, packWholeView } from './wire/views/view-writer.ts'
export { compactTable } from './world/compact-table.ts'
export {
  copyWorld,
  firstDifference,
  isCopiedWhole,
  isSameWorld,
  liveInts,
  saveWorld,
  tablesBase,
} from './world/copy-and-compare.ts'
export { DespawnLog } from './world/despawn-log.ts'
export {
  clearRows,
  copyInts,
  copyRow,
  copyRows,
  equalRun,
  findRow,
  gatherRows,
  teleportsOf,
} from './world/entity-rows.ts'
export {
  EVENT_FIELDS,
  EVENT_INDEX,
  EVENT_KEY,
  EventLog,
  LISTED_EVENTS,
  MAX_EVENTS_PER_TICK,
} from './world/event-log.ts'
export { EMITTER, emitterOf, emitterOffset, readEvent } from './world/event-values.ts'
export { advanceByMotion, extrapolateEntity, moveEntity } from './world/extrapolation.ts'
export { HistoryLifetimes, type WitnessLookup } from './world/history-lifetimes.ts'
export { heldInputOffset, type PlayerInputView, pressOffset, releaseEfforts } from './world/input-view.ts'
export {
  FRACTION_ONE,
  gapBetween,
  gapUnitOf,
  interpolate,
  lerpRaw,
  lerpRow,
  mergeTable,
  shiftRaw,
} from './world/interpolation.ts'
export { type LifeEvent, type Lifetimes, lifetimeWindow, perTickLifetimes, unlistedEvent } from './world/lifetimes.ts'
export { packedLevelOf, useLevel } from './world/load-level.ts'
export type { IdSecret, OpaqueIds } from './world/opaque-id.ts'
export { CIRCLE, type PathSweep, RadiusQuery } from './world/radius-query.ts'
export { maxSnapshots, SnapshotRing } from './world/snapshot-ring.ts'
export { isAfterPress, isKeyOfTick, KEY_ORDINALS, makeKey, seatOfKey } from './world/spawn-key.ts'
export { TickLog } from './world/tick-log.ts'
export { guardUndeclaredProperties } from './world/undeclared-properties.ts'
export {
  FIRST_KEYED_ID,
  invalidateSpatialIndex,
  type SpawnListener,
  type Table,
  type View,
  World,
} from './world/world.ts'
