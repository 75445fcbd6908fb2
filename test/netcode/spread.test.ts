import { readFileSync } from 'node:fs'
import { openJournal, Replay } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { fireThroughStall, game } from './spread-game.ts'

/** A replay throws if a tick's result differs from the recorded hash. */
function gunAtEnd(recording: Uint8Array) {
  const replay = new Replay(openJournal(recording, game))
  while (replay.step());
  return { ...replay.world.byName.gun?.at(1) }
}

it.for([
  ['fire', true],
  ['fire', false],
  ['lob', true],
  ['lob', false],
  ['roll', true],
] as const)(
  'late presses of %s keep their random numbers, also in a replay (ordered: %s)',
  async ([button, ordered]) => {
    const { judged, played, drawn, recording } = await fireThroughStall(button, ordered)
    expect(new Set(judged).size).toBe(8)
    expect(drawn).toEqual(judged)
    expect(played).toEqual(button === 'roll' ? [] : judged)
    expect(gunAtEnd(recording)).toMatchObject({ spread: judged.at(-1), hits: 1 })
  },
)

it('a recording of 22f92827 replays with its own spreads, and its ray still misses', () => {
  const recording = readFileSync(new URL('spread-22f92827.tickmesh', import.meta.url))
  expect(gunAtEnd(new Uint8Array(recording))).toMatchObject({ hits: 0 })
})
