/**
 * The table "What survives what" of docs/operations/durability.md. Each cell has its text, and the trials that prove it.
 * A trial begins with six running matches. It gets the documented set-up, plus its own `flags`.
 */
import { cpSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { expect } from 'vitest'
import { CLUSTER, ONE_PROCESS, SHARDS } from './documented-set-ups.ts'
import { dig, ROOMS } from './running-matches.ts'
import { badRoom, ends, goesOn, KEEP, killOne, POSTGRES, save, withPayoutsInFlight } from './trials.ts'

/** The manifest for Kubernetes has this. */
const PROXY = { flags: ['--ingress=proxy'] }
/** With any time at all, a drain would wait, and its rooms could migrate meanwhile. */
const SHORT_DRAIN = { flags: ['--drain-ms=0'] }

const mark = (player) => player.request('mark', {}, { timeoutMs: 90_000 })
const wipe = (folder) => rmSync(folder, { recursive: true, force: true })
const indexOf = ({ commands }, pid) => commands.findIndex((each) => each.process.pid === pid)

const deploys = (how) =>
  goesOn(`a deploy by a ${how}, and a rollback by a restart`, async (deployment, { allDig }) => {
    await deployment[how]('harmless')
    await allDig()
    await deployment.restart('none')
  })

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
    await deployment.soon(deployment.text).toContain('room-taken-over')
    expect(await allDig()).not.toBe(pid)
  }

const killWithPayouts = goesOn('a kill with payouts in flight', withPayoutsInFlight(killOne))

const killAll = (deployment) => deployment.stop('SIGKILL').then(() => deployment.start())

async function killAllTwice(deployment) {
  const resumes = () => deployment.text().split(/matches-resumed|room-taken-over/).length
  const before = resumes()
  await killAll(deployment)
  await deployment.soon(resumes, { interval: 5 }).toBeGreaterThan(before)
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
  await deployment.soon(deployment.text).toContain('life-ended')
}

async function stallUntilRemoved(deployment, { pid, allDig }) {
  const viewsOfTwo = () => deployment.text().split(': 2 members').length
  const before = viewsOfTwo()
  process.kill(pid, 'SIGSTOP')
  await deployment.soon(viewsOfTwo).toBeGreaterThan(before)
  process.kill(pid, 'SIGCONT')
  await deployment.soon(deployment.text).toContain('life-ended')
  expect(await allDig()).toBe(pid)
}

const aThrow = goesOn('a timer throws', async ({ soon, metric }, { players: [player] }) => {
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
      await deployment.soon(() => deployment.metric('rooms_held')).toBe(1)
      await deployment[how]('none')
    }),
  )

/** The mistake comes from a variable, so the code is the same, and the restart is no deploy. */
const sameCodeThrows = {
  name: 'the same code throws after a restart, and no room is held',
  async run(deployment, { players, playToEnd }) {
    deployment.project.variables.MISTAKE = 'doomThrows'
    await deployment.restart()
    for (const player of players) player.send('doom', {})
    // After a deploy, a room is held at its fifth throw.
    await deployment.soon(() => deployment.metric('room_failures_total')).toBeGreaterThan(6 * ROOMS.length)
    await playToEnd()
    expect(deployment.text()).not.toContain('room-held')
  },
}

const badRooms = ['hang', 'exit'].map(badRoom)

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
    await deployment.soon(() => first.open).toBe(false)
    expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 3 })
    expect(await Promise.all(others.map(mark))).toEqual(others.map(() => ({ marks: 1 })))
    expect(await Promise.all(others.map(dig))).toMatchObject(others.map(() => ({ dug: 2, gems: 2 })))
  },
}

/** The matches have ended and paid since the backup, so none may resume and pay again. */
const olderVolume = {
  name: 'a backup of ended matches is restored',
  async run(deployment, { players, owed, allDig, expectAllPaid }) {
    const [folder] = deployment.journalFolders()
    await deployment.stop('SIGKILL')
    copy(folder, `${folder}-backup`)
    await deployment.start()
    await allDig()
    await Promise.all(players.map((player) => player.leave()))
    await expectAllPaid()
    await deployment.stop('SIGKILL')
    copy(`${folder}-backup`, folder)
    await deployment.start()
    expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 3 })
    await deployment.soon(deployment.backend.booked).toEqual([...owed, 'a: dig 1'].sort())
  },
}

/** Each journal loses its end, in the middle of a record. */
const powerCut = goesOn('the power is cut', async (deployment, { players, owed }) => {
  await Promise.all(players.map(save))
  await deployment.soon(deployment.backend.booked).toEqual(owed.toSorted())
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
    ['resumes', deploys('restart')],
    ['resumes', deploys('roll')],
    [
      'resumes',
      deploys('roll'),
      goesOn('a deploy behind one address', (deployment) => deployment.roll('harmless'), PROXY),
    ],
  ],
  [
    'a deploy without a volume',
    [
      'resumes through PostgreSQL, with the `--keep-matches` that `tickmesh deploy` sets',
      goesOn('a deploy', withoutVolume('SIGTERM'), { ...KEEP, ...POSTGRES }),
    ],
    ['reverts', ends('a deploy', withoutVolume('SIGTERM'), POSTGRES)],
    ['migrates', goesOn('a deploy', rollWithoutVolumes, { isAlone: true })],
  ],
  [
    'one process is killed',
    ['resumes at its restart', killWithPayouts],
    [
      'a sibling resumes it from disk',
      goesOn('a kill', takenOverAfter('SIGKILL')),
      { ...killWithPayouts, ...POSTGRES },
    ],
    ['its standby resumes it', killWithPayouts, goesOn('a kill behind one address', killOne, PROXY)],
  ],
  [
    'all are killed, even while rooms resume',
    ['resumes', goesOn('two kills', killAllTwice, POSTGRES)],
    ['resumes', goesOn('two kills with payouts in flight', withPayoutsInFlight(killAllTwice))],
    ['resumes', goesOn('two kills with payouts in flight', withPayoutsInFlight(killAllTwice))],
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
    ['does not drain', goesOn('a stop', (deployment) => deployment.restart(), { flags: ['--drain-ms=600000'] })],
    ['a sibling resumes it', goesOn('a short drain', takenOverAfter('SIGTERM'), SHORT_DRAIN)],
    ['its standby resumes it', goesOn('a short drain', takenOverAfter('SIGTERM'), SHORT_DRAIN)],
  ],
  ['a tick throws', ['continues without that call', aThrow], ['the same', aThrow], ['the same', aThrow]],
  [
    'a release keeps throwing or crashing',
    ['waits for the rollback', ...badReleases('restart'), sameCodeThrows],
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
    ['is set back, or reverts if it no longer fits the saves', powerCut, restoredBackup, olderVolume],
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
