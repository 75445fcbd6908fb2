/** However an untouched player's inputs are delayed within the limits, it ends in the same state as without delay. */
import * as fc from 'fast-check'
import { axis, button, defineGame, fixed, int, linear, list, press } from 'tickmesh'
import { expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { START, scriptedMatch } from './late-inputs-rig.ts'

const place = fixed(-30_000, 30_000, 1 / 16)
const count = int(0, 9_999)
const game = defineGame({
  id: 'ranger',
  input: {
    run: axis(),
    trigger: button(),
    weapon: int(0, 3),
    jump: press(),
    lay: press({ kind: int(0, 7) }),
    blow: press(),
  },
  events: { shot: { left: count }, blast: { kind: int(0, 7) } },
  commands: { spent: {} },
  entities: {
    hero: {
      fields: { x: place, y: place, vy: place, ammo: count, wait: int(0, 9), luck: count, weapons: list(int(0, 3), 4) },
      motion(hero, { run }, dt) {
        hero.x += 240 * run * dt
        hero.y = Math.max(0, hero.y + hero.vy * dt)
        hero.vy = hero.y > 0 ? hero.vy - 1500 * dt : 0
      },
      step(hero, { jump, trigger, weapon, lay }, ctx) {
        if (jump && hero.y === 0) hero.vy = 300 + 100 * ctx.random()
        ctx.move(hero)
        hero.luck = (hero.luck + ctx.tick + weapon) % 9_999
        if (hero.weapons[hero.weapons.length - 1] !== weapon) hero.weapons = [...hero.weapons, weapon].slice(-4)
        if (hero.y > 0) ctx.world.diary.ownedBy(hero.owner).airTicks++
        if (lay) ctx.spawn('mine', { x: hero.x, kind: lay.kind })
        if (hero.wait > 0) hero.wait--
        else if (trigger) {
          hero.wait = 5
          ctx.spawn('bullet', { x: hero.x, vx: 600 })
          ctx.emit('shot', { left: --hero.ammo })
          ctx.command('spent')
        }
      },
    },
    /** It has no motion, and follows by its step. */
    dog: {
      fields: { x: place },
      step(dog, { run }) {
        dog.x += run
      },
    },
    diary: { fields: { airTicks: count } },
    bullet: { max: 200, fields: { x: place, vx: place }, motion: linear(['x', 'vx']) },
    mine: {
      fields: { x: place, kind: int(0, 7) },
      step(mine, { blow }, ctx) {
        if (!blow) return
        ctx.emit('blast', { kind: mine.kind })
        ctx.despawn(mine)
      },
    },
  },
})

const TICKS = 240
const move = fc.record({
  ticks: fc.integer({ min: 1, max: 25 }),
  held: fc.record({ run: fc.constantFrom(-1, 0, 1), trigger: fc.boolean(), weapon: fc.integer({ min: 0, max: 3 }) }),
  presses: fc.constantFrom(
    {},
    {},
    { jump: true },
    { blow: true },
    { lay: { kind: 3 } },
    { jump: true, lay: { kind: 5 } },
  ),
})
/** A press may be `maxRewindMs` late, and lost datagrams are sent again only once in 100 ms. */
const stall = fc.record({
  after: fc.integer({ min: 1, max: 40 }),
  ticks: fc.integer({ min: 1, max: 21 }),
  both: fc.boolean(),
})

async function play(moves, stalls, link, groupsTicks) {
  const inputs = moves.flatMap(({ ticks, held, presses }) => [{ ...held, ...presses }, ...Array(ticks - 1).fill(held)])
  let spent = 0
  const rules = {
    groupsTicks,
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat, ammo: 9_999 })
      for (const type of ['dog', 'diary']) room.spawn(type, { owner: seat })
    },
    commands: { spent: () => void spent++ },
  }
  const match = await scriptedMatch(game, rules, (tick) => (tick < TICKS && inputs[tick]) || {}, {
    link,
    server: { development: false },
  })
  let tick = 0
  for (const { after, ticks, both } of stalls) {
    // Two outages must not merge into one that is too long.
    const from = tick + after + (link === 'lost' ? 12 : 0)
    if (from > TICKS) break
    tick = from + ticks
    await match.stall(from, tick, both ? [match.uplink, match.downlink] : undefined)
  }
  await match.until(TICKS + 60)
  // With batches, the server may have run further. Its history has the same tick for all runs.
  match.match.sim.world.load(match.match.history.find(START + TICKS + 58))
  const entities = JSON.parse(JSON.stringify(match.world))
  const { played, withdrawn, log } = match
  const problems = log.filter(({ level }) => level !== 'info')
  return { entities, spent, played, withdrawn, problems, corrections: match.corrections() }
}

it('late inputs end in the same state, events and commands, without a correction', { tags: ['long'] }, async () => {
  const moves = fc.array(move, { minLength: 20, maxLength: 30 })
  const stalls = fc.array(stall, { minLength: 4, maxLength: 8 })
  const link = fc.constantFrom('ordered', 'ordered', 'delayed', 'lost')
  await fc.assert(
    fc.property(moves, stalls, link, fc.boolean(), async (moves, stalls, link, groupsTicks) => {
      const punctual = await play(moves, [], link, groupsTicks)
      expect(punctual).toMatchObject({ corrections: 0, withdrawn: [], problems: [] })
      expect(await play(moves, stalls, link, groupsTicks)).toEqual(punctual)
    }),
    { numRuns: searchRounds(3, 40, 2_000), seed: searchSeed(97), endOnFailure: true },
  )
})
