/** The options of a shard of `tickmesh start --shards`, which gets its players from the supervisor's port. */
import type { Socket } from 'node:net'
import { resolve } from 'node:path'
import type { ServeOptions, Variables } from '@tickmesh/server/authors'
import { type InnerOptions, journalDirOf, journalFolder, type SharedPort } from '@tickmesh/server/internal'
import { startOptions } from '../project/built-game.ts'
import { ProjectError } from '../project/project-error.ts'
import { behindTunnel, SHARE } from '../share/share.ts'
import { framedBy, type PageOptions } from '../static-page/page-headers.ts'
import type { Calls } from './calls.ts'
import type { ShardCalls, ShardRole, SupervisorCalls, SupervisorMessage } from './messages.ts'
import { portOfShard, takeShardUrl, withOwnPage } from './shard-url.ts'

const CLUSTER = 'machine'
const ANSWER_MS = 10_000
/** Options of a cluster that reaches beyond this machine, with their flags. */
const FOR_MACHINES = {
  join: 'join',
  found: 'found',
  authority: 'authority',
  advertise: 'advertise',
  name: 'name',
  port: 'cluster-port',
}

type SharingOptions = ServeOptions & { readonly shardUrl: URL | undefined }

/** Reads flags and variables. Throws for settings that cannot work with `--shards`. */
export function sharingOptions(own: ServeOptions, given: readonly string[], variables: Variables): SharingOptions {
  const { shardUrl, args } = takeShardUrl(
    given.filter((arg) => arg !== SHARE),
    variables,
  )
  const options = startOptions({ ...own, cluster: { cluster: CLUSTER, ...own.cluster } }, args, variables)
  const { cluster = {}, agones } = options
  const [, flag] = Object.entries(FOR_MACHINES).find(([name]) => name in cluster) ?? []
  if (flag !== undefined || agones)
    throw new ProjectError(
      `--${flag ?? 'agones'} does not work with --shards, which makes a cluster of this machine alone. Leave one of them out.`,
    )
  return { ...(given.includes(SHARE) ? behindTunnel(options, shardUrl && '--shard-url') : options), shardUrl }
}

/** Has the supervisor open its port, and returns the options for `serve`. `own` gets this shard's metrics. */
export async function sharePort(
  { shardUrl, ...options }: SharingOptions,
  ownPage: PageOptions,
  { number, sharing }: ShardRole,
  supervisor: Calls<SupervisorCalls>,
  own: ShardCalls,
): Promise<InnerOptions> {
  const { port = 0, host, tls, logLevel } = options
  // The supervisor remembers the members, so shards need no data folder.
  const { dataDir: _dataDir, standby, ...cluster } = options.cluster ?? { cluster: CLUSTER }
  const dir = journalDirOf(options)
  // A new build may run in another folder than the supervisor.
  const base = standby?.journalDir === undefined && dir ? await supervisor.ask('folder', null, ANSWER_MS) : ''
  const journalDir = dir && resolve(base, dir)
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
    port: await supervisor.ask('setUp', { port, host, hasTls, logLevel, journalDir, page }, ANSWER_MS),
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
      ...cluster,
      name: `shard-${number}`,
      host: '127.0.0.1',
      port: sharing?.clusterPort ?? 0,
      // The supervisor cannot read in an encrypted connection which shard it asks for.
      ...(hasTls && ownPort === undefined && { ingress: 'proxy' }),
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
