import { describe, expect, it, onTestFinished } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { angle, fixed } from '../../src/fields/field.ts'
import { linear } from '../../src/game/motion.ts'
import { replaceMath } from '../../src/math/replace-math.ts'
import { Match } from './duel.ts'

const turn = angle(12)
const gameOf = (step: (ctx: Match['sim']['context']) => void) =>
  defineGame({
    id: 'guarded',
    tickRate: 60,
    snapshotRate: 60,
    input: {},
    events: { look: { turn } },
    entities: {
      thing: {
        fields: { turn, spin: fixed(-8, 8, 1 / 256) },
        motion: linear(['turn', 'spin']),
        step: (_thing, _input, ctx) => step(ctx as unknown as Match['sim']['context']),
      },
    },
  })

function play(step: (ctx: Match['sim']['context']) => void, development = true): Match {
  const match = new Match(gameOf(step), { development })
  match.add(0, 1, 0)
  match.tick(1)
  return match
}

const hosts = { Math, Date, performance, crypto } as unknown as Record<string, Record<string, () => unknown>>
const ownAtFirst = new Map(
  Object.entries(hosts).map(([name, host]) => [name, new Set(Object.getOwnPropertyNames(host))]),
)
const forbidden: [string, string, string][] = [
  ['Math', 'sin', 'Import sin from tickmesh'],
  ['Math', 'pow', 'Import pow from tickmesh'],
  ['Math', 'log2', 'Compute it with exp, log or pow'],
  ['Math', 'acos', "import 'tickmesh/deterministic-math'"],
  ['Math', 'random', 'Use ctx.random()'],
  ['Date', 'now', 'Use ctx.tick'],
  ['performance', 'now', 'Use ctx.tick'],
  ['crypto', 'randomUUID', 'Use ctx.random()'],
]

describe('the guard against nondeterministic steps', () => {
  it.each(forbidden)('makes %s.%s throw inside a step, and restores it afterwards', (host, name, remedy) => {
    const target = hosts[host] ?? {}
    const original = target[name]
    const problem = new RegExp(
      `NON_DETERMINISTIC: ${host}\\.${name} was called inside a step, but .*${remedy.replaceAll(/[.()]/g, '\\$&')}`,
    )
    expect(() => play(() => target[name]?.())).toThrow(problem)
    expect(target[name]).toBe(original)
    expect(Object.hasOwn(target, name)).toBe(ownAtFirst.get(host)?.has(name))
    play(() => {})
    expect(target[name]).toBe(original)
    expect(target[name]?.()).toBeDefined()
  })

  it('allows operations that give the same result everywhere', () => {
    expect(() => play(() => Math.sqrt(2) + Math.floor(0.5) + Math.abs(-1) + Math.imul(2, 3))).not.toThrow()
  })

  it('allows the replaced Math, also if a match began before it was replaced, but still no random numbers', () => {
    const native = Object.getOwnPropertyDescriptors(Math)
    onTestFinished(() => void Object.defineProperties(Math, native))
    const earlier = play(() => {})
    replaceMath()
    earlier.tick(2)
    const names = Object.keys(native).filter((name) => typeof hosts.Math?.[name] === 'function' && name !== 'random')
    expect(() => play(() => names.map((name) => hosts.Math?.[name]?.()))).not.toThrow()
    expect(() => play(() => Math.random())).toThrow('NON_DETERMINISTIC')
    Math.sin = (x) => x
    expect(() => play(() => Math.sin(1))).toThrow('NON_DETERMINISTIC')
  })

  it('allows everything that the context offers', () => {
    const match = play((ctx) => {
      const [thing] = [...(ctx.world as { thing: Iterable<Parameters<typeof ctx.move>[0] & { turn: number }> }).thing]
      if (thing === undefined) throw new Error('the world has no entity')
      thing.turn = 4
      ctx.move(thing)
      ctx.emit('look', { turn: 4 })
      ctx.seenBy(thing).raycast3(thing, 1, 0, 0)
      ctx.random()
    })
    expect(match.events(1)).toHaveLength(1)
  })

  it('is off between ticks, and in production', () => {
    const match = play(() => {})
    expect(() => match.sim.context.emit('look', { turn: Math.sin(1) })).not.toThrow()
    expect(() => play(() => Math.random() + Date.now(), false)).not.toThrow()
  })
})
