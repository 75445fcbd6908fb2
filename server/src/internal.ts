/** `@tickmesh/server/internal`: what the commands of `tickmesh` need of the server. Games cannot rely on it. */

export { joinAddress } from './cluster/gossip/addresses.ts'
export { advertisedHost, CLUSTER_PORT, checkClusterOptions, splitHostPort } from './cluster/net/cluster-options.ts'
export { DEFAULT_LIMITS } from './connections/limits.ts'
export { isThisMachine } from './connections/local-client-detector.ts'
export { mismatchOf } from './connections/version-mismatch.ts'
export { DEFAULT_DATABASE } from './database/default-database.ts'
export { ownFile } from './database/sqlite-lock-socket.ts'
export type { DevMatches, ResumedMatches } from './dev/dev-matches.ts'
export { askDoctor, examineServer } from './doctor/doctor.ts'
export { namesInEnvFiles } from './env/env-files.ts'
export { processVariable, utf8Text } from './env/normalize-setting.ts'
export { pastOf } from './features/console/replay-buffer-controller.ts'
export type { CrashReport } from './host/recovery/crash-report.ts'
export { releaseFailureOf } from './host/recovery/release-health.ts'
export { CRASH, DEFAULT_JOURNAL_DIR, FILES_BESIDE_JOURNALS, JOURNAL_FILES, SHARD_FOLDER } from './journal/file-names.ts'
export { gatherJournals, journalFolder, moveJournals } from './journal/shard-folders.ts'
export { otherRuntime, requireNode } from './platform/detect-js-runtime.ts'
export { announceHangLimit, DEFAULT_HANG_MS, onHangLimit } from './platform/hang-limit.ts'
export { addCommand, installerOf, isWorkspace, LOCK_FILES, workspaceAbove } from './platform/package-manager.ts'
export { VERSION } from './platform/version.ts'
export { RealTickTimer } from './real-timer.ts'
export type { WithRoutes } from './routes-api.ts'
export { takeFlags } from './settings/custom-flags.ts'
export { variableFor } from './settings/env-variables.ts'
export { journalDirOf, outboxFileOf, withJournalDirKept } from './settings/journal-dir.ts'
export { serverNeedsDatabase } from './settings/needs-database.ts'
export { examineSettings, readFlags } from './settings/read-settings.ts'
export type { InnerOptions } from './settings/serve-options.ts'
export { SETTINGS } from './settings/settings-table.ts'
export {
  type ReleaseReport,
  shardSummaryOf,
} from './shard/cluster-admin.ts'
export { isPlayerKey } from './store/row-key.ts'
export { UNKNOWN_OPERATION } from './store/unknown-operation.ts'
export { portInUse } from './transport/listener.ts'
export type { SharedPort } from './transport/shared-port.ts'
export { WsTransport } from './transport/ws-transport.ts'

/** Only `tickmesh dev` needs this code. */
export const loadDevMatches = async () => (await import('./dev/dev-matches.ts')).DevMatches
export const loadCrashReader = async () => (await import('./journal/crash-file.ts')).unpackCrash
export { memoryLimitsReader } from './platform/container-limits.ts'
export { type MemoryLimit, tightestOf } from './platform/memory-limits.ts'
export { watchForHangs } from './platform/watchdog.ts'
export { bytesForRooms } from './tick/memory-headroom.ts'
export { acceptsEncoding } from './transport/accepts-encoding.ts'
