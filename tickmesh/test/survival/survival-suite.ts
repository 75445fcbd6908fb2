/** The table of docs/operations/keeping-matches.md: each set-up meets each event, with real processes, files and databases. */
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startPostgres } from '../../../test/stores/postgres-process.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { deploymentOf, soon } from './deployment.ts'

const SET_UPS = {
  SQLite: ['one process', 'two shards'],
  PostgreSQL: ['one process', 'two shards', 'a cluster'],
}
const ROOMS = ['a', 'b', 'c', 'd', 'e', 'f']
const dig = (player) => player.request('dig', {}, { timeoutMs: 90_000 })
const count = (text, part) => text.split(part).length - 1

const withBadRoom = (message) => async (deployment) => {
  const victim = await deployment.enter('cursed')
  await deployment.whole()
  victim.send(message, {})
  await soon(() => victim.open).toBe(false)
}

/** After each event, every match must go on exactly where it was. `pid` is the process of the first room. */
const EVENTS = [
  {
    name: 'a stop and start',
    run: (deployment) => deployment.stop().then(() => deployment.start()),
  },
  {
    name: 'a kill of all processes',
    run: (deployment) => deployment.stop('SIGKILL').then(() => deployment.start()),
  },
  {
    name: 'a kill while the rooms resume',
    async run(deployment) {
      await deployment.stop()
      await deployment.start()
      await soon(deployment.text).toMatch(/matches-resumed|room-taken-over/)
      await deployment.stop('SIGKILL')
      await deployment.start()
    },
  },
  {
    name: 'a release that throws in onRestore, and its rollback',
    async run(deployment) {
      await deployment.stop()
      await deployment.start(undefined, 'throws')
      await soon(() => count(deployment.text(), 'was suspended')).toBeGreaterThanOrEqual(ROOMS.length)
      await deployment.stop()
      await deployment.start()
    },
  },
  {
    name: 'the same release and rollback by SIGHUP',
    only: ['two shards'],
    async run({ commands: [supervisor], text }) {
      for (const mistake of ['throws', '']) {
        project.write({ mistake })
        supervisor.process.kill('SIGHUP')
        await supervisor.prints(/roll-done/)
        await soon(text).toContain('was suspended')
      }
    },
  },
  { name: 'a kill of one shard', only: ['two shards', 'a cluster'], run: (_, pid) => process.kill(pid, 'SIGKILL') },
  {
    name: 'a drain that is too short',
    only: ['a cluster'],
    run: ({ commands }, pid) => {
      process.kill(pid, 'SIGTERM')
      return commands.find((each) => each.process.pid === pid).exited
    },
  },
  {
    name: 'a shard that stalls until it is removed',
    only: ['two shards', 'a cluster'],
    async run({ text }, pid) {
      process.kill(pid, 'SIGSTOP')
      await soon(text).toContain('room-taken-over')
      process.kill(pid, 'SIGCONT')
      await soon(text).toContain('life-ended')
    },
  },
  {
    name: 'a room that blocks its shard for 8 s',
    only: ['two shards'],
    async run({ text }, _pid, [player]) {
      rmSync(`${project.folder}/has-stalled`, { force: true })
      player.send('stall', {})
      await soon(text).toContain('life-ended')
    },
  },
  { name: 'an endless loop in another room', run: withBadRoom('hang') },
  { name: 'rejected promises in another room', run: withBadRoom('reject') },
]

let project: SampleProject
let postgres: Awaited<ReturnType<typeof startPostgres>>
let databases = 0

async function prepare(database) {
  project = new SampleProject(undefined, ['pg'])
  project.write({ 'src/server.ts': readFileSync(new URL('mine.ts', import.meta.url), 'utf8') })
  expect(await project.run('build').exited).toBe(0)
  if (database !== 'PostgreSQL') return
  postgres = await startPostgres([])
  await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
}

async function playing(database, setUp) {
  const name = database === 'PostgreSQL' ? `game${++databases}` : undefined
  if (name) await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
  const deployment = await deploymentOf(project, name && `postgres://game:secret@127.0.0.1:${postgres.port}/${name}`)
  await deployment.start(setUp)
  const players = await Promise.all(ROOMS.map(deployment.enter))
  await deployment.whole()
  let digs = 0
  async function allDig() {
    const answers = await Promise.all(players.map(dig))
    digs++
    expect(answers).toMatchObject(ROOMS.map(() => ({ dug: digs, gems: digs })))
    return answers[0].pid
  }
  return { deployment, players, allDig, pid: await allDig() }
}

/** Each set-up has a file of its own, so that CI's tenths share them. With `event`, only that one runs. */
export function survivalSuite(setUp, database, event) {
  const setUps = SET_UPS[database]
  describe(`${setUp} on ${database}`, { timeout: 240_000 }, () => {
    beforeAll(() => prepare(database), 180_000)
    afterAll(() => Promise.all([project?.remove(), postgres?.end()]))

    for (const { name, run } of EVENTS.filter(
      ({ name, only = setUps }) => only.includes(setUp) && name === (event ?? name),
    ))
      it(`keeps every match through ${name}`, async () => {
        const { deployment, allDig, pid, players } = await playing(database, setUp)
        await run(deployment, pid, players)
        await allDig()
      })

    if (event !== undefined) return

    it.each(setUps.filter((next) => next !== setUp))('keeps every match through a change to %s', async (next) => {
      const { deployment, allDig } = await playing(database, setUp)
      await deployment.stop()
      await deployment.start(next)
      await allDig()
    })

    it('resumes no match from an older volume, and keeps the saves', async () => {
      const { deployment, players, allDig } = await playing(database, setUp)
      const { journals } = deployment
      await deployment.stop('SIGKILL')
      cpSync(journals, `${journals}-backup`, { recursive: true, filter: (path) => !path.endsWith('.sock') })
      await deployment.start()
      await allDig()
      await Promise.all(players.map((player) => player.leave()))
      await soon(() => deployment.rooms()).toBe(0)
      await deployment.stop('SIGKILL')
      cpSync(`${journals}-backup`, journals, { recursive: true })
      await deployment.start()
      expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 3 })
    })
  })
}
