/** The options of a shard of `tickmesh start --shards`, which gets its players from the supervisor's port. */
import type { Socket } from 'node:net'
import { resolve } from 'node:path'
import type { ServeOptions, Variables } from '@tickmesh/server'
import {
  examineSettings,
  type InnerOptions,
  journalDirOf,
  journalFolder,
  type SharedPort,
} from '@tickmesh/server/internal'
import type { ProcessRpc } from '../processes/process-rpc.ts'
import { formerJournalDirOf } from '../project/former-journal-folder.ts'
import { startOptions } from '../project/load-built-game.ts'
import { ProjectError } from '../project/project-error.ts'
import { keepByDefault } from '../project/restart-persistence-default.ts'
import { behindTunnel, SHARE } from '../share/share-by-tunnel.ts'
import { framedBy, type PageOptions } from '../static-page/page-headers.ts'
import type { ShardCalls, ShardRole, SupervisorCalls, SupervisorMessage } from './ipc-messages.ts'
import { clusterOfShard, joinsMachines } from './multi-machine.ts'
import { portOfShard, takeShardUrl, withOwnPage } from './shard-url.ts'

const CLUSTER = 'machine'
const ANSWER_MS = 10_000
/** Options that only a cluster of several machines has, with their flags. */
const FOR_MACHINES = { found: 'found', advertise: 'advertise', name: 'name', port: 'cluster-port' }

type SharingOptions = ServeOptions & {
  readonly shardUrl: URL | undefined
  readonly formerJournalDir?: string | undefined
}

/** Reads flags and variables. Throws for settings that cannot work with `--shards`. */
export function sharingOptions(own: ServeOptions, given: readonly string[], variables: Variables): SharingOptions {
  const { shardUrl, args } = takeShardUrl(
    given.filter((arg) => arg !== SHARE),
    variables,
  )
  const options = startOptions(asShard(own), args, variables)
  const { cluster = {}, agones } = options
  const [, flag] = Object.entries(FOR_MACHINES).find(([name]) => name in cluster) ?? []
  if (agones) throw new ProjectError('--agones does not work with --shards. Leave one of them out.')
  if (flag !== undefined && !joinsMachines(options))
    throw new ProjectError(
      `--${flag} does not work with --shards in a cluster of this machine alone. Leave it out, or add --join or --authority.`,
    )
  const notForTunnels = joinsMachines(options) ? '--join or --authority' : shardUrl && '--shard-url'
  return { ...(given.includes(SHARE) ? behindTunnel(options, notForTunnels) : options), shardUrl }
}

/**
 * Like a single server, shards keep no matches if their folder is read-only or in use. On one machine, the journals
 * replace the standbys.
 */
export async function withSharedJournals(
  given: SharingOptions,
  supervisor: ProcessRpc<SupervisorCalls>,
): Promise<SharingOptions> {
  const isOneMachine = !joinsMachines(given)
  const added = keepByDefault(given, isOneMachine)
  if (!isOneMachine && added === undefined) return given
  const kept = { ...given, ...added }
  const dir = journalDirOf(kept)
  if (dir === undefined) return given
  if (!(await supervisor.ask('lockJournals', dir, ANSWER_MS))) return withoutJournals(given)
  if (!isOneMachine) return { ...kept, formerJournalDir: formerJournalDirOf(given) }
  const { cluster = { cluster: CLUSTER } } = kept
  return { ...kept, cluster: { ...cluster, standby: { ...cluster.standby, holders: cluster.standby?.holders ?? 0 } } }
}

function withoutJournals(options: SharingOptions): SharingOptions {
  const { cluster } = options
  const { journalDir: _journalDir, ...standby } = cluster?.standby ?? {}
  return { ...options, keepMatches: false, ...(cluster && { cluster: { ...cluster, standby } }) }
}

/** Whether the settings lead to other machines. Unlike `sharingOptions`, this logs nothing. */
export function leadsToMachines(own: ServeOptions, args: readonly string[], variables: Variables): boolean {
  return joinsMachines(examineSettings(args, variables, asShard(own), 'skip').merged)
}

