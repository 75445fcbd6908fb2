/** Tests who hears an event in a game with `rules.interest`, for each type of number that its position can have. */
import type { Rules } from '@tickmesh/server'
import { axis, defineGame, type Field, fixed, float32, int } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const NUMBERS: readonly (readonly [string, () => Field<number, 'public'>])[] = [
  ['float32', () => float32()],
  ['fixed', () => fixed(-20_000, 20_000, 1 / 16)],
  ['int', () => int(-20_000, 20_000)],
]

function makeGame(number: () => Field<number, 'public'>) {
  return defineGame({
    id: 'nearby',
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 4,
    input: { move: axis() },
    events: { bang: { x: number(), y: number() }, gong: {} },
    entities: { runner: { max: 4, fields: { x: number(), y: number() } } },
  })
}
type Nearby = ShapeOf<ReturnType<typeof makeGame>>

const rules: Rules<Nearby> = {
  interest: { grid: { x: 'x', y: 'y', radius: 200 } },
  onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat, x: seat * 10_000 - 15_000, y: -50 }),
}

describe('an event with a position', () => {
  for (const [name, number] of NUMBERS)
    it(`of type ${name} reaches only players near it, also in the last tick of a match`, async () => {
      const lab = new Lab({ game: makeGame(number), rules, seed: 1 })
      const heard: string[] = []
      for (const seat of [1, 2]) {
        const page = await lab.join({ path: { rttMs: 50 } })
        page.onEvent('bang', ({ x }) => heard.push(`${seat} bang ${x}`))
        page.onEvent('gong', () => heard.push(`${seat} gong`))
        page.onClose(() => heard.push(`${seat} closed`))
      }
      const room = [...lab.host.rooms.values()][0]
      await lab.run(500)
      room?.emit('bang', { x: -5_001, y: 0 })
      room?.emit('bang', { x: 5_001, y: 0 })
      room?.emit('bang', { x: 0, y: 0 })
      room?.emit('gong')
      await lab.run(500)
      expect(heard.sort()).toEqual(['1 bang -5001', '1 gong', '2 bang 5001', '2 gong'])
      heard.length = 0
      room?.emit('bang', { x: 5_002, y: 0 })
      room?.close()
      await lab.run(500)
      expect(heard.indexOf('2 bang 5002')).toBeGreaterThanOrEqual(0)
      expect(heard.indexOf('2 closed')).toBeGreaterThan(heard.indexOf('2 bang 5002'))
      expect(heard).toHaveLength(3)
    })
})
