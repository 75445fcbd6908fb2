/** What other code writes to a stalled player acts from its own tick on, and that code sees the player's path. */
import { axis, bool, defineGame, fixed, int, linear, list, press, timer } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { START, scriptedMatch } from './late-inputs-rig.ts'

const place = fixed(-9_000, 9_000, 1 / 16)
const STEP = 5
const game = defineGame({
  id: 'course',
  input: { run: axis(), buy: press(), fire: press() },
  commands: { bought: {} },
  entities: {
    hero: {
      fields: {
        x: place,
        y: place,
        isTied: bool(),
        stun: timer(5),
        frozen: int(0, 999),
        chains: list(int(0, 9), 2),
        gold: int(0, 999),
      },
      motion(hero, { run }) {
        if (!hero.isTied && hero.stun === 0 && hero.frozen === 0) hero.x += STEP * run
      },
      step(hero, { buy, fire }, ctx) {
        if (hero.chains.length === 0) ctx.move(hero)
        if (hero.frozen > 0) hero.frozen--
        if (fire) ctx.spawn('bullet', { x: hero.x, vx: 60 * STEP })
        if (!buy || hero.gold < 50) return
        hero.gold -= 50
        ctx.command('bought')
      },
    },
    bullet: { fields: { x: place, y: place, vx: place }, motion: linear(['x', 'vx']) },
  },
})

/** `writes` has the rules' functions by tick. The stall holds up the inputs from about tick 0. */
async function play(script, stallTicks, { writes = {}, fields = {}, link = 'ordered' } = {}) {
  const seen = { hero: [], bullet: [] }
  let bought = 0
  const rules = {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, ...fields }),
    onTick({ world, tick }) {
      for (const hero of world.hero) writes[tick - START]?.(hero)
      for (const type of ['hero', 'bullet']) for (const { x } of world[type]) seen[type].push(x)
    },
    commands: { bought: () => void bought++ },
  }
  const match = await scriptedMatch(game, rules, script, { link })
  if (stallTicks > 0) await match.stall(-3, stallTicks)
  await match.until(2 * stallTicks + 200)
  const { x, gold } = match.world.hero.at(0)
  expect(match.log.filter(({ level }) => level !== 'info')).toEqual([])
  return { x, gold, bought, seen, match }
}

const runs = (from, to) => (tick) => ({ run: Number(tick >= from && tick < to) })
const longestMove = (path) => Math.max(...path.slice(1).map((x, at) => x - path[at]))

describe('a write during a stall', () => {
  it.each([
    ['a flag that is cleared', { isTied: true }, { 12: (hero) => (hero.isTied = false) }],
    ['a timer that is cancelled', { stun: 5 }, { 12: (hero) => (hero.stun = 0) }],
    ['a list that is cleared', { chains: [1] }, { 12: (hero) => (hero.chains = []) }],
    ['a flag that is set', {}, { 12: (hero) => (hero.isTied = true) }],
    ['a timer that is started', {}, { 8: (hero) => (hero.stun = 0.1) }],
    ['a flag that is set and cleared', {}, { 5: (hero) => (hero.isTied = true), 9: (hero) => (hero.isTied = false) }],
    ['a return to the start', {}, { 12: (hero) => Object.assign(hero, { x: -100 }) }],
  ])('acts as on a timely player: %s', async (_, fields, writes) => {
    const [timely, stalled] = [
      await play(runs(2, 40), 0, { writes, fields }),
      await play(runs(2, 40), 16, { writes, fields }),
    ]
    expect(stalled.x).toBe(timely.x)
  })

  it('gives no head start if the step counts the same field down', async () => {
    const course = { writes: { 12: (hero) => (hero.frozen = 0) }, fields: { frozen: 999 } }
    const [timely, stalled] = [await play(runs(2, 40), 0, course), await play(runs(2, 40), 16, course)]
    // The write makes its tick final without the input.
    expect(stalled.x).toBe(timely.x - STEP)
  })

  it('is not counted down by the ticks before it', async () => {
    const course = { writes: { [-1]: (hero) => (hero.frozen = 13), 14: (hero) => (hero.frozen = 13) } }
    const [timely, stalled] = [await play(runs(15, 40), 0, course), await play(runs(15, 40), 16, course)]
    expect(stalled.x).toBeLessThanOrEqual(timely.x + STEP)
  })

  it('in each tick, to a field that the step changes too, costs no movement', async () => {
    const writes = Object.fromEntries(Array.from({ length: 60 }, (_, tick) => [tick, (hero) => hero.gold++]))
    const script = (tick) => ({ ...runs(2, 40)(tick), buy: tick === 5 })
    const result = await play(script, 16, { writes, fields: { gold: 50 } })
    expect(result).toMatchObject({ x: 38 * STEP, gold: 60, bought: 1 })
  })

  it('a guess does not move a player whose step holds it back', async () => {
    const { seen } = await play(runs(-30, 40), 16, { fields: { chains: [1] } })
    expect(Math.max(...seen.hero)).toBe(0)
  })

  const buys = (tick) => ({ buy: tick === 4 })
  it.each([
    ['a gift adds up with an earlier purchase', 60, (hero) => (hero.gold += 10), { gold: 20, bought: 1 }],
    ['a gift pays for no earlier purchase', 40, (hero) => (hero.gold += 10), { gold: 50, bought: 0 }],
    ['stolen gold is not also spent', 60, (hero) => (hero.gold -= 60), { gold: 0, bought: 0 }],
  ])('%s', async (_, gold, write, result) => {
    expect(await play(buys, 16, { fields: { gold }, writes: { 12: write } })).toMatchObject(result)
  })
})

describe.each(['ordered', 'lost'])('catching up on a link that is %s', (link) => {
  it.each([6, 16, 58])(
    'after %i ticks, the rules see every second position, and nothing is corrected',
    async (ticks) => {
      const { x, seen, match } = await play(runs(2, 200), ticks, { link })
      expect([x, longestMove(seen.hero), match.corrections()]).toEqual([198 * STEP, 2 * STEP, 0])
    },
  )

  it('the rules see each place at which the player has stood', async () => {
    const { seen } = await play((tick) => ({ run: Number((tick >= 2 && tick < 5) || (tick >= 9 && tick < 30)) }), 16, {
      link,
    })
    expect(seen.hero).toContain(3 * STEP)
  })

  it('a late bullet catches up with its owner', async () => {
    const script = (tick) => ({ fire: tick === 3 })
    const { seen, match } = await play(script, 16, { link })
    const [{ x }] = match.world.bullet
    expect([longestMove(seen.bullet), match.corrections()]).toEqual([2 * STEP, 0])
    expect(x).toBe(STEP * (match.match.tick - START - 3))
  })

  it('a player who runs as guessed does not go back', async () => {
    const { seen } = await play((tick) => ({ run: Number(tick > -15), buy: tick === 2 }), 5, { link })
    expect(seen.hero).toEqual(seen.hero.toSorted((a, b) => a - b))
  })
})
