/**
 * The table "What survives what" of docs/operations/durability.md. Each cell has its text, and the trials that prove it.
 * A trial begins with six running matches. It gets the documented set-up, plus its own `flags`.
 */
import { cpSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { expect } from 'vitest'
import { soon } from './deployment.ts'
import { CLUSTER, ONE_PROCESS, SHARDS } from './documented-set-ups.ts'
import { dig, ROOMS } from './running-matches.ts'

const KEEP = { flags: ['--keep-matches'] }
/** The manifest for Kubernetes has this. */
const PROXY = { flags: ['--ingress=proxy'] }
/** With any time at all, a drain would wait, and its rooms could migrate meanwhile. */
const SHORT_DRAIN = { flags: ['--drain-ms=0'] }
const POSTGRES = { hasPostgres: true }

const mark = (player) => player.request('mark', {}, { timeoutMs: 90_000 })
const save = (player) => player.request('save', {}, { timeoutMs: 90_000 })
const wipe = (folder) => rmSync(folder, { recursive: true, force: true })
const indexOf = ({ commands }, pid) => commands.findIndex((each) => each.process.pid === pid)

/** Every match must go on exactly where it was, and the backend must book all that is owed exactly once. */
const goesOn = (name, event, options) => ({
  name,
  ...options,
  async run(deployment, matches) {
    await event(deployment, matches)
    await matches.playToEnd()
  },
})

/** Every client must learn that its match is over. No hook runs, and the players keep their last save. */
const ends = (name, event, options) => ({
  name,
  ...options,
  async run(deployment, { players, owed }) {
    await Promise.all(players.map(save))
    await soon(deployment.backend.booked).toEqual(owed.toSorted())
    await event(deployment)
    await soon(() => players.filter(({ open }) => open).length).toBe(0)
    expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 2 })
    await soon(deployment.backend.booked).toEqual([...owed, 'a: dig 1'].sort())
  },
})

const deploys = (how) =>
  goesOn(`a deploy and a rollback by a ${how}`, async (deployment, { allDig }) => {
    await deployment[how]('harmless')
    await allDig()
    await deployment[how]('none')
  })
const restartAll = (deployment) => deployment.restart()

const withoutVolume = (signal) => async (deployment) => {
  await deployment.stop(signal)
  wipe(deployment.volume)
  await deployment.start()
}

async function rollWithoutVolumes(deployment) {
  for (const [at, command] of [...deployment.commands].entries()) {
    // This runs before the deployment starts the next process.
    command.process.prependOnceListener('close', () => wipe(`${deployment.volume}/${'abc'[at]}`))
    command.process.kill('SIGTERM')
    await command.exited
    await deployment.whole()
  }
  expect(deployment.text()).toContain('room-moved')
  expect(deployment.text()).not.toContain('room-taken-over')
}

/** Another process must resume the first room. Only a supervisor starts the signalled one again. */
const takenOverAfter =
  (signal) =>
  async (deployment, { pid, allDig }) => {
    deployment.staysDown.add(indexOf(deployment, pid))
    process.kill(pid, signal)
    await soon(deployment.text).toContain('room-taken-over')
    expect(await allDig()).not.toBe(pid)
  }

const killAll = (deployment) => deployment.stop('SIGKILL').then(() => deployment.start())

async function killAllTwice(deployment) {
  const resumes = () => deployment.text().split(/matches-resumed|room-taken-over/).length
  const before = resumes()
  await killAll(deployment)
  await expect.poll(resumes, { timeout: 90_000, interval: 5 }).toBeGreaterThan(before)
  await killAll(deployment)
}

async function stallAlone(_, { pid, allDig }) {
  process.kill(pid, 'SIGSTOP')
  await pause(8_000)
  process.kill(pid, 'SIGCONT')
  expect(await allDig()).toBe(pid)
}

async function stallUntilTakenOver(deployment, matches) {
  await takenOverAfter('SIGSTOP')(deployment, matches)
  process.kill(matches.pid, 'SIGCONT')
  await soon(deployment.text).toContain('life-ended')
}

async function stallUntilRemoved(deployment, { pid, allDig }) {
  const viewsOfTwo = () => deployment.text().split(': 2 members').length
  const before = viewsOfTwo()
  process.kill(pid, 'SIGSTOP')
  await soon(viewsOfTwo).toBeGreaterThan(before)
  process.kill(pid, 'SIGCONT')
  await soon(deployment.text).toContain('life-ended')
  expect(await allDig()).toBe(pid)
}

