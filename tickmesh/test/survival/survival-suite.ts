/** A game with `--keep-matches` meets each event in each set-up, with real processes, files and databases. */
import { cpSync, rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { startPostgres } from '../../../test/stores/postgres-process.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { deploymentOf, release, soon } from './deployment.ts'
import { dig, ROOMS, startMatches } from './running-matches.ts'

const SET_UPS = {
  SQLite: ['one process', 'two shards'],
  PostgreSQL: ['one process', 'two shards', 'a cluster'],
}
const SHARDED = ['two shards', 'a cluster']

/** There was no deploy, so the room must end and pay without being suspended. */
const withBadRoom =
  (message) =>
  async (deployment, { owed }) => {
    const victim = await deployment.enter('cursed')
    await deployment.whole()
    victim.send(message, {})
    await soon(() => victim.open).toBe(false)
    owed.push('cursed: wage for 0', 'cursed: result')
  }

/** `deploy` is the deployment's `restart` or `roll`. */
const withBadRelease =
  (mistake, deploy) =>
  async (deployment, { allDig }) => {
    await deployment[deploy](mistake)
    if (mistake === 'later') await allDig()
    await soon(() => deployment.metric('rooms_held')).toBe(ROOMS.length)
    await soon(deployment.readiness).toContainEqual(expect.stringMatching(/^ready, but .*held for a rollback/))
    await deployment[deploy]('none')
  }

/** No operator rolls back. */
const withStoppedRoll = (mistake, why) => async (deployment) => {
  await deployment.roll(mistake)
  expect(deployment.text()).toMatch(why)
  expect(deployment.text()).not.toContain('roll-done')
  await soon(deployment.readiness).toEqual(['ready'])
}

/** Three more matches end. The backend has booked their wages, but the server does not know that when `kill` runs. */
const withPayoutsInFlight =
  (kill) =>
  async (deployment, { owed }) => {
    const { backend } = deployment
    const rooms = ['x', 'y', 'z']
    const players = await Promise.all(rooms.map(deployment.enter))
    const [{ pid }] = await Promise.all(players.map(dig))
    owed.push(...rooms.map((room) => `${room}: dig 1`))
    await deployment.whole()
    await soon(backend.booked).toEqual(owed.toSorted())
    backend.losesAnswers = true
    for (const player of players) player.send('finish', {})
    owed.push(...rooms.map((room) => `${room}: wage for 1`))
    await soon(backend.booked).toEqual(expect.arrayContaining(owed))
    await kill(deployment, pid)
    backend.losesAnswers = false
    owed.push(...rooms.map((room) => `${room}: result`))
  }

const killAll = (deployment) => deployment.stop('SIGKILL').then(() => deployment.start())

/**
 * After each event, every match must go on exactly where it was, and the backend must book all that is `owed` exactly
 * once. `pid` is the process of the first room.
 */
const EVENTS = [
  { name: 'a stop and start', run: (deployment) => deployment.restart() },
  { name: 'a kill of all processes', run: killAll },
  { name: 'a kill of all processes with payouts in flight', run: withPayoutsInFlight(killAll) },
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
    name: 'a rare throw',
    async run({ metric }, { players, allDig }) {
      for (const player of players) player.send('slip', {})
      await allDig()
      await soon(() => metric('room_failures_total')).toBe(ROOMS.length)
    },
  },
  { name: 'a release that throws in onRestore, and its rollback', run: withBadRelease('onRestore', 'restart') },
  { name: 'a release that throws later, and its rollback', run: withBadRelease('later', 'restart') },
  {
    name: 'a rolling release that throws in onRestore, and its rollback',
    only: ['a cluster'],
    drainMs: 30_000,
    async run(deployment, play) {
      const answers = new Set()
      const probe = setInterval(async () => answers.add(String(await deployment.readiness())), 200)
      onTestFinished(() => clearInterval(probe))
      await withBadRelease('onRestore', 'roll')(deployment, play)
      // The loads decide whether rooms reach the bad release during its rollout, or only at its end.
      const besideFallback = /^the release is failing: .*,ready|^ready,the release is failing: /
      expect([...answers]).toContainEqual(expect.stringMatching(besideFallback))
      await soon(deployment.readiness).toEqual(['ready', 'ready', 'ready'])
    },
  },
  {
    name: 'a rolling release that throws, and stops itself',
    only: ['two shards', 'three shards'],
    drainMs: 30_000,
    run: withStoppedRoll('onRestore', /no further shard is replaced: \d of \d rooms have kept failing/),
  },
  {
    name: 'a rolling release that crashes, and stops itself',
    only: ['three shards'],
    drainMs: 30_000,
    run: withStoppedRoll('exit', /no further shard is replaced: its shards have crashed/),
  },
  {
    name: 'a rolling release that hangs, and stops itself',
    only: ['three shards'],
    drainMs: 30_000,
    run: withStoppedRoll('hang', /no further shard is replaced: its shards have crashed/),
  },
  {
    name: 'a rolling release that throws later, and its rollback',
    only: SHARDED,
    drainMs: 30_000,
    run: withBadRelease('later', 'roll'),
  },
  { name: 'a kill of one shard', only: SHARDED, run: (_, { pid }) => process.kill(pid, 'SIGKILL') },
  {
    name: 'a kill of one shard with payouts in flight',
    only: SHARDED,
    run: withPayoutsInFlight((_, pid) => process.kill(pid, 'SIGKILL')),
  },
  {
    name: 'a drain that is too short',
    only: ['a cluster'],
    run: ({ commands }, { pid }) => {
      process.kill(pid, 'SIGTERM')
      return commands.find((each) => each.process.pid === pid).exited
    },
  },
  {
    name: 'a shard that stalls until it is removed',
    only: SHARDED,
    async run({ text }, { pid }) {
      process.kill(pid, 'SIGSTOP')
      await soon(text).toContain('room-taken-over')
      process.kill(pid, 'SIGCONT')
      await soon(text).toContain('life-ended')
    },
  },
  {
    name: 'a room that blocks its shard for 8 s',
    only: ['two shards'],
    async run({ text }, { players: [player] }) {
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
  await release(project, 'none')
  if (database !== 'PostgreSQL') return
  postgres = await startPostgres([])
  await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
}

async function playing(database, setUp, drainMs) {
  const name = database === 'PostgreSQL' ? `game${++databases}` : undefined
  if (name) await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
  const deployment = await deploymentOf(project, name && `postgres://game:secret@127.0.0.1:${postgres.port}/${name}`, {
    drainMs,
  })
  await deployment.start(setUp)
  return startMatches(deployment)
}

/** Each set-up has a file of its own, so that CI's tenths share them. With `event`, only that one runs. */
export function survivalSuite(setUp, database, event) {
  const setUps = SET_UPS[database]
  describe(`${setUp} on ${database}`, { timeout: 360_000 }, () => {
    beforeAll(() => prepare(database), 180_000)
    afterAll(() => Promise.all([project?.remove(), postgres?.end()]))

    for (const { name, run, drainMs } of EVENTS.filter(
      ({ name, only = setUps }) => only.includes(setUp) && name === (event ?? name),
    ))
      it(`keeps every match through ${name}`, async () => {
        const play = await playing(database, setUp, drainMs)
        await run(play.deployment, play)
        await play.playToEnd()
      })

    if (event !== undefined) return

    it.each(setUps.filter((next) => next !== setUp))('keeps every match through a change to %s', async (next) => {
      const { deployment, playToEnd } = await playing(database, setUp)
      await deployment.stop()
      await deployment.start(next)
      await playToEnd()
    })

    it('holds no failing room after a restart of the same code, and pays for its match', async () => {
      const { deployment, allDig, playToEnd } = await playing(database, setUp)
      await deployment.stop()
      project.variables.MISTAKE = 'later'
      onTestFinished(() => void delete project.variables.MISTAKE)
      await deployment.start()
      await allDig()
      // After a deploy, a room is held at its fifth throw.
      await soon(() => deployment.metric('room_failures_total')).toBeGreaterThan(6 * ROOMS.length)
      await playToEnd()
      expect(deployment.text()).not.toContain('room-held')
    })

    it('resumes no match from an older volume, and keeps the saves', async () => {
      const { deployment, players, owed, allDig, expectAllPaid } = await playing(database, setUp)
      const { journals } = deployment
      await deployment.stop('SIGKILL')
      cpSync(journals, `${journals}-backup`, { recursive: true, filter: (path) => !path.endsWith('.sock') })
      await deployment.start()
      await allDig()
      await Promise.all(players.map((player) => player.leave()))
      await expectAllPaid()
      await deployment.stop('SIGKILL')
      cpSync(`${journals}-backup`, journals, { recursive: true })
      await deployment.start()
      expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 3 })
      await soon(deployment.backend.booked).toEqual([...owed, 'a: dig 1'].sort())
    })
  })
}
