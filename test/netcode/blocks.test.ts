/** Plays the game of the recipe. The defender knows only what its last frame has drawn, and presses between two frames. */
import { readFileSync } from 'node:fs'
import { SeededRandom } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { game, PARRY, REST, rules } from './blocks-game.ts'

const FRAME_MS = 1000 / 60
const REACTION_MS = 250

/** `ticksEarly` says how long before the blow lands on its screen the defender presses. Without it, it reacts as a person. */
const DEFENCES = [
  { blocks: true, parries: false, ticksEarly: [0, 12], wanted: 'blocked' },
  { blocks: false, parries: true, ticksEarly: [0, PARRY * game.tickRate], wanted: 'parried' },
  { blocks: true, parries: false, ticksEarly: undefined, wanted: 'blocked' },
  { blocks: true, parries: true, ticksEarly: [-10, -5], wanted: 'hit' },
] as const

it('the game of this test is that of the recipe', () => {
  // The recipe also exports constants for its page.
  const read = (path: string) =>
    readFileSync(new URL(path, import.meta.url), 'utf8').replaceAll('export const', 'const')
  const source = read('./blocks-game.ts')
  expect(read('../../docs/recipes/blocks.md')).toContain(source.slice(source.indexOf("from 'tickmesh'")))
})

it("a far player's blocks and parries count if they were in time on its screen, and only then", {
  tags: ['long'],
}, async () => {
  const lab = new Lab({ game, rules, seed: 1, development: false, groupsTicks: true })
  const random = new SeededRandom(1)
  const after = (ms: number, run: () => void) => void lab.scheduler.at(lab.scheduler.now() + ms, run)
  let block = false
  const ann = await lab.join({ path: { rttMs: 20, jitterMs: 10 } })
  const bob = await lab.join({ path: { rttMs: 200, jitterMs: 10 }, sample: () => ({ block }) })
  const outcomes: string[] = []
  ann.onEvent('struck', ({ outcome }) => outcomes.push(outcome))
  /** Gets the ticks for which the newest blow is still drawn on its way. */
  let onFrame = (_drawnEarly: number) => {}
  bob.onFrame((view) => onFrame(((view.fighter.ownedBy(ann.seat)?.swing ?? 0) - REST) * game.tickRate))

  function defend({ blocks, parries, ticksEarly }: (typeof DEFENCES)[number]): void {
    const press = () => {
      block = blocks
      if (parries) bob.press('parry')
    }
    onFrame = () => {}
    if (ticksEarly === undefined) return after(REACTION_MS, press)
    // The first frame at or below `goal` is less than a frame below it, and so still within `ticksEarly`.
    const min = ticksEarly[0] + 1.1
    const goal = min + random.next() * (ticksEarly[1] - min)
    onFrame = (drawnEarly) => {
      if (drawnEarly > goal) return
      onFrame = () => {}
      after(random.next() * FRAME_MS, press)
    }
  }

  await lab.run(3_000)
  for (const defence of [...DEFENCES, ...DEFENCES]) {
    block = false
    outcomes.length = 0
    onFrame = (drawnEarly) => drawnEarly > 0 && defend(defence)
    ann.press('strike')
    await lab.runUntil(() => outcomes.length > 0, 4_000)
    await lab.run(400 + 100 * random.next())
    expect(outcomes, JSON.stringify(defence)).toEqual([defence.wanted])
  }
})
