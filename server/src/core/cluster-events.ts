/**
 * The events that a shard logs about its cluster, with their levels. In the log, each name begins with `cluster-`. What
 * an operator must look at is `warn`. What harms matches or data is `error`. `npm run reference` lists
 * the comments of those two.
 */
import type { LogLine } from '../log/log-line.ts'

export const CLUSTER_EVENTS = {
  // The shard and its cluster.
  'life-began': 'info',
  /**
   * The shard is no longer a member, and rejoins automatically. Look for an earlier `cluster-stalled`, or else check
   * the network.
   */
  'life-ended': 'warn',
  view: 'info',
  /**
   * The shard is set to start a cluster alone, but its saved membership has other shards. Pass their addresses to
   * `--join`. If they are gone for good, [bootstrap again](docs/operations/cluster.md#loss-of-quorum).
   */
  founding: 'warn',
  'no-data-dir': 'info',
  /**
   * The shard gets no lease from a quorum. Start the shards that the message lists. If they are running, check that
   * all have the same `--found`. If they are gone for good,
   * [bootstrap again](docs/operations/cluster.md#loss-of-quorum).
   */
  waiting: 'warn',
  /**
   * The process was blocked or got no CPU. Look for code that blocks the event loop, CPU limits, swapping, busy
   * processes or a VM migration.
   */
  stalled: 'warn',
  /** A bug in Tickmesh. The shard rejoins. Report it, with the log line. */
  failed: 'error',
  /**
   * `--data-dir` is not writable. Make it writable. Until `cluster-membership-saved`, restart the shard only while
   * most others are running.
   */
  'membership-unsaved': 'error',
  'membership-saved': 'info',
  /**
   * The tie-breaker is unavailable. Repair [the store](docs/operations/authority.md#when-the-store-fails). Until then,
   * two shards cannot fail over.
   */
  'authority-away': 'warn',
  'authority-back': 'info',
  /** The tie-breaker lost data. Unless you restored a backup, check that its writes are durable. */
  'authority-restored': 'warn',
  // Other shards, and the network between them.
  /**
   * A `--join` name does not resolve. Check DNS; in Kubernetes, the namespace and the Service's
   * `publishNotReadyAddresses`.
   */
  'seed-not-found': 'warn',
  /** A socket on the cluster port failed. Restart the shard if others lose contact with it. */
  'cluster-port': 'error',
  /**
   * A host seems to use a different cluster key. Use the same key file on all shards. If the host is not a shard,
   * block it.
   */
  'other-key': 'warn',
  /** A shard runs a release of Tickmesh with another protocol, and is refused. Stop all shards of the older release. */
  'other-protocol': 'error',
  /** A peer's message could not be decoded. Finish the rolling update. */
  'other-version': 'warn',
  /** This machine's clock is skewed. Run NTP or chrony on all machines. */
  'clock-differs': 'warn',
  /**
   * Round trips to a peer take more than 20 ms. Keep a cluster within one region. If it is, look for an overloaded
   * shard or network.
   */
  'far-apart': 'warn',
  /**
   * For a minute, one of several zones has had so many voters that its loss would cost the quorum. Run shards in
   * [three or more zones](docs/operations/cluster-settings.md#zones-and-weights).
   */
  'zone-critical': 'warn',
  /** The zone defaults to the host name, which here names a container. Set `--zone` to the machine's name. */
  'zone-is-container': 'warn',
  /** Two shards have the same name. Give each its own `--name`. */
  name: 'warn',
  /** A peer belongs to another cluster. Give both the same `--cluster`, or fix `--join`. */
  refused: 'warn',
  /** A peer responds over TCP, but not over UDP. Open the cluster port for UDP. */
  tcp: 'warn',
  /** A peer does not respond over TCP. Open the cluster port for TCP, or restart the peer if it hangs. */
  'no-tcp': 'warn',
  /** A peer reads too slowly, or not at all. Check that peer, and the path to it. */
  'peer-message-dropped': 'warn',
  // Rooms.
  'room-taken': 'info',
  'room-taken-over': 'info',
  'room-moved': 'info',
  'room-goes-on': 'info',
  'room-upgraded': 'info',
  /**
   * A room may have blocked or crashed its shard, so its standby
   * [waits for that shard](docs/operations/keeping-matches.md#a-bad-room). Read that shard's log, and let your
   * platform restart it.
   */
  'room-waits': 'warn',
  /**
   * A shard has returned [after its room's name was reused](docs/operations/keeping-matches.md#restart-of-all-shards),
   * so its match ends with its hooks. Start shards together.
   */
  'room-displaced': 'warn',
  /**
   * A match cannot be converted to the new version, and stays on its old shard until the drain ends. See
   * [what prevents an upgrade](docs/recipes/upgrading.md#what-prevents-an-upgrade).
   */
  'room-not-upgraded': 'warn',
  /**
   * A room could not be preserved while its shard rejoined. The level is `error` if a stopping server cannot write the
   * room's last state.
   */
  'room-not-kept': 'warn',
  /** A room could not be migrated. */
  'room-not-moved': 'warn',
  /** A room could not be listed in the lobby. */
  'room-not-listed': 'warn',
  /** A room failed to start. Fix the logged error, usually in the game's setup code. */
  'room-not-opened': 'error',
  /**
   * The room's owner and all its standbys are gone. See [the guarantees](docs/manual/guarantees.md), and consider
   * `--standby 2`.
   */
  'room-lost': 'error',
  /**
   * After a restart, no shard resumed a match from its journal.
   * [Restore it from its file](docs/operations/keeping-matches.md#restart-of-all-shards), if you need it.
   */
  'room-not-restored': 'error',
  /** A room could not be replicated. */
  'cannot-stand-by': 'warn',
  /** A journal of 0.8.0 or earlier has inputs, and their replay gave another state. Make the steps deterministic. */
  'replay-differs': 'warn',
  /** This shard could not resume a match from its replica. Any other shard with one tries next. Report it as a bug. */
  'replay-failed': 'error',
  /** A journal is corrupt. Check the disk; restore the file from a backup. */
  'journal-damaged': 'error',
  /** A journal cannot be read. Check the disk; restore the file from a backup. */
  'journal-unreadable': 'error',
  /**
   * The journals' folder is not writable. Make it writable. Until then,
   * [kept matches wait](docs/operations/keeping-matches.md#when-something-fails).
   */
  'journal-failed': 'error',
  /**
   * [An ended match's journal](docs/operations/keeping-matches.md#when-something-fails) cannot be renamed. Check the
   * disk.
   */
  'journal-replaced': 'warn',
  /** A write takes over a second. Check the disk. */
  'journal-slow': 'warn',
  'journal-saved': 'info',
} as const satisfies Readonly<Record<string, LogLine['level']>>

export type ClusterEvent = keyof typeof CLUSTER_EVENTS

/** Logs what happened. The message is for people. */
export type NoteEvent = (event: ClusterEvent, message: string) => void
