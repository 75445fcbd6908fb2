/** Names that `@tickmesh/shared` exported in earlier releases. Old programs still import them from that package. */
import type { Shape } from './game/inferred-types.ts'
import type * as internal from './internal.ts'

export {
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  advanceByMotion,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  applyPatch,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  assert,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  assertPlain,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  ByteReader,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  ByteWriter,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  blankPrior,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  ChannelLink,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  ClockDiscipline,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  ClockFilter,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  COLUMN_FLAGS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  COLUMN_ID,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  COLUMN_OWNER,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  CONTROL,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  codeFingerprint,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  continueFrom,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  copyPlain,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  copyRow,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  copySnapshots,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  crc32,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  createFrameHead,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  createInputHead,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  createLinkPair,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  DelayLine,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  DeterminismGuard,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  decodeControl,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  decodeFrameHead,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  decodeMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  describeDifference,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  describeEffects,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  diffAttributes,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  EVENT_FIELDS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  EVENT_INDEX,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  EVENT_KEY,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  EventLog,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  Extrapolator,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  encodeControl,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  encodeFrameHead,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  encodeMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  epochTag,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  FLAG_ASLEEP,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  FRACTION_ONE,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  findRow,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  fromRaw,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  fromWebSocketClose,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  goesOnByItself,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  HEADER_COUNTS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  HEADER_TICK,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  hashTick,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  INPUT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  InputCodec,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  InputEncoder,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  InputRing,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  impairLink,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  interpolate,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isCount,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isEpochTriple,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isErrorCode,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isLobbyAttributes,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isLobbyChannel,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isLobbyHello,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isPlainObject,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isRecord,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isRoomId,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isStaleEpoch,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isText,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  isWhole,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  JournalStream,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  JournalWriter,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  linearTick,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_CHANNEL_MESSAGE_BYTES,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_EXTRAPOLATED_TICKS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_FRAME_HEAD_BYTES,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_LOBBY_NAME,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_LOBBY_TEXT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_SPECTATOR_DELAY_MS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  MAX_WINDOW_TICKS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  makePastWorld,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  NativeChannels,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  NO_TAG,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  notDeterministic,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  PastView,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  PeerClock,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  POISON,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  PROTOCOL_VERSION,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  PROVISIONAL_SNAPSHOT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  packControl,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseClientMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseLobbyClientMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseLobbyFilter,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseLobbyHello,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseLobbyServerMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parsePrior,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  parseServerMessage,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  Replica,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  readInputHead,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SEAT_LEVELS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SEAT_PRESENT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SERVER_CONTROL_LIMITS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  Simulation,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SNAPSHOT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SnapshotDecoder,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SnapshotEncoder,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SnapshotRing,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  STAMP_INTS,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  SyncTest,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  seatOfKey,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  TAGGED_SNAPSHOT,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  TELEPORT_MASK,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  TICK_STAMP,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  toRaw,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  toWebSocketClose,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  useNative,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  VirtualScheduler,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  WEBSOCKET_CLOSE_CODES,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  WindowedQuantile,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  World,
  /** @deprecated Import it from `@tickmesh/shared/internal`. */
  worldAtStamp,
} from './internal.ts'

/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledEntity = internal.CompiledEntity
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledField = internal.CompiledField
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledGame = internal.CompiledGame
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledLevel = internal.CompiledLevel
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledMessage = internal.CompiledMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledPress = internal.CompiledPress
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type CompiledRecord = internal.CompiledRecord
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type OpaqueState<O> = internal.OpaqueState<O>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ShapeOf<G> = internal.ShapeOf<G>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type AnyField = internal.AnyField
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type AnyView<S extends Shape> = internal.AnyView<S>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Attributes = internal.Attributes
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type EntityTable<View> = internal.EntityTable<View>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type HeldView<I> = internal.HeldView<I>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type InitOf<F> = internal.InitOf<F>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type PressKeys<I> = internal.PressKeys<I>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ReadonlyAnyView<S extends Shape> = internal.ReadonlyAnyView<S>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ReadonlyEntityView<Name extends string, F> = internal.ReadonlyEntityView<Name, F>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type JournalProblem = internal.JournalProblem
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type JournalNote = internal.JournalNote
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type StreamMode = internal.StreamMode
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type JournalWriterOptions = internal.JournalWriterOptions
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type JournalSink = internal.JournalSink
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ReplicaHead = internal.ReplicaHead
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ChannelLinkOptions = internal.ChannelLinkOptions
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ChannelPort = internal.ChannelPort
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type DelayLineOptions = internal.DelayLineOptions
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LinkImpairments = internal.LinkImpairments
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ImpairmentChange = internal.ImpairmentChange
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Lane = internal.Lane
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Link = internal.Link
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LinkReceiver = internal.LinkReceiver
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LinkPairOptions = internal.LinkPairOptions
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type NativeChannelEvents = internal.NativeChannelEvents
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type NativeChannelPeer = internal.NativeChannelPeer
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type SeatViews = internal.SeatViews
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type SnapshotSource = internal.SnapshotSource
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type SimulationOptions = internal.SimulationOptions
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type QueuedCommand = internal.QueuedCommand
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ClockEstimate = internal.ClockEstimate
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Cancel = internal.Cancel
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Scheduler = internal.Scheduler
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type InputMessageHead = internal.InputMessageHead
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type AttributePatch = internal.AttributePatch
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type AttributesMessage = internal.AttributesMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ClientMessage = internal.ClientMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type HelloMessage = internal.HelloMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type MovedMessage = internal.MovedMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type ServerMessage = internal.ServerMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type WelcomeMessage = internal.WelcomeMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LobbyClientMessage = internal.LobbyClientMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LobbyHello = internal.LobbyHello
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LobbyRoomState = internal.LobbyRoomState
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type LobbyServerMessage = internal.LobbyServerMessage
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Parsed<Message> = internal.Parsed<Message>
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type PlainObject = internal.PlainObject
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type EpochTriple = internal.EpochTriple
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type BodyInput = internal.BodyInput
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type BodyPart = internal.BodyPart & {
  /** @deprecated The encoder takes no selection. Give it worlds that contain only what the client may see. */
  readonly selection?: undefined
}
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type FrameHead = internal.FrameHead
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type DecodeStatus = internal.DecodeStatus
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type EventSource = internal.EventSource
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type FieldPlan = internal.FieldPlan
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type SnapshotLayout = internal.SnapshotLayout
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type TypePlan = internal.TypePlan
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type Table = internal.Table
/** @deprecated Import it from `@tickmesh/shared/internal`. */
export type View = internal.View
