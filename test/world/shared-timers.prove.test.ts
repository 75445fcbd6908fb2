/** Several steps ask for the end of one timer. Each sees it once, whatever keeps some of them from running in time. */

import { defineGame, fixed, int, ranOut, timer } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from '../netcode/frozen-link.ts'

const USUAL = {
  /** The seats whose inputs stall while the timer runs out. */
  stalled: [] as number[],
  stallMs: 450,
  /** The seat that owns the clock. */
  owner: 0,
  isClockFirst: true,
  hasMotion: true,
  asker: 'step',
  /** Who else asks, and what it then does. */
  other: 'nobody',
  /** What else happens to the first hero around the end. */
  trouble: 'none',
}
type Setting = typeof USUAL

const count = () => int(0, 99)

/** Returns how often each of three heroes has seen the end, and then the other reader. */
async function endsSeen({ stalled, stallMs, owner, isClockFirst, hasMotion, asker, other, trouble }: Setting) {
  let endTick = Number.POSITIVE_INFINITY
  const hasEnded = ({ clock }) => clock.count > 0 && ranOut(clock.at(0), 'left')
  function ask(world, despawn?: (clock: object) => void): void {
    if (!hasEnded(world)) return
    world.tally.at(0).ends++
    if (other.endsWith('restarts')) world.clock.at(0).left = 9
    if (other.endsWith('despawns')) despawn?.(world.clock.at(0))
  }
  const hero = {
    fields: { x: fixed(0, 999, 0.5), stun: count(), ends: count() },
    ...(hasMotion && { motion: (it) => void Object.assign(it, { x: it.x + 0.5 }) }),
    step(it, _input, ctx) {
      if (it.stun > 0) it.stun--
      if (asker === 'command') ctx.command('ask', { seat: it.owner })
      else if (hasEnded(ctx.world)) it.ends++
      const isBuggy = trouble === 'throws' && it.owner === 1 && Math.abs(ctx.tick - endTick) < 3
      if (isBuggy && !ctx.predicting) throw new Error('a bug')
    },
  }
  const clock = {
    fields: { left: timer(9), ends: count() },
    step: (it) => void (other === 'the clock' && ranOut(it, 'left') && it.ends++),
  }
  const game = defineGame({
    ...{ id: 'race', tickRate: 20, input: {}, commands: { ask: { seat: count() } } },
    entities: { tally: { fields: { ends: count() } }, ...(isClockFirst ? { clock, hero } : { hero, clock }) },
    step: (world, ctx) => void (other.startsWith('the game') && ask(world, (it) => ctx.despawn(it))),
  })
  const rules = {
    onCreate: (room) => void room.spawn('tally'),
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat })
      if (seat === 1) room.spawn('clock', { owner })
    },
    onTick({ world, tick }) {
      if (other.startsWith('onTick') && tick > endTick + 2) ask(world)
      // A push makes the guesses final. A stun drops the late ticks that would count it down.
      if (trouble === 'is pushed' && tick === endTick + 2) world.hero.ownedBy(1).x += 100
      if (trouble === 'is stunned' && Math.abs(tick - endTick) === 3) world.hero.ownedBy(1).stun += 20
    },
    commands: { ask: ({ world }, { seat }) => void (hasEnded(world) && world.hero.ownedBy(seat).ends++) },
  }
  const lab = new Lab({ seed: 1, game, rules, development: false, log() {} })
  const links = [1, 2, 3].map(() => new FrozenLink(false))
  for (const { tap } of links) await lab.join({ path: { rttMs: 50 }, displayHz: 0, tapClient: tap })
  await lab.run(600)
  const room = lab.host.rooms.get('main')
  const { world, tick } = room
  room.call(() => (world.clock.at(0).left = 0.25))
  endTick = tick + 5
  await lab.run(50)
  for (const seat of stalled) links[seat - 1].freeze()
  await lab.run(stallMs)
  for (const seat of stalled) {
    links[seat - 1].thaw()
    await lab.run(100)
  }
  await lab.run(700)
  const byOther = world.tally.at(0).ends + (world.clock.count > 0 ? world.clock.at(0).ends : 0)
  return [...[...world.hero].map(({ ends }) => ends), ...(other === 'nobody' ? [] : [byOther])]
}

/** Returns the combinations in which a reader has not seen the end exactly once. */
async function wrongAmong(choices: { [Name in keyof Setting]?: Setting[Name][] }): Promise<string[]> {
  let settings: Partial<Setting>[] = [{}]
  for (const [name, values] of Object.entries(choices))
    settings = settings.flatMap((setting) => values.map((value) => ({ ...setting, [name]: value })))
  const wrong: string[] = []
  for (const setting of settings) {
    const ends = await endsSeen({ ...USUAL, ...setting })
    if (ends.some((times) => times !== 1)) wrong.push(`${ends} with ${JSON.stringify(setting)}`)
  }
  return wrong
}

describe('each step that asks for a shared timer sees its end once', () => {
  it('in time', async () => {
    const other = ['the clock', 'the game', 'onTick']
    expect(await wrongAmong({ other, isClockFirst: [true, false], asker: ['step', 'command'] })).toEqual([])
  })

  it("in a late tick, also if the timer is that player's, or the rules have seen the end since", async () => {
    const choices = { stalled: [[1], [1, 2, 3]], owner: [0, 1], other: ['the game', 'onTick'] }
    expect(await wrongAmong({ ...choices, asker: ['step', 'command'] })).toEqual([])
  })

  it('in a late tick, if another step has restarted or despawned the timer since', async () => {
    const other = ['the game restarts', 'the game despawns', 'onTick restarts']
    expect(await wrongAmong({ stalled: [[1, 2]], other, isClockFirst: [true, false] })).toEqual([])
  })

  it('in its next tick, if the server has left it out', async () => {
    const trouble = ['throws', 'is pushed', 'is stunned']
    expect(await wrongAmong({ stalled: [[], [1]], trouble, hasMotion: [true, false] })).toEqual([])
  })

  it('after a stall for which the server has not waited to the end', async () => {
    expect(await wrongAmong({ stalled: [[1]], stallMs: [4_000], other: ['onTick'] })).toEqual([])
  })
})
