/** Presses that come faster than ticks: with `perTick`, all arrive, in their order. */
import type { Rules } from '@tickmesh/server/host'
import { button, defineGame, int, list, openJournal, press, Replay, record } from '@tickmesh/shared'
import { type CompiledGame, describeGame, type ShapeOf } from '@tickmesh/shared/internal'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { gameFromDescription } from '../../shared/src/upgrade/game-from-schema.ts'
import { placeOf, placesUpTo } from '../games/clicks-game.ts'
import { FrozenLink } from './frozen-link.ts'

const place = { x: int(0, 9_999), y: int(-500, 500) }
const game = defineGame({
  id: 'pens',
  input: { pen: press(place, { perTick: 12 }), stamp: press(place) },
  entities: {
    line: {
      max: 2,
      fields: { points: list(record(place), 600), ...place },
      step(line, { pen, stamp }) {
        for (const point of pen) line.points.push(point)
        if (stamp) Object.assign(line, stamp)
      },
    },
  },
})
type Pens = ShapeOf<typeof game>
const rules: Rules<Pens> = { onJoin: (room, { seat }) => void room.spawn('line', { owner: seat }) }
const pointsOf = (line: object = {}) => [...Reflect.get(line, 'points')].map(({ x, y }) => ({ x, y }))

describe('a pen', () => {
  it('of each player loses no point, is predicted, raises no suspicion, and replays', async () => {
    const onSuspicion = vi.fn()
    const match = testMatch(game, { ...rules, onSuspicion }, { record: true, network: { rttMs: 100 } })
    const [ann, bob] = [await match.join(), await match.join()]
    await match.run(2_000)
    const { ownCorrections, lateInputs } = ann.room.stats
    onSuspicion.mockClear()
    for (const point of placesUpTo(100)) {
      ann.press('pen', point)
      bob.press('pen', placeOf(101 - point.x))
      if (point.x === 50) ann.press('stamp', placeOf(7))
      await match.run(1_000 / 240)
    }
    await match.run(35)
    expect(pointsOf(ann.own('line'))).toEqual(placesUpTo(100))
    await match.run(400)
    const drawn = [placesUpTo(100), placesUpTo(100).reverse()]
    expect(match.state('line').map(pointsOf)).toEqual(drawn)
    expect(match.state('line')[0]).toMatchObject(placeOf(7))
    expect(ann.room.stats).toMatchObject({ ownCorrections, lateInputs })
    expect(onSuspicion.mock.calls.map(([, , what]) => what)).toEqual([])
    const replay = new Replay(openJournal(match.recording(), game))
    while (replay.step());
    expect([...(replay.world.byName.line ?? [])].map(pointsOf)).toEqual(drawn)
  })

  it.each([true, false])('loses no point in a stall at its greatest speed (ordered link: %s)', async (ordered) => {
    const lab = new Lab<Pens>({ game, rules, seed: 1 })
    const uplink = new FrozenLink(!ordered)
    const room = await lab.join({ path: { rttMs: 20, ordered }, tapClient: (link) => uplink.tap(link) })
    await lab.run(1_000)
    uplink.freeze()
    for (const point of placesUpTo(12 * 24)) {
      room.press('pen', point)
      if (point.x % 12 === 0 && point.x <= 12 * 16) await lab.run(1_000 / 60)
      if (point.x === 12 * 16) uplink.thaw()
      if (point.x === 12 * 20) await lab.run(70)
    }
    await lab.run(700)
    expect(pointsOf(lab.host.rooms.get('main')?.world.line.at(0))).toEqual(placesUpTo(12 * 24))
    expect(room.stats).toMatchObject({ refusedPresses: 0, droppedPresses: 0, reconnects: 0 })
  })
})

it('development says once which press comes too fast, and what to declare', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const match = testMatch(game, rules)
  const ann = await match.join()
  for (let burst = 0; burst < 2; burst++) {
    await match.run(200)
    for (const point of placesUpTo(9)) ann.press('stamp', point)
  }
  await match.run(50)
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/presses of "stamp" were dropped.*perTick: 8/)]])
})

it('another version of the game finds the values of its presses', () => {
  const offsets = ({ presses }: CompiledGame) => presses.map(({ values = [] }) => values.map(({ offset }) => offset))
  expect(offsets(gameFromDescription(describeGame(game)))).toEqual(offsets(game))
})

it.each([1, 17, 2.5, Number.NaN])('a `perTick` of %s is refused', (perTick) => {
  const input = { pen: press(place, { perTick }) }
  expect(() => defineGame({ id: 'wrong', input, entities: { dot: { fields: {} } } })).toThrow(/pen.perTick.*2 to 16/)
})

it('each tap between two ticks holds a button for one tick', async () => {
  const game = defineGame({
    id: 'taps',
    tickRate: 10,
    input: { punch: button() },
    entities: {
      boxer: {
        fields: { heldTicks: int(0, 99) },
        step(boxer, { punch }) {
          if (punch) boxer.heldTicks++
        },
      },
    },
  })
  let boxer = { heldTicks: 0 }
  const rules: Rules<ShapeOf<typeof game>> = {
    onJoin(room, { seat }) {
      boxer = room.spawn('boxer', { owner: seat })
    },
  }
  const lab = new Lab({ seed: 1, game, rules })
  let punch = false
  await lab.join({ sample: () => ({ punch }), path: { rttMs: 20 }, displayHz: 60 })
  await lab.run(1_000)
  for (let tap = 0; tap < 10; tap++) {
    punch = true
    await lab.run(20)
    punch = false
    await lab.run(310)
  }
  await lab.run(500)
  expect(boxer.heldTicks).toBe(10)
})
