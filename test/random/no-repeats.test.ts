/** Whatever happens to a match, it draws no number for a second time. A player may have seen any of them. */
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { hostsRig } from '../restart/hosts-rig.ts'
import { ResumeRig, WAYS } from '../resume/resume-rig.ts'
import { diceGame } from './dice-game.ts'

const LONG = { tags: ['long'] }

/** The rules and a die draw in each tick. */
function gamblers(options = {}) {
  const { game, drawn } = diceGame(options)
  const rules = {
    onCreate: (room) => void room.spawn('die'),
    onTick: (room) => void drawn.push({ id: 'rules', tick: room.tick, number: room.random() }),
  }
  return { game, rules, drawn }
}

function expectNoRepeats(before, after) {
  for (const draws of [before, after]) expect(new Set(draws.map(({ id }) => id)).size).toBe(2)
  const numbers = [...before, ...after].map(({ number }) => number)
  expect(new Set(numbers).size).toBe(numbers.length)
}

/** Whether a tick that had run has run again. Only then could a stored generator repeat itself. */
const hasGoneBack = (before, after) => after[0].tick <= before.at(-1).tick

describe('on a single server', () => {
  async function started({ lasting = false, keepsMatches = true } = {}) {
    const { game, rules, drawn } = gamblers()
    const rig = hostsRig({ keepsMatches })
    const start = () => rig.start({ game, rules: { ...rules, lasting }, development: false, rewindsRooms: true })
    start()
    await rig.player('ann', 'main', game)
    await rig.run(1_130)
    return { rig, game, drawn, start, core: () => rig.route().host.runner.roomNamed('main') }
  }

  it('a crash loses ticks, which then draw other numbers', async () => {
    const { rig, drawn, start } = await started()
    rig.route().kill()
    const before = drawn.splice(0)
    start()
    await rig.run(4_000)
    expect(hasGoneBack(before, drawn)).toBe(true)
    expectNoRepeats(before, drawn)
  })

  it('a deploy repeats no number', async () => {
    const { rig, drawn, start } = await started()
    await rig.route().stop()
    const before = drawn.splice(0)
    start()
    await rig.run(4_000)
    expect(drawn[0].tick).toBeGreaterThan(before.at(-1).tick)
    expectNoRepeats(before, drawn)
  })

  it('a world that wakes from its last save after a crash draws other numbers', async () => {
    const { rig, game, drawn, start, core } = await started({ lasting: true, keepsMatches: false })
    await rig.finish(core().forRules.save())
    await rig.run(500)
    rig.route().kill()
    const before = drawn.splice(0)
    start()
    await rig.run(30_000)
    await rig.player('bob', 'main', game)
    await rig.run(1_000)
    expect([drawn[0].tick > 1, hasGoneBack(before, drawn)]).toEqual([true, true])
    expectNoRepeats(before, drawn)
  })

  it('a room that goes back to its last good tick draws other numbers', async () => {
    const { rig, drawn, core } = await started()
    const failing = core()
    let before = []
    failing.match.store = () => {
      before = drawn.splice(0)
      throw new Error('a fault that no undo covers')
    }
    await rig.run(4_000)
    expect([core() === failing, hasGoneBack(before, drawn)]).toEqual([false, true])
    expectNoRepeats(before, drawn)
  })
})

// The rig's restart gives the new shards the seed of the old ones, and so their keys.
it.each(['move', 'failover', 'upgrade', 'waking'])(
  'in a cluster, a match repeats no number after its %s',
  LONG,
  async (way) => {
    const { game, rules, drawn } = gamblers({ build: 'one' })
    const next = way === 'upgrade' ? gamblers({ build: 'two' }) : { game, rules, drawn }
    const yard = new ResumeRig(next.game, next.rules, { game, rules })
    await yard.join('ann')
    const [first, firstCount] = [yard.core, drawn.length]
    await WAYS[way].go(yard)
    const { length } = next.drawn
    yard.rig.run(12_000)
    expect(yard.core).not.toBe(first)
    expectNoRepeats(drawn.slice(0, firstCount), next.drawn.slice(length))
  },
)

describe('within a tick', () => {
  it('a call that is undone keeps its draws spent', async () => {
    const { game, rules, drawn } = gamblers()
    function onTick(room) {
      rules.onTick(room)
      if (room.tick % 3 === 0) throw new Error('a mistake')
    }
    const lab = new Lab({ game, rules: { ...rules, onTick }, seed: 1, development: false, log() {} })
    await lab.join({ path: { rttMs: 0 } })
    await lab.run(500)
    expectNoRepeats(drawn.slice(0, 4), drawn.slice(4))
  })

  it("steps that run again after another step's throw draw the same, and the next tick draws anew", async () => {
    function after({ id, tick }) {
      if (tick === 10 && id !== drawn[0].id) throw new Error('a mistake')
    }
    const { game, drawn } = diceGame({ after })
    const onCreate = (room) => void [room.spawn('die'), room.spawn('die')]
    const lab = new Lab({ game, rules: { onCreate }, seed: 1, development: false, log() {} })
    await lab.join({ path: { rttMs: 0 } })
    await lab.run(1_000)
    const runs = drawn.filter(({ id, tick }) => tick === 10 && id === drawn[0].id)
    expect(runs).toEqual([runs[0], runs[0]])
    const places = new Set(drawn.map(({ id, tick }) => `${id} ${tick}`))
    expect(new Set(drawn.map(({ number }) => number)).size).toBe(places.size)
  })
})
