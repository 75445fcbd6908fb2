import { axis, defineGame, fixed, type Game } from 'tickmesh'
import { expect, it } from 'vitest'
import { delaysOf } from '../../src/commands/bench/network-grid/input-latency.ts'
import { PlayerRecorder } from '../../src/commands/bench/network-grid/player-recorder.ts'

it('does not count a kill cam as latency', () => {
  const entities = { dot: { fields: { x: fixed(0, 9, 1) } } }
  const game = defineGame({ id: 'cam', input: { run: axis() }, entities }) as unknown as Game
  const player = new PlayerRecorder(game)
  for (let tick = 0; tick < 100; tick++) {
    const isKillCam = tick >= 40 && tick < 70
    const shown = isKillCam ? tick - 30 : tick
    player.frames.push({ atMs: 10 * tick, ownTick: shown, othersTick: shown, isKillCam })
    player.probes.push({ atMs: 10 * tick, tick: tick + 1, isPredicted: true })
  }
  expect(delaysOf(game, [player], new Map()).pressToScreenMs).toBe(10)
})
