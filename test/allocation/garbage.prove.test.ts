import { expect, test } from 'vitest'
import { BYTES_GOAL, measureScript } from './measure-script.ts'
import type { Allocated } from './room-garbage-process.ts'
import type { WallFigures } from './walls-garbage-process.ts'

// If this fails, a sampling heap profile shows the function: `HeapProfiler.startSampling` of `node:inspector`, with
// `includeObjectsCollectedByMinorGC`. The usual causes are listed in CONTRIBUTING.md, under "Hot and cold".
test('a room of 16 players allocates next to nothing for its ticks, timer fields and input messages', () => {
  const allocated = measureScript<Allocated>(new URL('./room-garbage-process.ts', import.meta.url))
  expect(allocated.framesSent).toBeGreaterThan(15_000)
  expect(allocated.clampedStamps).toBe(0)
  expect(allocated.bytesAllocatedPerTick).toBeLessThanOrEqual(BYTES_GOAL)
  // One boxed number takes 16 bytes.
  expect(allocated.bytesAllocatedPerInput).toBeLessThan(16)
})

test.each([[[]], [['--on-tick']], [['--on-tick', '--queries']]])(
  'held, guessed and late ticks allocate next to nothing %j',
  (args) => {
    const script = new URL('./open-ticks-garbage-process.ts', import.meta.url)
    const { bytesPerTick, frames, held, guessed } = measureScript<Record<string, number>>(script, args)
    expect(frames).toBeGreaterThan(3_000)
    expect(held).toBeGreaterThan(300)
    expect(guessed).toBeGreaterThan(80)
    // A tick takes 54 bytes. A boxed number for each guess would add 19.
    expect(bytesPerTick).toBeLessThanOrEqual(BYTES_GOAL)
  },
)

test('entities that move and ask for their neighbours allocate nothing', () => {
  expect(measureScript<number>(new URL('./neighbours-garbage-process.ts', import.meta.url))).toBeLessThan(64)
})

test("a client that tries the values of a rival's inputs allocates nothing", () => {
  // One boxed number takes 16 bytes.
  expect(measureScript<number>(new URL('./trials-garbage-process.ts', import.meta.url))).toBeLessThan(8)
})

test('circles and rays among thousands of walls allocate nothing, and neither does reading a tile', () => {
  const { walls, bytes } = measureScript<WallFigures>(new URL('./walls-garbage-process.ts', import.meta.url))
  expect(walls).toBeGreaterThan(5000)
  // One boxed number takes 16 bytes.
  for (const name of ['keepOutOfWalls', 'rayWalls', 'tileAt'] as const) expect(bytes[name], name).toBeLessThan(8)
})

test('boxes that run, jump and bounce among walls, cells and each other allocate nothing', () => {
  // One boxed number takes 16 bytes, and each type makes a third of the calls.
  expect(measureScript<number>(new URL('./boxes-garbage-process.ts', import.meta.url))).toBeLessThan(5)
})

test('rigid bodies that can touch nothing allocate nothing', () => {
  // One boxed number takes 16 bytes.
  expect(measureScript<number>(new URL('./lone-garbage-process.ts', import.meta.url))).toBeLessThan(8)
})

test('steps that draw secret random numbers allocate nothing', () => {
  // One boxed number takes 16 bytes.
  expect(measureScript<number>(new URL('./secrets-garbage-process.ts', import.meta.url))).toBeLessThan(6)
})

test('walks and rays in a mesh allocate nothing', () => {
  // One boxed number takes 16 bytes.
  expect(measureScript<number>(new URL('./walk-garbage-process.ts', import.meta.url))).toBeLessThan(8)
})

// Interest management also packs new chunks to learn their size, and the buffers for that still grow now and then.
test.each([
  ['everything', BYTES_GOAL],
  ['interest', 3 * BYTES_GOAL],
])('ticks that paint cells and edit lists allocate next to nothing, with frames that have %s', (mode, maxBytes) => {
  const script = new URL('./blocks-garbage-process.ts', import.meta.url)
  const { bytesPerTick, frames } = measureScript<{ bytesPerTick: number; frames: number }>(script, [mode])
  expect(frames).toBeGreaterThan(2_000)
  expect(bytesPerTick).toBeLessThanOrEqual(maxBytes)
})

test('interest allocates next to nothing for armies and hordes', () => {
  const script = new URL('./horde-garbage-process.ts', import.meta.url)
  const { bytesPerTick, frames } = measureScript<{ bytesPerTick: number; frames: number }>(script)
  expect(frames).toBeGreaterThan(150)
  expect(bytesPerTick).toBeLessThanOrEqual(2 * BYTES_GOAL)
})

test.each(['everything', 'interest'])(
  'the past for kill cams and spectators allocates next to nothing, with %s',
  (mode) => {
    const script = new URL('./history-garbage-process.ts', import.meta.url)
    const { bytesPerTick, arrayBytes, frames } = measureScript<Record<string, number>>(script, [mode])
    expect(frames).toBeGreaterThan(2_000)
    expect(arrayBytes).toBeLessThanOrEqual(0)
    expect(bytesPerTick).toBeLessThanOrEqual(BYTES_GOAL)
  },
)

test('interest adds next to nothing to what events, spawns and despawns allocate', () => {
  const script = new URL('./audience-garbage-process.ts', import.meta.url)
  const measure = (mode: string) => measureScript<{ bytesPerTick: number; frames: number }>(script, [mode])
  const { bytesPerTick, frames } = measure('interest')
  expect(frames).toBeGreaterThan(700)
  expect(bytesPerTick).toBeLessThanOrEqual(measure('everything').bytesPerTick + BYTES_GOAL)
})

test('characters and a lasting world allocate nothing in the ticks between their saves', () => {
  const script = new URL('./saves-garbage-process.ts', import.meta.url)
  const measure = (mode: string) => measureScript<{ bytesPerTick: number; players: number }>(script, [mode])
  const [plain, saving] = [measure('plain'), measure('saves')]
  expect([plain.players, saving.players]).toEqual([4, 4])
  // One boxed number takes 16 bytes.
  expect(saving.bytesPerTick - plain.bytesPerTick).toBeLessThan(16)
})

// `standby` makes the same records and drops them. Node's own `writeSync` allocates 200 bytes for each sync.
test.each([
  ['an ordinary tick', [], 'plain', 16],
  ['a tick that waits for it', ['synced'], 'standby', 216],
])('the journal of `keepMatches` allocates next to nothing for %s', (_, args, without, maxBytes) => {
  const script = new URL('./journal-garbage-process.ts', import.meta.url)
  const measure = (mode: string) =>
    measureScript<{ bytesPerTick: number; frames: number; saved: number }>(script, [mode, ...args])
  const [base, kept] = [measure(without), measure('journal')]
  expect(Math.min(base.frames, kept.frames, kept.saved)).toBeGreaterThan(15_000)
  expect(kept.bytesPerTick - base.bytesPerTick).toBeLessThan(maxBytes)
})
