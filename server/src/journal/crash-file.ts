/** Writes and reads a crash file: one MessagePack map in gzip, whose checksum finds damage. */
import { gunzipSync, gzipSync } from 'node:zlib'
import { NetError } from '@tickmesh/shared'
import {
  decodeControl,
  encodeControl,
  is,
  isRecord,
  listOf,
  MAX_CONTROL_DEPTH,
  optional,
  readerOf,
  record,
} from '@tickmesh/shared/internal'
import type { TriedDelivery } from '../features/deliveries/tried-deliveries.ts'
import type { CrashReport, FailedTick } from '../host/recovery/crash-report.ts'
import type { SentView } from '../interest/sent-views.ts'
import type { LateEntityCopy } from '../room/late-inputs/late-entity-copy.ts'
import type { TickDraws } from '../room/match/room-random.ts'
import type { Keyframe } from '../room/match/standby-stream.ts'
import { isWho } from '../room/players/session-state.ts'
import type { HandledAnswer } from '../room/rules/effect-answers.ts'
import type { LateFailure } from '../room/rules/late-tick-runner.ts'
import { ANY_DATA, COUNT, NAME, STRING } from '../room/state/state-change-validators.ts'

/** Version 1 has no edits and no draws, and its deliveries are among the `answers`. Version 2 has plain data as in journals of format 8. */
const VERSION = 3
const MAX_BYTES = 64 * 1024 * 1024
const MAX_ITEMS = 1_048_576
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: MAX_CONTROL_DEPTH, maxElements: MAX_ITEMS, maxStringBytes: MAX_BYTES }

const BYTES = is((value): value is Uint8Array => value instanceof Uint8Array)
const INTS = listOf(
  is((value): value is number => Number.isInteger(value)),
  MAX_ITEMS,
)
const LATE_FAILURE = record<LateFailure>({
  failed: optional(record<NonNullable<LateFailure['failed']>>({ seat: COUNT, tick: COUNT })),
  entities: listOf(record<LateEntityCopy>({ type: COUNT, columns: INTS, blocks: listOf(INTS, MAX_ITEMS) }), MAX_ITEMS),
})
const FAILED_TICK = record<FailedTick>({
  players: listOf(record<FailedTick['players'][number]>({ seat: COUNT, who: is(isWho), row: INTS }), MAX_ITEMS),
  messages: listOf(
    record<FailedTick['messages'][number]>({ seat: COUNT, index: COUNT, values: is(isRecord) }),
    MAX_ITEMS,
  ),
  answers: optional(
    listOf(record<HandledAnswer>({ name: NAME, data: ANY_DATA, answer: STRING, seat: COUNT }), MAX_ITEMS),
  ),
  deliveries: optional(
    listOf(record<TriedDelivery>({ seat: COUNT, id: STRING, handler: optional(NAME), data: STRING }), MAX_ITEMS),
  ),
  inputs: listOf(INTS, MAX_ITEMS),
  late: optional(LATE_FAILURE),
  draws: optional(record<TickDraws>({ rules: INTS, steps: INTS })),
  views: optional(
    listOf(record<SentView>({ seat: COUNT, tick: COUNT, rows: INTS, lags: INTS, origins: INTS }), MAX_ITEMS),
  ),
})
const readReport = readerOf(
  record<CrashReport>({
    room: NAME,
    cause: is((value): value is string => typeof value === 'string'),
    keyframe: record<Keyframe>({ tick: COUNT, about: BYTES, journal: BYTES, session: BYTES, level: optional(BYTES) }),
    failedTick: optional(FAILED_TICK),
    leftOutOfIdentities: optional(
      listOf(
        is((value): value is string => typeof value === 'string'),
        MAX_ITEMS,
      ),
    ),
  }),
)

export function packCrash(report: CrashReport): Uint8Array {
  return gzipSync(encodeControl({ tickmeshCrash: VERSION, ...report }, LIMITS), { level: 1 })
}

/** Throws MALFORMED. `name` is for its message. */
export function unpackCrash(file: Uint8Array, name: string): CrashReport {
  const content = contentOf(file)
  const version = isRecord(content) ? content.tickmeshCrash : undefined
  if (typeof version === 'number' && version > VERSION)
    throw new NetError('MALFORMED', `${name} is from a later release of Tickmesh.`, "Install the server's release.")
  const report = version === 1 || version === 2 || version === VERSION ? readReport(content) : undefined
  if (report !== undefined) return report
  const remedy = 'Copy the file that the log line "crash-kept" names, in binary mode.'
  throw new NetError('MALFORMED', `${name} is not a crash file, or is damaged.`, remedy)
}

function contentOf(file: Uint8Array): unknown {
  try {
    const decoded = decodeControl(new Uint8Array(gunzipSync(file, { maxOutputLength: MAX_BYTES })), LIMITS)
    return decoded.ok ? decoded.value : undefined
  } catch {
    return undefined
  }
}
