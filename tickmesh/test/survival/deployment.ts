/**
 * A built game on one volume, one database and one address, whose set-up a test can change while people play. Tests run
 * concurrently, so a deployment uses its test's context, and never the global hooks or `expect.poll`.
 */
import { join } from 'tickmesh/client'
import { afterAll, beforeAll } from 'vitest'
import { findServer } from '../../../scripts/install/servers.mjs'
import { freePorts } from '../../../scripts/rigs/free-ports.ts'
import { type PostgresProcess, startPostgres } from '../../../test/stores/postgres-process.ts'
import { isRunning } from '../../src/processes/is-process-running.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { startBackend } from './backend.ts'
import { Builds } from './builds.ts'
import { CLUSTER, documentedFlags } from './documented-set-ups.ts'

const KEY = Buffer.alloc(32, 1).toString('base64')

/**
 * Call it at the top of a test file, with the URL of a game's module. It returns the function that gives a test its own
 * deployment: a documented set-up plus `flags`, on SQLite or with `hasPostgres`.
 */
export function deploymentsOf(source) {
  const builds = new Builds(source)
  let postgres: PostgresProcess | undefined
  let databases = 0

  beforeAll(async () => {
    if (findServer('postgres') === undefined) return
    postgres = await startPostgres([])
    await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
  })
  afterAll(() => Promise.all([builds.remove(), postgres?.end()]))

  async function newDatabase() {
    const name = `game${++databases}`
    await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
    return { url: `postgres://game:secret@127.0.0.1:${postgres.port}/${name}`, sql: (text) => postgres.sql(text, name) }
  }

  return async (context, { flags = [], hasPostgres = false }) => {
    context.skip(hasPostgres && postgres === undefined, 'there is no PostgreSQL')
    const { game } = await import(source.href)
    return deploymentOf(context, { game, builds, flags, database: hasPostgres ? await newDatabase() : undefined })
  }
}

async function deploymentOf({ expect, onTestFailed, onTestFinished }, { game, builds, flags, database }) {
  const soon = (read, options) => expect.poll(read, { timeout: 90_000, interval: 100, ...options })
  const backend = await startBackend()
  const project = SampleProject.light(undefined, ['pg'])
  project.write({ 'cluster.key': KEY })
  Object.assign(project.variables, { BACKEND: backend.url }, database && { TICKMESH_DATABASE: database.url })
  const volume = `${project.folder}/data`
  const ports = await freePorts(3)
  const seeds = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const [commands, all, players] = [[], [], []]
  const staysDown = new Set()
  let [current, isUp] = ['', false]
  const text = () => all.map((command) => command.text()).join('\n')
  const get = (at, path) =>
    fetch(`http://127.0.0.1:${ports[at]}${path}`)
      .then((answer) => answer.text())
      .catch(String)

  /** Like a hosting platform, this restarts a process that exits. */
  function launch(at) {
    const common = ['--host=127.0.0.1', `--port=${ports[at]}`, '--log-level=info']
    commands[at] = project.run('start', ...common, ...documentedFlags(current, seeds)[at], ...flags)
    all.push(commands[at])
    void commands[at].exited.then(() => isUp && !staysDown.has(at) && launch(at))
  }

  const deployment = {
    ...{ project, volume, database, text, commands, backend, staysDown, soon },
    journalFolders: () =>
      (current === CLUSTER ? ['a/', 'b/', 'c/'] : ['']).map((shard) => `${volume}/${shard}journals`),
    readiness: () => Promise.all(commands.map((_, at) => get(at, '/readyz').then((answer) => answer.trim()))),
    async start(setUp = current, mistake = 'none') {
      await builds.install(mistake, project)
      current = setUp
      isUp = true
      for (const at of documentedFlags(setUp, seeds).keys()) launch(at)
      await deployment.whole()
    },
    async restart(mistake) {
      await deployment.stop()
      await deployment.start(current, mistake)
    },
    /** A rolling update: by SIGHUP, or in a cluster one shard at a time, even if its release is failing. */
    async roll(mistake) {
      await builds.install(mistake, project)
      for (const command of [...commands]) {
        command.process.kill(current === CLUSTER ? 'SIGTERM' : 'SIGHUP')
        await (current === CLUSTER ? command.exited : command.prints(/roll-done|All shards run the former build/))
        await deployment.whole()
      }
    },
    async whole() {
      for (const at of commands.keys()) {
        await soon(() => get(at, '/readyz')).toMatch(/^ready|^the release is failing/)
        if (flags.includes('--standby=0')) continue
        await soon(() => get(at, '/metrics')).not.toMatch(/^\w+rooms_unsafe\S* [1-9]/m)
      }
    },
    /** The sum of a metric over all shards. */
    async metric(name) {
      const metrics = await Promise.all(commands.map((_, at) => get(at, '/metrics')))
      return [...metrics.join('\n').matchAll(new RegExp(`^tickmesh_${name}(?:\\{.*\\})? (\\d+)`, 'gm'))].reduce(
        (sum, [, count]) => sum + Number(count),
        0,
      )
    },
    async stop(signal = 'SIGTERM') {
      isUp = false
      const stopping = commands.splice(0)
      const shards = stopping.flatMap((each) =>
        [...each.text().matchAll(/runs as process (\d+)/g)].map(([, pid]) => Number(pid)),
      )
      if (signal === 'SIGKILL') for (const pid of shards.filter(isRunning)) process.kill(pid, signal)
      for (const each of stopping) each.process.kill(signal)
      await Promise.all(stopping.map(({ exited }) => exited))
    },
    /** Joins a room. Unless `options` has `auth`, the player's account id is the room's name. */
    async enter(room, options = {}) {
      const player = await join(game, `ws://127.0.0.1:${ports[0]}`, { room, auth: room, retryMs: 60_000, ...options })
      players.push(player)
      return player
    },
  }
  onTestFailed(() => void process.stderr.write(text()))
  onTestFinished(async () => {
    for (const player of players) void player.leave()
    await deployment.stop('SIGKILL')
    backend.close()
    await project.remove()
  })
  return deployment
}
