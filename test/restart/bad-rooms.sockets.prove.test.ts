/** A room that hangs or crashes a real process with `keepMatches` takes only itself down. The survival table has the plain cases. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { FOR_LIGHT_LOAD } from '../../scripts/rigs/source-flags.ts'
import { parseServerFile } from '../../server/src/journal/crash-count-file.ts'

const soon = (read) => expect.poll(read, { timeout: 30_000, interval: 20 })
const SERVER = new URL('./bad-room-process.ts', import.meta.url)
const WATCHED = new URL('./watchdog-process.ts', import.meta.url)
const AS_FIRST = ['--pid', '--fork', '--kill-child']
const hasNamespaces = spawnSync('unshare', [...AS_FIRST, 'true']).status === 0

function run(file, args, [program, ...flags] = [process.execPath]) {
  const child = spawn(program, [...flags, ...FOR_LIGHT_LOAD, fileURLToPath(file), ...args])
  const ended = once(child, 'close').then(([code, signal]) => signal ?? code)
  onTestFinished(async () => void (child.kill('SIGKILL') && (await ended)))
  let text = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (text += data))
  return { child, ended, text: () => text }
}

function machine() {
  const dir = mkdtempSync(`${tmpdir()}/tickmesh-bad-room-`)
  onTestFinished(() => rmSync(dir, { recursive: true }))
  return {
    start: (...args) => run(SERVER, [dir, ...args]),
    blamed: () => parseServerFile(readFileSync(`${dir}/server`, 'utf8')).room,
  }
}

it.each(['rejects', 'throws later'])('a room whose tick %s ends alone after crash 2', async (fault) => {
  const { start } = machine()
  for (let crash = 0; crash < 2; crash++) expect(await start('onTick', fault).ended).toBe(1)
  const { text } = start()
  await soon(text).toContain('2 of 2 matches')
  expect(text().match(/^room-failed .*/gm)).toEqual([
    expect.stringMatching(/^room-failed bad .* ends from its last good tick/),
  ])
})

it('an effect that exits after an await is parked after crash 2, and its match resumes', async () => {
  const { start } = machine()
  for (let crash = 0; crash < 2; crash++) expect(await start('an async effect', 'exits').ended).toBe(1)
  const { text } = start('an async effect', 'exits')
  await soon(text).toMatch(/effect-parked bad .*crashed the server/)
  expect(text()).toContain('2 of 2 matches')
})

it('an error outside the rooms is blamed on none', async () => {
  const { start, blamed } = machine()
  for (let crash = 0; crash < 2; crash++) await start('no room', 'rejects').ended
  expect(blamed()).toBeUndefined()
})

it.each(['onCreate', 'the function of an async onJoin'])('a room is blamed at its first hang in %s', async (place) => {
  const { start, blamed } = machine()
  start(place, 'hangs')
  await soon(blamed).toBe('bad')
})

it('a slow room is no longer blamed once it continues', async () => {
  const { start, blamed } = machine()
  start('onJoin', 'is slow')
  await soon(blamed).toBe('bad')
  await soon(blamed).toBeUndefined()
})

it('a process that hangs prints where, and ends', async () => {
  const { ended, text } = run(WATCHED, ['hang', 'Infinity'])
  expect([await ended, text()]).toEqual(['SIGKILL', expect.stringContaining('at search')])
})

it.skipIf(!hasNamespaces).each(['hang', 'deadline'])('the first process of a container ends at a %s', async (kind) => {
  const { ended, text } = run(WATCHED, [kind, 'Infinity'], ['unshare', ...AS_FIRST, process.execPath])
  expect([await ended, text()]).toEqual([1, expect.stringContaining('the process is killed')])
})

it('ops.hangMs ends a server whose join hangs, also without keepMatches', async () => {
  const { ended, text } = machine().start(
    'onJoin',
    'hangs',
    JSON.stringify({ keepMatches: false, ops: { hangMs: 4_000 } }),
  )
  expect([await ended, text()]).toEqual(['SIGKILL', expect.stringContaining('blocked for 4 s')])
})

it.each(['empty', 'off', 'late inspector'])('a process may be blocked beyond the usual limit: %s', async (kind) => {
  expect(await run(WATCHED, [kind, '1500']).ended).toBe(0)
})

it("the watchdog's thread runs no preloaded script", async () => {
  const { ended, text } = run(WATCHED, ['preload', '0'])
  await soon(text).toBe('watched\n')
  expect(await ended).toBe(0)
})

it("a failure of the watchdog's thread is only a warning", async () => {
  const { ended, text } = run(WATCHED, ['failure', '0'])
  expect([await ended, text()]).toEqual([0, expect.stringMatching(/the watchdog failed.*out of memory/)])
})

it.each(['hang', 'native'])('a process that can be debugged may stand still: %s', async (kind) => {
  expect(await run(WATCHED, [kind, '1500'], [process.execPath, '--inspect=127.0.0.1:0']).ended).toBe(0)
})

it('a debugger can pause a process for longer than the limit, again and again', async () => {
  const { text } = run(WATCHED, ['idle'], [process.execPath, '--inspect=127.0.0.1:0'])
  await soon(text).toContain('watched')
  const socket = new WebSocket(/ws:\S+/.exec(text())[0]).on('error', () => {})
  await once(socket, 'open')
  let event = ''
  socket.on('message', (data) => (event = /"Debugger\.(paused|resumed)"/.exec(data)?.[1] ?? event))
  const send = (method) => socket.send(JSON.stringify({ id: 1, method: `Debugger.${method}` }))
  send('enable')
  for (let round = 0; round < 3; round++) {
    send('pause')
    await soon(() => event).toBe('paused')
    await wait(1_000)
    send('resume')
    await soon(() => event).toBe('resumed')
  }
})

it('a paused process does not count as hung', async () => {
  const { child, ended } = run(WATCHED, ['hang', '100'])
  await once(child.stdout, 'data')
  child.kill('SIGSTOP')
  await wait(1_000)
  child.kill('SIGCONT')
  expect(await ended).toBe(0)
})
