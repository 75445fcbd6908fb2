/** Counts the buffers that hold worlds, and checks that nothing writes to their unused rows, which would make them resident. */
import { afterEach, describe, expect, it, vi } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { type Herd, type HerdShape, herdRules, makeHerdGame } from './herd-game.ts'
import { measureScript } from './measure-script.ts'

afterEach(() => void vi.unstubAllGlobals())

/** From now on, each new buffer of worlds gets a number of its own in one unused row of each column. */
function watchBuffers({ worldInts, entities: [unit] }: ReturnType<typeof makeHerdGame>) {
  const { base = 0, columns = 0, rows = 0 } = unit ?? {}
  const places = Array.from({ length: columns }, (_, column) => base + column * rows + (rows >> 1))
  const worlds: Int32Array[] = []
  const Original = Int32Array
  const construct = (_: unknown, args: unknown[]): Int32Array => {
    const ints: Int32Array = Reflect.construct(Original, args)
    if (typeof args[0] !== 'number' || ints.length % worldInts !== 0) return ints
    for (let at = 0; at < ints.length; at += worldInts) {
      const world = ints.subarray(at, at + worldInts)
      const mark = worlds.push(world)
      for (const place of places) world[place] = mark
    }
    return ints
  }
  vi.stubGlobal('Int32Array', new Proxy(Original, { construct }))
  return {
    count: () => worlds.length,
    overwritten: () => worlds.filter((world, n) => places.some((place) => world[place] !== n + 1)).length,
  }
}

async function play(herd: Herd, development: boolean, ms: number) {
  const game = makeHerdGame(herd.max)
  const buffers = watchBuffers(game)
  const lab = new Lab<HerdShape>({ game, rules: herdRules(herd), seed: 1, development })
  const join = () => lab.join({ path: { rttMs: 60 }, sample: () => ({ move: { x: 0, y: 1 } }), displayHz: 20 })
  const first = await join()
  await lab.run(ms)
  const ofRoomAndFirst = buffers.count()
  return { lab, join, first, buffers, ofRoomAndFirst, worldBytes: 4 * game.worldInts }
}

describe('a game with a great max', () => {
  it('reserves at most 27 MB in a client for 1,600 entities of 47 fields, however long it plays', async () => {
    const { lab, join, buffers, ofRoomAndFirst, worldBytes } = await play({ max: 1_600, alive: 0 }, false, 2_500)
    await join()
    await lab.run(5_000)
    const ofClient = buffers.count() - ofRoomAndFirst
    expect(ofClient).toBeGreaterThan(43)
    expect(ofClient * worldBytes).toBeLessThan(27e6)
    expect(buffers.overwritten()).toBe(0)
  })

  it.each([false, true])(
    'writes no unused row on server or client (development: %s)',
    { tags: ['long'] },
    async (development) => {
      const { first, buffers } = await play({ max: 1_600, alive: 10 }, development, 1_500)
      expect(first.debug.server.unit.count).toBe(10)
      expect(buffers.count()).toBeGreaterThan(50)
      expect(buffers.overwritten()).toBe(0)
    },
  )
})

it("the starters' rooms stay within their memory budgets", { tags: ['long'] }, () => {
  const script = new URL('./room-arrays-process.ts', import.meta.url)
  const [strike = 0, quest = 0] = measureScript<number[]>(script, ['strike', 'quest'])
  expect(Math.min(strike, quest)).toBeGreaterThan(0.5)
  expect(strike).toBeLessThan(2.5)
  expect(quest).toBeLessThan(4)
})
