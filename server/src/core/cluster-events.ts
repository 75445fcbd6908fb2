/**
 * The events that a shard logs about its cluster, with their levels. In the log, each name begins with `cluster-`. What
 * an operator must look at is `warn`. What harms matches or data is `error`. docs/operations/cluster-events.md
 * says what to do about those two.
 */
import type { LogLine } from '../log/log-line.ts'

export const CLUSTER_EVENTS = {
  // The shard and its cluster.
  'life-began': 'info',
  'life-ended': 'warn',
  view: 'info',
  founding: 'warn',
  'no-data-dir': 'info',
  waiting: 'warn',
  stalled: 'warn',
  failed: 'error',
  'membership-unsaved': 'error',
  'membership-saved': 'info',
  'authority-away': 'warn',
  'authority-back': 'info',
  'authority-restored': 'warn',
  // Other shards, and the network between them.
  'seed-not-found': 'warn',
  'cluster-port': 'error',
  'other-key': 'warn',
  'other-version': 'warn',
  'clock-differs': 'warn',
  'far-apart': 'warn',
  'zone-critical': 'warn',
  'zone-is-container': 'warn',
  name: 'warn',
  refused: 'warn',
  tcp: 'warn',
  'no-tcp': 'warn',
  'peer-message-dropped': 'warn',
  // Rooms.
  'room-taken': 'info',
  'room-taken-over': 'info',
  'room-moved': 'info',
  'room-goes-on': 'info',
  'room-upgraded': 'info',
  'room-waits': 'warn',
  'room-displaced': 'warn',
  'room-not-upgraded': 'warn',
  'room-not-kept': 'warn',
  'room-not-moved': 'warn',
  'room-not-listed': 'warn',
  'room-not-opened': 'error',
  'room-lost': 'error',
  'room-not-restored': 'error',
  'cannot-stand-by': 'warn',
  'replay-differs': 'warn',
  'replay-failed': 'error',
  'journal-damaged': 'error',
  'journal-unreadable': 'error',
  'journal-failed': 'error',
  'journal-replaced': 'warn',
  'journal-slow': 'warn',
  'journal-saved': 'info',
} as const satisfies Readonly<Record<string, LogLine['level']>>

export type ClusterEvent = keyof typeof CLUSTER_EVENTS

/** Logs what happened. The message is for people. */
export type NoteEvent = (event: ClusterEvent, message: string) => void