const aThrow = goesOn('a timer throws', async ({ metric }, { players: [player] }) => {
  player.send('slip', {})
  await soon(() => metric('room_failures_total')).toBe(1)
})

/** The release runs well at first. Then it fails in the first room. */
const badReleases = (how) =>
  ['doomThrows', 'doomExits'].map((mistake) =>
    goesOn(`a release that ${mistake.slice(4).toLowerCase()}, and its rollback`, async (deployment, matches) => {
      await deployment[how](mistake)
      await matches.allDig()
      matches.players[0].send('doom', {})
      await soon(() => deployment.metric('rooms_held')).toBe(1)
      await deployment[how]('none')
    }),
  )

const badRooms = ['hang', 'exit'].map((message) =>
  goesOn(`another room's code ${message}s`, async (deployment, { owed }) => {
    const victim = await deployment.enter('cursed')
    await deployment.whole()
    victim.send(message, {})
    await soon(() => victim.open).toBe(false)
    owed.push('cursed: wage for 0', 'cursed: result')
  }),
)

/** A running server may rename a `.new` file while its folder is being copied. */
const copy = (from, to) => cpSync(from, to, { recursive: true, filter: (path) => !/\.(sock|new)$/.test(path) })

/** `copies` are the folders that the manual has the operator copy between machines. */
const changeTo = (next, ...copies) =>
  goesOn(`a change to ${next}`, async (deployment) => {
    await deployment.stop()
    for (const [from, to] of copies) copy(`${deployment.volume}/${from}`, `${deployment.volume}/${to}`)
    await deployment.start(next)
  })

async function machineDies(deployment, matches) {
  await takenOverAfter('SIGKILL')(deployment, matches)
  wipe(`${deployment.volume}/${'abc'[indexOf(deployment, matches.pid)]}`)
}

const journalsIn = (folder) =>
  readdirSync(folder, { recursive: true })
    .filter((file) => file.endsWith('.journal'))
    .map((file) => `${folder}/${file}`)

/** The disk goes back to before a mark in each room, and to before a dig in the first, which the database has. */
const restoredBackup = {
  name: 'a backup is restored',
  async run(deployment, { players: [first, ...others] }) {
    const folders = deployment.journalFolders()
    await Promise.all([first, ...others].map(save))
    // The journals then know that the saves are done.
    await Promise.all([first, ...others].map(save))
    for (const folder of folders) copy(folder, `${folder}-backup`)
    expect(await Promise.all(others.map(mark))).toEqual(others.map(() => ({ marks: 1 })))
    await dig(first)
    await save(first)
    // Until the server acknowledges a message, its client would send it again.
    await pause(2_000)
    await deployment.stop('SIGKILL')
    for (const folder of folders) {
      wipe(folder)
      copy(`${folder}-backup`, folder)
    }
    await deployment.start()
    await soon(() => first.open).toBe(false)
    expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 3 })
    expect(await Promise.all(others.map(mark))).toEqual(others.map(() => ({ marks: 1 })))
    expect(await Promise.all(others.map(dig))).toMatchObject(others.map(() => ({ dug: 2, gems: 2 })))
  },
}

/** Each journal loses its end, in the middle of a record. */
const powerCut = goesOn('the power is cut', async (deployment, { players, owed }) => {
  await Promise.all(players.map(save))
  await soon(deployment.backend.booked).toEqual(owed.toSorted())
  await Promise.all(players.map(mark))
  await deployment.stop('SIGKILL')
  const files = deployment.journalFolders().flatMap(journalsIn)
  expect(files.length).toBeGreaterThanOrEqual(ROOMS.length)
  for (const file of files) truncateSync(file, statSync(file).size - 3)
  await deployment.start()
})

