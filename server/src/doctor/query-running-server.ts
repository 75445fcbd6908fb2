/** Talks to the server on its own machine, if it runs already. */
import type { ServeOptions } from '../settings/serve-options.ts'
import { type Finding, ok, problem, warning } from './finding.ts'
import { type HttpClient, localHost } from './network-queries.ts'
import { atPath, type PublicServer } from './url-diagnosis.ts'
import { probeUrl, readProbe, sendProbe } from './url-probes.ts'

const DATABASE_AWAY = /the database has been away[^;\n]*/
const TICKS_LOST = /(?<=^ready, but )(?:overloaded|empty rooms)[^;\n]*/
const SHARD_DOWN = /(?<=^ready, but |^|; )shard-\d+ [^;\n]*/
/** Shards that share a port take connections in turn, and players take some turns. So each is asked this often. */
const ASKS_PER_PROCESS = 4

/** Returns undefined if another program has the port, or a server without this check. */
export async function findRunningServer(options: ServeOptions, ask: HttpClient): Promise<PublicServer | undefined> {
  const { port = 0, host = '0.0.0.0', path = '/tickmesh', tls, ops, cluster } = options
  const name = localHost(host).replace(/^.*:.*$/, '[$&]')
  const base = atPath(new URL(`${tls === undefined ? 'http' : 'https'}://${name}:${port}`), path)
  if ((await sendProbe(base, ask)).visited === undefined) return undefined
  const token = typeof ops?.metrics === 'object' ? ops.metrics.token : undefined
  const headers: Record<string, string> = token === undefined ? {} : { Authorization: `Bearer ${token}` }
  const ready = await ask(atPath(base, '/readyz'), { headers })
  const notReady = ready.status === 200 ? '' : ready.status === 503 ? ready.body.trim() : undefined
  return {
    path,
    port,
    ingress: cluster && (cluster.ingress ?? 'redirect'),
    isRunning: true,
    notReady,
    trouble: ready.status === 200 ? troubleIn(ready.body) : undefined,
    async arrived(mark) {
      const processes = new Set<string>()
      for (let asked = 0; asked < ASKS_PER_PROCESS * Math.max(1, processes.size); asked++) {
        const answer = await ask(probeUrl(base, mark), { headers })
        if (answer.failure !== undefined) throw new Error(answer.failure)
        const read = readProbe(answer)
        if (read === undefined)
          throw new Error(`the server at ${base.origin} does not say what arrived (status ${answer.status})`)
        if (read.visit !== undefined) return read.visit
        processes.add(read.server)
      }
      return undefined
    },
  }
}

/** Returns the worst trouble that an answer of `/readyz` names. The authority has a check of its own. */
export function troubleIn(answer: string): string | undefined {
  return (DATABASE_AWAY.exec(answer) ?? SHARD_DOWN.exec(answer) ?? TICKS_LOST.exec(answer))?.[0]
}

/** What to do about the reasons that `/readyz` gives, by their first words. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/^starting/, 'Run this again in a few seconds.'],
  [/^(draining|closed)/, 'It is about to end. Start it again, unless another server takes its place.'],
  [/^not in the cluster/, 'Start the other shards, and fix the problems that this check reports for them.'],
  [/^the release is failing/, 'Roll back. Its log has the error, in the lines whose event ends in "-failed".'],
  [/^full/, 'Raise --max-connections if the machine has time for more players, or add a server.'],
  [
    /^overloaded/,
    'Its ticks take too long. Add a server, or a machine with faster cores, or let fewer players into a room.',
  ],
  [/^empty rooms/, 'Let empty rooms end sooner (--room-idle-ms), let nothing move in them, or add a server.'],
  [/^unsteady/, 'Look for CPU limits, swapping, and other programs that keep the machine busy.'],
]

/** `notReady` is the reason, or '' if the server takes new players. */
export function checkReadiness(notReady: string, trouble?: string): Finding {
  if (notReady !== '') {
    const message = `The server runs, but takes no new players: ${notReady}.`
    return problem('NOT_READY', message, 'Load balancers send players elsewhere.', remedyFor(notReady))
  }
  if (trouble === undefined) return ok('READY', 'The server runs, and takes new players.')
  if (DATABASE_AWAY.test(trouble)) {
    const effect = 'Matches continue, but nothing is saved, and players cannot join.'
    const remedy =
      'Bring the database back, or give it room to write. Do not restart the server, or it loses what is not saved.'
    return problem('DATABASE_AWAY', `The server runs, but ${trouble}.`, effect, remedy)
  }
  if (SHARD_DOWN.test(trouble)) {
    const effect = 'The other shards have its players, and may not survive another loss.'
    return warning('SHARD_DOWN', `The server runs, but ${trouble}.`, effect, remedyFor(trouble))
  }
  const effect = trouble.startsWith('empty')
    ? 'Timers of empty rooms run late, and these rooms end later. Players are not affected.'
    : 'Players see jerks.'
  return warning('BUSY', `The server takes new players, but is too busy: ${trouble}.`, effect, remedyFor(trouble))
}

function remedyFor(reason: string): string {
  return REMEDIES.find(([start]) => start.test(reason))?.[1] ?? 'Look at the log of the server.'
}
