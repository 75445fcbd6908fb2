/** `tickmesh cluster`: runs shards of the built game on this machine, with bots, and shows them in a live table. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { requireNode } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { BotSwarm } from '../commands/cluster/bot-swarm.ts'
import { ClusterDisplay } from '../commands/cluster/cluster-display.ts'
import { clusterLayout, type LocalCluster, localClusters } from '../commands/cluster/cluster-layout.ts'
import { CLUSTER_HELP, type ClusterSettings, readClusterSettings } from '../commands/cluster/cluster-settings.ts'
import { carryOut, type FindBuild, listen } from '../commands/cluster/keyboard-commands.ts'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { takeBuild } from '../supervisor/build-copies.ts'
import { forgetLocalKey, writeLocalKey } from '../supervisor/local-cluster-key.ts'
import { SharedDatabase } from '../supervisor/shared-database.ts'
import { onShutdownSignal } from '../supervisor/shutdown-signal.ts'
import { Supervisor } from '../supervisor/supervisor.ts'
import { stopWithNpm } from './stop-with-npm.ts'

const POLL_MS = 250
const MATCHES_PER_SHARD = 2
const STAND_INS =
  'Without --database, saves are temporary, no effect is called, and handlers in rules.answers get a refusal.'

interface Running extends LocalCluster {
  readonly supervisor: Supervisor
  say(line: string): void
  isUp: boolean
  bots?: BotSwarm
}

export async function run(
  args: readonly string[],
  findBuild: FindBuild = takeBuild,
  folder = process.cwd(),
): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(CLUSTER_HELP)
    return 0
  }
  requireNode('A cluster')
  const settings = readClusterSettings(args, process.env)
  const { shards, drainMs } = settings
  const build = await findBuild(folder)
  process.env.NODE_ENV ??= 'production'
  const display = new ClusterDisplay()
  const { say } = display
  const killAll = (): void => {
    for (const { supervisor } of clusters) supervisor.killAll()
  }
  const failed = (problem: string): never => {
    killAll()
    console.error(startProblem(problem))
    process.exit(1)
  }
  const database = new SharedDatabase()
  const clusters: Running[] = []
  // A roll deletes the files of the build that it replaces, so each region gets a build of its own.
  const memory = settings.journalDir ?? temporaryFolder()
  const planned = localClusters(settings, memory)
  const scratchDatabase = settings.hasDatabase ? undefined : join(memory, 'saves.db')
  const builds = [build, ...(await Promise.all(planned.slice(1).map(() => findBuild(folder))))]
  for (const [at, cluster] of planned.entries()) {
    const { region, trial } = cluster
    const layout = clusterLayout(cluster.settings, cluster.memory)
    const launch = (number: number) => ({ ...layout(number), trial, scratchDatabase })
    const tell: typeof say = (line, about) => say(region === undefined ? line : `[${region.name}] ${line}`, about)
    const supervisor = new Supervisor({
      shards,
      build: builds[at] ?? build,
      launch,
      drainMs,
      database,
      say: tell,
      failed,
    })
    clusters.push({ ...cluster, supervisor, say: tell, isUp: false })
  }
  for (const line of noticesOf(settings)) say(line)

  let isStopping = false
  /** The cluster to which commands apply. */
  let chosen = 0
  const show = (): void => {
    const shown = clusters.map(({ region, supervisor }, at) => ({
      title:
        region && `region ${region.name}, ${region.rttMs} ms away${at === chosen ? ' (chosen; g for the next)' : ''}`,
      rows: supervisor.rows,
    }))
    display.show(shown, commands)
  }
  const look = (): void => {
    for (const cluster of clusters) {
      if (!isStopping && !cluster.isUp && cluster.supervisor.urls.length >= shards) cameUp(cluster)
      cluster.bots?.follow(gameFileOf(cluster.supervisor), cluster.supervisor.urls)
    }
    if (display.isDue) show()
  }
  const stop = onShutdownSignal({ killAll }, async () => {
    isStopping = true
    say('Stopping …')
    await Promise.all(clusters.map(({ bots }) => bots?.stop()))
    await Promise.all(clusters.map(({ supervisor }) => supervisor.stop()))
    await database.close()
    look()
    process.exit(0)
  })
  const choose = (name: string): string => {
    const names = settings.regions.map((region) => region.name)
    if (names.length === 0) return 'This cluster has no regions. Start it with --regions eu=20,us=110 to try some.'
    const at = name === '' ? (chosen + 1) % names.length : names.indexOf(name)
    if (at < 0) return `There is no region ${name}. Use one of these: ${names.join(', ')}.`
    chosen = at
    return `Commands now apply to the region ${names[at]}.`
  }
  const commands = listen(
    (verb, argument) => {
      const cluster = clusters[chosen]
      if (verb === 'quit') stop()
      else if (verb === 'show') show()
      else if (verb === 'region') say(choose(argument))
      else if (!isStopping && cluster !== undefined)
        void carryOut(cluster.supervisor, findBuild, verb, argument).catch(messageOf).then(cluster.say)
    },
    (shard) => clusters[chosen]?.supervisor.find(shard) !== undefined,
  )
  setInterval(look, POLL_MS)
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, stop)
  // The reader of the output has gone, as after `tickmesh cluster | head`.
  process.stdout.on('error', () => isStopping || stop())
  stopWithNpm()
  return await new Promise<never>(() => {})
}

function noticesOf({ hasDatabase, shards }: ClusterSettings): string[] {
  return [
    hasDatabase ? [] : STAND_INS,
    shards === 1 ? 'With one shard, no other can take over when it dies.' : [],
  ].flat()
}

function cameUp(cluster: Running): void {
  const { settings, supervisor, say } = cluster
  cluster.isUp = true
  // Until the first shards listen, the ports may belong to another cluster.
  writeLocalKey(settings.clusterPort, supervisor.clusterKey)
  process.once('exit', () => forgetLocalKey(settings.clusterPort))
  if (settings.bots > 0) cluster.bots = startBots(settings, supervisor, say)
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-cluster-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}

function gameFileOf({ build }: Supervisor): string {
  return join(build.server, BUILT_GAME)
}

function startBots(settings: ClusterSettings, supervisor: Supervisor, say: (line: string) => void): BotSwarm {
  const { bots: count, shards, sendsMessages, auth } = settings
  const rooms = shards * MATCHES_PER_SHARD
  const plan = { file: gameFileOf(supervisor), urls: supervisor.urls, count, rooms, sendsMessages, auth }
  return new BotSwarm(plan, (line) => say(`[bots] ${line}`))
}

function startProblem(problem: string): string {
  const ports = ' If another cluster runs on this machine, choose other ports with --port and --cluster-port.'
  return `A shard cannot start: ${problem}${problem.includes('PORT_IN_USE') ? ports : ''}`
}
