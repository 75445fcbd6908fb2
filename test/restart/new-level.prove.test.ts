/** A single server in virtual time is replaced by a version with another level, while a client without a build name plays. */
import { joinThrough } from '@tickmesh/client'
import { expect, it } from 'vitest'
import { game, laneOf, RIGHT, rulesWith } from '../levels/lane-game.ts'
import { hostsRig } from './hosts-rig.ts'

const versionOf = (build: string, wall: number) => ({
  game: { ...game, build },
  rules: { ...rulesWith(() => laneOf(wall)), upgrade: { level: () => laneOf(wall) } },
})

it.each([
  ['reloads into its seat if the level has changed', 'new', 900, ['SCHEMA_MISMATCH'], 900],
  ['stays if the level is the same', 'new', 800, [], 800],
  ['stays on the old level if the version is the same', 'old', 900, [], 800],
])('a client %s', async (_, build, wall, expectedCodes, expectedWall) => {
  const rig = hostsRig()
  const storage = new Map<string, string | undefined>()
  const page = {
    onHide: () => () => {},
    onReturn: () => () => {},
    read: (key: string) => storage.get(key),
    write: (key: string, value: string | undefined) => void storage.set(key, value),
    wallMs: () => rig.time.now(),
  }
  const options = { auth: 'visitor', sample: () => RIGHT }
  const loadPage = () => rig.finish(joinThrough(game, 'ws://lanes', { ...rig.clientHost(), page }, rig.dial, options))
  const old = rig.start(versionOf('old', 800))
  const first = await loadPage()
  const playerId = first.players.get(1).id
  const codes: string[] = []
  first.onClose(({ code }) => codes.push(code))
  await rig.run(1_000)
  const { x } = first.debug.server.runner.at(0)
  await old.stop()
  rig.start(versionOf(build, wall))
  await rig.run(3_000)

  const room = first.open ? first : await loadPage()
  await rig.run(500)
  expect([codes, room.level.wall]).toEqual([expectedCodes, expectedWall])
  expect(room.players.get(room.seat).id).toBe(playerId)
  expect(room.players.size).toBe(1)
  expect(room.debug.server.runner.at(0).x).toBeGreaterThan(x)
})
