/**
 * Examines a server as it is configured, and says what will not work for players. Requests go only to the server itself,
 * to its public URL, to the shards that `--join` names, to the store of `--authority`, and to the database.
 */

import { checkRuntime } from '../platform/detect-js-runtime.ts'
import type { SecretFile } from '../settings/read-settings.ts'
import type { InnerOptions, ServeOptions } from '../settings/serve-options.ts'
import { type ClockReading, checkClock } from './clock-skew.ts'
import { checkCluster } from './cluster.ts'
import { checkDatabase } from './database.ts'
import type { Finding, Findings } from './finding.ts'
import { checkFiles } from './folders-and-secrets.ts'
import { checkMachine } from './machine.ts'
import { checkPlayerPort } from './player-port.ts'
import { inspectWebRtc } from './webrtc.ts'

export interface Examined {
  readonly options: ServeOptions
  /** The server's public URL. It defaults to the one in the cluster's options. */
  readonly publicUrl?: string | undefined
  /** Files with keys and tokens, which only the server should be able to read. */
  readonly secretFiles?: readonly SecretFile[]
}

const LEVELS = ['problem', 'warning', 'ok']

/** Returns all findings, the worst first. */
export async function examine(examined: Examined): Promise<readonly Finding[]> {
  const findings = await Array.fromAsync(runChecks(examined))
  // Without a public URL, the first of these says more.
  const hidden = findings.some(({ code }) => code === 'NO_PUBLIC_URL') ? 'WAY_UNCHECKED' : undefined
  return findings
    .filter(({ code }) => code !== hidden)
    .sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level))
}

async function* runChecks({ options, secretFiles = [], publicUrl = options.cluster?.url }: Examined): Findings {
  const { webrtc, cluster, database, needsDatabase }: InnerOptions = options
  checkRuntime(options)
  const clocks: ClockReading[] = []
  const isRunning = yield* checkPlayerPort(options, publicUrl, clocks)
  yield* checkMachine(options, isRunning)
  yield* checkFiles(options, secretFiles)
  if (database !== undefined || needsDatabase) yield* checkDatabase(options, isRunning)
  if (webrtc !== undefined) yield inspectWebRtc(options, isRunning)
  const hasOthers =
    cluster !== undefined &&
    (yield* checkCluster({ ...cluster, ...(publicUrl && { url: publicUrl }) }, isRunning, clocks))
  const clock = checkClock(clocks, hasOthers)
  if (clock !== undefined) yield clock
}
