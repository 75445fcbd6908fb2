import type { Link } from '@tickmesh/shared/internal'
import { lobby } from 'tickmesh/client'
import { expect, it } from 'vitest'
import { freePortsInARow } from '../../../scripts/rigs/free-ports.ts'
import { skipWithout } from '../../../server/test/transport/native-uws.ts'
import { game } from '../cli/sample-game/src/game.ts'
import { builtProject, PATIENCE, startMachine } from './machine-rig.ts'

it('matches on two shards behind one port survive a kill and a release, and no shard outlives the supervisor', async () => {
  const project = await builtProject(`export function onServer(server) {
    console.log('first build on', server.cluster.name)
    return () => console.log('cleaned up')
  }`)
  const { command, url, text, pids, whole, fill } = await startMachine(project)
  const links: Link[] = []
  const wrapLink = (link: Link) => {
    links.push(link)
    return link
  }
  const { players, goOn } = await fill({ wrapLink })
  expect(players.some((player) => /\?shard=\d$/.test(player.url))).toBe(true)
  expect(await text('/')).toContain('<script')
  expect((await text('/metrics')).match(/^process_cpu_seconds_total\{shard=/gm)).toHaveLength(3)
  await expect(lobby(game, url)).rejects.toThrow('lobby')

  project.change('src/server.ts', 'first build', 'second build')
  expect(await project.run('build').exited).toBe(0)
  await whole()
  // A player who has only lost its link asks the standby, which sends it back. So no attempt fails and has to wait.
  const waits: number[] = []
  for (const player of players) player.onConnection(({ waitMs }) => waits.push(waitMs))
  for (const link of links.splice(0)) link.close({ code: 'CONNECTION_LOST', message: 'the network has changed.' })
  await expect.poll(() => players.every(({ stats }) => stats.reconnects > 0), PATIENCE).toBe(true)
  expect(Math.max(...waits)).toBe(0)

  const [victim = Number.NaN] = pids()
  process.kill(victim, 'SIGSTOP')
  // Every second request is on its way to the victim when that dies. It must fail, and not hang.
  const requests = [1, 2, 3, 4].map(() => text('/healthz').catch(String))
  await Promise.race(requests)
  process.kill(victim, 'SIGKILL')
  expect(await Promise.all(requests)).toContain('ok')
  await expect.poll(() => text('/readyz').catch(String), PATIENCE).toMatch(/^ready, but shard-\d/)
  await command.prints(/first build on shard-/)
  await goOn()

  await whole()
  command.process.kill('SIGHUP')
  await command.prints(/second build on shard-.*cleaned up.*roll-done/s)
  await goOn()

  expect(pids()).toHaveLength(2)
  process.kill(pids()[0] ?? Number.NaN, 'SIGSTOP')
  command.process.kill('SIGKILL')
  await expect.poll(pids, PATIENCE).toEqual([])
}, 180_000)

it('with ports of their own, shards take all players by uWebSockets.js, also after a kill and a release', async () => {
  skipWithout('uWebSockets.js')
  const project = await builtProject('export const options = { lobby: true }')
  const port = await freePortsInARow(4)
  const flags = ['--transport=uWebSockets.js', `--shard-url=ws://127.0.0.1:${port}`]
  const { command, url, text, pids, whole, fill } = await startMachine(project, ...flags)
  const { players, goOn } = await fill()
  const onUws = async () =>
    [...(await text('/metrics')).matchAll(/^tickmesh_connections\{.*uWebSockets.*\} (\d+)$/gm)].reduce(
      (sum, [, count]) => sum + Number(count),
      0,
    )
  await expect.poll(onUws, PATIENCE).toBe(players.length)
  ;(await lobby(game, url)).close()

  await whole()
  process.kill(pids()[0] ?? Number.NaN, 'SIGKILL')
  await command.prints(/shard-ended.*shard-started/s)
  await goOn()
  await whole()
  command.process.kill('SIGHUP')
  await command.prints(/roll-done/)
  await goOn()
  await expect.poll(onUws, PATIENCE).toBe(players.length)
  expect(players.filter((player) => Number(new URL(player.url).port) < port + 2)).toEqual([])
}, 180_000)