/** Each row has the event, and then for each set-up the cell's text and its trials. */
export const TABLE = [
  [
    'a deploy, rollback or restart on the same volume',
    ['resumes', deploys('restart'), goesOn('a restart', restartAll)],
    ['resumes', deploys('roll'), goesOn('a restart', restartAll)],
    [
      'resumes',
      deploys('roll'),
      goesOn('a deploy behind one address', (deployment) => deployment.roll('harmless'), PROXY),
      goesOn('a restart of all', restartAll),
    ],
  ],
  [
    'a deploy without a volume',
    [
      'resumes through PostgreSQL, with the `--keep-matches` that `tickmesh deploy` sets',
      goesOn('a deploy', withoutVolume('SIGTERM'), { ...KEEP, ...POSTGRES }),
    ],
    ['reverts', ends('a deploy', withoutVolume('SIGTERM'), POSTGRES)],
    ['migrates', goesOn('a deploy', rollWithoutVolumes)],
  ],
  [
    'one process is killed',
    ['resumes at its restart', goesOn('a kill', (_, { pid }) => process.kill(pid, 'SIGKILL'))],
    ['a sibling resumes it from disk', goesOn('a kill', takenOverAfter('SIGKILL'))],
    [
      'its standby resumes it',
      goesOn('a kill and a restart', (_, { pid }) => process.kill(pid, 'SIGKILL')),
      goesOn('a kill behind one address', (_, { pid }) => process.kill(pid, 'SIGKILL'), PROXY),
    ],
  ],
  [
    'all are killed, even while rooms resume',
    ['resumes', goesOn('two kills', killAllTwice)],
    ['resumes', goesOn('two kills', killAllTwice)],
    ['resumes', goesOn('two kills', killAllTwice)],
  ],
  [
    'a process stalls',
    ['continues afterwards', goesOn('a stall', stallAlone)],
    ['a sibling resumes it', goesOn('a stall', stallUntilTakenOver)],
    [
      'its standby resumes it, or else the shard when it rejoins',
      goesOn('a stall', stallUntilTakenOver),
      goesOn('a stall without standbys', stallUntilRemoved, { flags: ['--standby=0'] }),
    ],
  ],
  [
    'a drain runs out of time',
    // A drain would outlast the test.
    ['does not drain', goesOn('a stop', restartAll, { flags: ['--drain-ms=600000'] })],
    ['a sibling resumes it', goesOn('a short drain', takenOverAfter('SIGTERM'), SHORT_DRAIN)],
    ['its standby resumes it', goesOn('a short drain', takenOverAfter('SIGTERM'), SHORT_DRAIN)],
  ],
  ['a tick throws', ['continues without that call', aThrow], ['the same', aThrow], ['the same', aThrow]],
  [
    'a release keeps throwing or crashing',
    ['waits for the rollback', ...badReleases('restart')],
    ['the same', ...badReleases('roll')],
    ['the same', ...badReleases('roll')],
  ],
  [
    'a room hangs or crashes its process',
    ['that match is saved, and the others resume', ...badRooms],
    ['the same', ...badRooms],
    ['the same', ...badRooms],
  ],
  [
    'you change to another set-up',
    ['resumes', changeTo(SHARDS)],
    ['resumes', changeTo(ONE_PROCESS)],
    [
      'resumes',
      changeTo(SHARDS, ...['a', 'b', 'c'].map((name, at) => [`${name}/journals`, `journals/shard-${at + 1}`])),
      { ...changeTo(CLUSTER, ['journals', 'a/journals']), name: 'a change to it', from: ONE_PROCESS },
    ],
  ],
  [
    'a machine dies with its disk',
    ['reverts', ends('a loss', withoutVolume('SIGKILL'), POSTGRES)],
    ['reverts', ends('a loss', withoutVolume('SIGKILL'), POSTGRES)],
    ['its standby resumes it', goesOn('a loss', machineDies)],
  ],
  [
    'a power cut, or a restored backup',
    ['is set back, or reverts if it no longer fits the saves', powerCut, restoredBackup],
    ['the same', powerCut, restoredBackup],
    ['the same', powerCut, restoredBackup],
  ],
]

/** The table's last rows. Each has its event, its text for all set-ups or for each, and a file that tests it in virtual time. */
export const SHARED_ROWS = [
  ['the new version cannot take the match', 'is saved', 'test/restart/refused-matches.test.ts'],
  ['`opaque.save` keeps throwing', 'is saved', 'test/restart/unsavable-rooms.prove.test.ts'],
  ['the disk is full, or fails', 'continues, but nothing is logged', 'test/restart/bad-disk.test.ts'],
  ['the database is down', 'continues, but nothing is saved', 'test/restart/refused-matches.test.ts'],
  ['your backend is down', 'continues, and its effects wait', 'test/restart/outbox.test.ts'],
  [
    'a server is cut off for 15 s, and a character is taken',
    'continues without that player, or reverts',
    'test/restart/fence.test.ts',
  ],
  [
    'after a restart of all shards, one starts late',
    ['has no shards', 'a sibling resumes it', 'resumes, or ends with its hooks if a new match has its room'],
    'server/test/cluster/hosting/late-journals.prove.test.ts',
  ],
]
