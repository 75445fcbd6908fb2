/** `tickmesh start --shards` with wrong options, broken builds, rubbish, and several faults at once. */

import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { join, lobby } from 'tickmesh/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { game } from '../cli/sample-game/src/game.ts'
import { builtProject, PATIENCE, startMachine } from './machine-rig.ts'

it('a wrong option or a taken port gets one line, and rubbish or a broken build disturbs no match', async () => {
  const project = await builtProject()
  const { command, page, fill, whole } = await startMachine(project)
  const { port } = new URL(page)
  for (const [flags, line] of [
    [['--shards', '0'], 'must be auto'],
    [['--shards'], 'needs a value'],
    [['--shards=2', '--prot', '1'], 'Did you mean --port?'],
    [['--shards=2', '--name', 'a'], '--name does not work with --shards'],
    [['--shards=2', '--no-keep-matches', '--host=127.0.0.1', '--port', port], 'choose another port'],
  ] as const) {
    const wrong = project.run('start', ...flags)
    expect(await wrong.exited).toBe(1)
    expect(wrong.text().trim().split('\n')).toEqual([expect.stringContaining(line)])
  }
  const { goOn } = await fill()
  for (const rubbish of ['', '\n', 'x'.repeat(100_000), 'GET /?shard=99999999999999999999 HTTP/1.1\r\n'])
    await once(connect(Number(port), '127.0.0.1').end(rubbish).resume(), 'close').catch(() => {})
  project.write({ 'dist/server/game.mjs': "throw new Error('broken')" })
  command.process.kill('SIGHUP')
  await command.prints(/cannot start: Error: broken.*roll-failed/s)
  await whole()
  await goOn()
})

it('the shards end if their supervisor is killed during a drain', async () => {
  // Kept matches would not drain.
  const { command, fill, pids } = await startMachine(await builtProject(), '--no-keep-matches')
  await fill()
  command.process.kill('SIGTERM')
  await command.prints(/Players may finish/)
  command.process.kill('SIGKILL')
  await expect.poll(pids, PATIENCE).toEqual([])
})

it('the lobby, WebRTC and long request bodies reach the right shard, and a hanging shard is replaced', async () => {
  const project = await builtProject(`export const options = {
    async handleRequest(request, response) { response.end(Buffer.concat(await request.toArray())) },
  }`)
  const { command, url, page, fill, whole, pids } = await startMachine(project, '--lobby', '--webrtc')
  const body = Array.from({ length: 100_000 }, (_, at) => at).join()
  const echoes = Array.from(
    { length: 20 },
    async () => (await (await fetch(page, { method: 'POST', body })).text()) === body,
  )
  expect(await Promise.all(echoes)).not.toContain(false)
  for (let visitor = 0; visitor < 4; visitor++) {
    const hall = await lobby(game, url)
    const room = await join(game, await hall.quickMatch())
    onTestFinished(() => void Promise.all([room.leave(), hall.close()]))
    expect(room.seat).toBe(visitor + 1)
  }
  const { goOn } = await fill({ link: 'webrtc' })
  await whole()
  process.kill(pids()[0] ?? Number.NaN, 'SIGSTOP')
  await command.prints(/does not answer, so it is killed/)
  await whole()
  await goOn()
})

it('three shards serve again after two are killed at once', async () => {
  const { command, whole, pids, fill } = await startMachine(
    await builtProject(),
    '--shards=3',
    '--standby=2',
    '--grace-ms=90000',
  )
  const { goOn } = await fill()
  await whole()
  for (const pid of pids().slice(1)) process.kill(pid, 'SIGKILL')
  await command.prints(/shard-started/)
  await whole()
  await goOn()
})

it('with a certificate, shards share the port, load its renewal, and fail over', async () => {
  const project = await builtProject()
  const made = 'openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=localhost'
  expect(await project.runScript(made).exited).toBe(0)
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { command, page, whole, pids, fill } = await startMachine(
    project,
    '--tls-cert-file=cert.pem',
    '--tls-key-file=key.pem',
  )
  const { goOn } = await fill()
  await whole()
  expect(await project.runScript(`${made}/O=renewed`).exited).toBe(0)
  const servedOwner = () =>
    new Promise((resolve, reject) => {
      const socket = connectTls({ host: '127.0.0.1', port: Number(new URL(page).port) }, () => {
        resolve(socket.getPeerCertificate().subject.O)
        socket.destroy()
      }).on('error', reject)
    })
  // The shards take new connections in turn.
  const owners = () => Promise.all(Array.from({ length: 6 }, servedOwner))
  await expect.poll(owners, { timeout: 30_000, interval: 1_000 }).toEqual(Array(6).fill('renewed'))
  process.kill(pids()[0] ?? Number.NaN, 'SIGKILL')
  await command.prints(/shard-started/)
  await goOn()
})

it('the doctor finds these shards behind the public URL, and a second server leaves their matches alone', async () => {
  const project = await builtProject()
  const { command, page, whole, play } = await startMachine(project)
  const { attributes } = await play('main')
  await whole()
  const doctor = project.run(
    'doctor',
    '--shards=2',
    '--host=127.0.0.1',
    '--port',
    new URL(page).port,
    '--public-url',
    page,
  )
  expect(await doctor.exited, doctor.text()).toBe(0)
  expect(doctor.text()).toContain('No proxy hides')

  const beside = await startMachine(project, '--shards=1')
  expect((await beside.play('main')).attributes.greeting).not.toBe(attributes.greeting)
  expect(beside.command.text()).toContain('another server uses it')
  for (const { process, exited } of [command, beside.command]) {
    process.kill('SIGTERM')
    expect(await exited).toBe(0)
  }
  expect(readdirSync(`${project.folder}/dist`)).toEqual(['page', 'server'])
})
