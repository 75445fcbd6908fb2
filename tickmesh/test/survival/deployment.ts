/** A built game on one volume, one database and one address, whose set-up a test can change while people play. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'tickmesh/client'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { isRunning } from '../../src/processes/is-process-running.ts'
import { startBackend } from './backend.ts'
import { documentedFlags } from './documented-set-ups.ts'
import { game } from './mine.ts'

export const soon = (read) => expect.poll(read, { timeout: 90_000 })
const KEY = Buffer.alloc(32, 1).toString('base64')

/** Puts the release with this mistake into `dist`. Each is built once. */
export async function release(project, mistake, source = new URL('mine.ts', import.meta.url)) {
  const [dist, kept] = [`${project.folder}/dist/server`, `${project.folder}/releases/${mistake}`]
  if (existsSync(kept)) return cpSync(kept, dist, { recursive: true })
  const code = readFileSync(source, 'utf8')
  project.write({ 'src/server.ts': code.replace("'none'", `'${mistake}'`) })
  const build = project.run('build')
  expect(await build.exited, build.text()).toBe(0)
  cpSync(dist, kept, { recursive: true })
}

/**
 * Without `postgres`, the game saves in SQLite. `source` is the URL of another game than mine.ts. With `added`, the set-ups
 * are those of documented-set-ups.ts, plus these flags.
 */
export async function deploymentOf(project, postgres, { drainMs = 100, source, added } = {}) {
  const backend = await startBackend()
  const volume = added ? `${project.folder}/data` : mkdtempSync(`${tmpdir()}/tickmesh-survival-`)
  const journals = `${volume}/journals`
  const ports = []
  while (ports.length < 6) ports.push(await freePort())
  const seeds = ports.slice(3).map((port) => `127.0.0.1:${port}`)
  const FLAGS = {
    'one process': [[`--matches-dir=${journals}`]],
    'two shards': [[`--matches-dir=${journals}`, '--shards=2']],
    'three shards': [[`--matches-dir=${journals}`, '--shards=3', `--drain-ms=${drainMs}`]],
    'a cluster': ['a', 'b', 'c'].map((name, at) => [
      ...['--cluster=mine', `--name=${name}`, '--found=a,b,c', `--join=${seeds}`, `--cluster-port=${ports[3 + at]}`],
      ...[`--matches-dir=${journals}/shard-${at + 1}`, `--data-dir=${volume}/${name}`, `--drain-ms=${drainMs}`],
    ]),
  }
  function flagsOf(setUp) {
    if (!added) return FLAGS[setUp].map((flags) => ['--keep-matches', ...flags])
    return documentedFlags(setUp, seeds).map((flags) => [...flags, ...added])
  }
  if (added) project.write({ 'cluster.key': KEY })
  const [commands, all] = [[], []]
  const staysDown = new Set()
  let [current, isUp] = ['', false]
  const text = () => all.map((command) => command.text()).join('\n')
  const get = (at, path) => fetch(`http://127.0.0.1:${ports[at]}${path}`).then((answer) => answer.text(), String)

  /** Like a hosting platform, this restarts a process that exits. */
  function launch(at) {
    project.variables.BACKEND = backend.url
    if (added && !postgres) delete project.variables.TICKMESH_DATABASE
    else project.variables.TICKMESH_DATABASE = postgres ?? `${volume}/saves.db`
    if (current === 'a cluster' && !added) project.variables.TICKMESH_CLUSTER_KEY = KEY
    else delete project.variables.TICKMESH_CLUSTER_KEY
    const common = ['--host=127.0.0.1', `--port=${ports[at]}`, '--log-level=info']
    commands[at] = project.run('start', ...common, ...flagsOf(current)[at])
    all.push(commands[at])
    void commands[at].exited.then(() => isUp && !staysDown.has(at) && launch(at))
  }

  const deployment = {
    ...{ volume, journals, text, commands, backend, staysDown },
    journalFolders: () =>
      added && current === 'a cluster' ? ['a', 'b', 'c'].map((name) => `${volume}/${name}/journals`) : [journals],
    url: `ws://127.0.0.1:${ports[0]}`,
    readiness: () => Promise.all(commands.map((_, at) => get(at, '/readyz').then((answer) => answer.trim()))),
    async start(setUp = current, mistake = 'none') {
      await release(project, mistake, source)
      current = setUp
      isUp = true
      for (const at of flagsOf(setUp).keys()) launch(at)
      await deployment.whole()
    },
    async restart(mistake) {
      await deployment.stop()
      await deployment.start(current, mistake)
    },
    /** A rolling update: by SIGHUP, or in a cluster one shard at a time, even if its release is failing. */
    async roll(mistake) {
      await release(project, mistake, source)
      for (const command of [...commands]) {
        command.process.kill(current === 'a cluster' ? 'SIGTERM' : 'SIGHUP')
        await (current === 'a cluster' ? command.exited : command.prints(/roll-done|All shards run the former build/))
        await deployment.whole()
      }
    },
    async whole() {
      for (const at of commands.keys()) {
        await soon(() => get(at, '/readyz')).toMatch(/^ready|^the release is failing/)
        if (added?.includes('--standby=0')) continue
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
    async enter(room) {
      const player = await join(game, deployment.url, { room, auth: room, retryMs: 60_000 })
      onTestFinished(() => void player.leave())
      return player
    },
  }
  onTestFailed(() => void process.stderr.write(text()))
  onTestFinished(async () => {
    await deployment.stop('SIGKILL')
    rmSync(volume, { recursive: true, force: true, maxRetries: 5 })
  })
  return deployment
}