function asShard(own: ServeOptions): ServeOptions {
  return { ...own, cluster: { cluster: CLUSTER, ...own.cluster } }
}

/** Has the supervisor open its port, and returns the options for `serve`. `own` gets this shard's metrics. */
export async function sharePort(
  { shardUrl, formerJournalDir, ...options }: SharingOptions,
  ownPage: PageOptions,
  { number, sharing }: ShardRole,
  supervisor: ProcessRpc<SupervisorCalls>,
  own: ShardCalls,
): Promise<InnerOptions> {
  const { port = 0, host, tls, logLevel } = options
  const given = options.cluster ?? { cluster: CLUSTER }
  const { dataDir: _dataDir, standby, ...cluster } = given
  const hasOtherMachines = joinsMachines(options)
  const member = hasOtherMachines ? clusterOfShard(given, host, { number, shards: sharing?.shards ?? 1 }) : undefined
  const dir = journalDirOf(options)
  // A new build may run in another folder than the supervisor.
  const base = await supervisor.ask('folder', null, ANSWER_MS)
  const journalDir = dir && resolve(standby?.journalDir === undefined ? base : '', dir)
  const page = framedBy(ownPage, options.frameAncestors)
  const hasTls = tls !== undefined
  let take = (socket: Socket): void => void socket.destroy()
  let trouble = `shard-${number} is starting`
  process.on('message', (message: SupervisorMessage, socket: Socket | undefined) => {
    if (message.t === 'trouble') trouble = message.text
    if (message.t !== 'connection' || socket === undefined) return
    socket.on('error', () => socket.destroy())
    // As for a connection that an HTTP server accepts: a client may end its side, and still wait for the answer.
    socket.allowHalfOpen = !hasTls
    if (message.head !== '') socket.unshift(Buffer.from(message.head, 'latin1'))
    take(socket)
  })
  const ownPort = shardUrl && portOfShard(shardUrl, number)
  const sharedPort: SharedPort = {
    own: ownPort,
    shards: sharing?.shards,
    port: await supervisor.ask(
      'setUp',
      { port, host, hasTls, logLevel, journalDir, formerJournalDir, page, hasOtherMachines },
      ANSWER_MS,
    ),
    hasOtherMachines,
    query: `?shard=${number}`,
    onConnection(next) {
      take = next
    },
    shareMetrics(render) {
      own.metrics = render
      return () => supervisor.ask('allMetrics', undefined, ANSWER_MS)
    },
    trouble: () => trouble,
  }
  return {
    ...options,
    ...(shardUrl && { origins: withOwnPage(options.origins, shardUrl, sharedPort.port) }),
    ...withOwnUdpPort(options, number),
    sharedPort,
    cluster: {
      // On a single machine, the supervisor remembers the members, so shards need no data folder.
      ...(member === undefined
        ? { ...cluster, name: `shard-${number}`, host: '127.0.0.1', port: sharing?.clusterPort ?? 0 }
        : { ...member, dataDir: resolve(base, member.dataDir) }),
      // The supervisor cannot read in an encrypted connection which shard it asks for.
      ...(hasTls && ownPort === undefined && !hasOtherMachines && { ingress: 'proxy' }),
      ...(ownPort && { url: ownPort.url }),
      standby: { ...standby, ...(journalDir && { journalDir: journalFolder(journalDir, number) }) },
    },
  }
}

/** Processes cannot share a UDP port. So if WebRTC has a single port, each further shard takes the next one. */
function withOwnUdpPort({ webrtc }: ServeOptions, number: number): Pick<ServeOptions, 'webrtc'> {
  if (typeof webrtc !== 'object') return {}
  const { portRange, publicPort } = webrtc
  if (portRange === undefined || portRange.begin !== portRange.end) return {}
  const port = portRange.begin + number - 1
  const mapped = publicPort === undefined ? {} : { publicPort: publicPort + number - 1 }
  return { webrtc: { ...webrtc, portRange: { begin: port, end: port }, ...mapped } }
}
