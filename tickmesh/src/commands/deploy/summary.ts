/** The table with which `tickmesh deploy` ends: what this deployment gets. */
import { addCommand } from '@tickmesh/server/internal'
import type { Plan } from './plan.ts'

export const CONSOLE_TOKENS = 'TICKMESH_CONSOLE_CHANGE_TOKENS'

const WHY_KEPT = `These stay as deployed, because your settings would change where the server finds its data or players.
To use your settings, delete the line "# Kept as deployed" in the Dockerfile, and run this command again.`

export interface HostFacts {
  /** The game's host name, if it is known before the first release. */
  readonly site: string | undefined
  /** Completes "Set A=b …". */
  readonly setWhere: string
  /** Completes "WebRTC …". Undefined if the host forwards no UDP. */
  readonly udp?: string
  /** Why WebRTC is off even with a TURN server. */
  readonly whyNoRelay?: string
  readonly cpu?: string
  /** When the server would sleep, and what that saves. Undefined if the host cannot wake it. */
  readonly sleep?: string
  /** Why this host should not run a shard per core. */
  readonly whyOneProcess?: string
  /** What a release does to matches that are not kept. */
  readonly release: string
  /** Old and new containers overlap, and share only PostgreSQL. */
  readonly lacksVolume?: boolean
}

export type Row = readonly [subject: string, text: string]

export function summary(plan: Plan, host: HostFacts): readonly Row[] {
  const { carried, leftOut, kept } = plan.project.settings
  const rows: Row[] = [
    ['Saves', saves(plan)],
    ['A release', release(plan, host)],
    ['A crash', crash(plan, host)],
    ['When empty', whenEmpty(plan, host)],
    ['Transport', transport(plan, host)],
    ['CPU', `${host.cpu ?? ''}\n${processes(plan, host)}`.trim()],
    ['Settings', Object.keys(carried).join(', ')],
    ['Kept', kept.length > 0 ? `${kept.join(', ')}\n${WHY_KEPT}` : ''],
    ...Object.entries(leftOut).map(([name, why]): Row => ['Left out', `${name}, because ${why}.`]),
    [
      'Console',
      `Make a token: openssl rand -hex 16
Set ${CONSOLE_TOKENS}=admin:TOKEN ${host.setWhere}.
Open https://${host.site ?? 'YOUR-ADDRESS'}/dashboard, and enter the token.`,
    ],
  ]
  return rows.filter(([, text]) => text !== '')
}

function whenEmpty({ sleeps }: Plan, { sleep }: HostFacts): string {
  if (sleep === undefined) return 'The server keeps running. On fly, railway and render, it can sleep.'
  const effects = `${sleep}
The first visitor waits for its start. Saves and persistent worlds are kept, but no timers or bots run meanwhile.`
  return sleeps
    ? `The server sleeps ${effects}\nTo keep it running, add --no-sleep --force.`
    : `The server keeps running, so no player waits, and you pay for every hour.\nWith --sleep, it sleeps ${effects}`
}

function release({ keepsMatches }: Plan, host: HostFacts): string {
  if (!keepsMatches) return host.release
  const how = host.lacksVolume ? 'move to the new container through PostgreSQL' : 'pause until the new container is up'
  return `Matches ${how}, and continue.\nIf the new version cannot continue them, they end. "tickmesh diff" tells you beforehand.`
}

function crash({ keepsMatches }: Plan, { lacksVolume }: HostFacts): string {
  if (!keepsMatches) return 'Running matches end, unless a standby takes over.'
  if (lacksVolume) return 'Running matches end, because there is no volume. What the game has saved is kept.'
  return 'The host restarts the server, and matches continue from data/journals on the volume.'
}

function saves({ database, postgres, secrets }: Plan): string {
  if (postgres) return 'In PostgreSQL, at DATABASE_URL.'
  if (secrets.includes('TICKMESH_DATABASE')) return 'In the database that you name in TICKMESH_DATABASE on the host.'
  if (database === 'memory') return 'In memory, as the game asks. Each restart loses all saves.'
  if (database.startsWith('env:'))
    return `In the database that you name in ${database.replace(/^env:\/*/, '')} on the host.`
  // A URL may have a password.
  const place = database.startsWith('postgres') ? 'PostgreSQL' : `${database} on the volume`
  return `In ${place}, unless TICKMESH_DATABASE on the host names another database.`
}

function transport({ project, hasWebRtc }: Plan, { udp, whyNoRelay }: HostFacts): string {
  const { webrtc } = project.options
  if (webrtc === undefined) return 'WebSocket. The game has not turned WebRTC on.'
  if (whyNoRelay) return `WebSocket only, because ${whyNoRelay}.`
  if (udp === undefined)
    return 'WebSocket. This host forwards no UDP, so WebRTC would need a TURN server. The targets compose and fly have UDP.'
  if (!hasWebRtc)
    return `${webrtc === 'auto' ? 'WebSocket only' : 'The server may not start'}, because WebRTC needs a package in "dependencies": ${addCommand('node-datachannel')}`
  return `WebRTC ${udp}, and WebSocket as the fallback.`
}

function processes({ project, mayShard, keepsMatches }: Plan, host: HostFacts): string {
  const chosen = project.settings.carried.TICKMESH_SHARDS
  if (chosen !== undefined) return `As you have set: --shards ${chosen}`
  if (keepsMatches && host.lacksVolume)
    return 'One process, because shards cannot hand matches to the next container. Do not set TICKMESH_SHARDS on the host.'
  const why = project.whyOneProcess ?? host.whyOneProcess ?? (mayShard ? undefined : 'your earlier files ran one')
  if (why !== undefined) return `One process, because ${why}. For several, set TICKMESH_SHARDS to their number.`
  return `One process, or one per core on a machine with more than two cores.
If rooms share variables in your server code, add "--shards off" to the script "start", and run this command again.`
}
