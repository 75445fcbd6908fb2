/** While a player's inputs are missing, its efforts are neutral, and its settings keep their values. */
import { angle, axis, bool, button, defineGame, effort, int, privateInput, setting } from '@tickmesh/shared'
import { defineBots, defineRules } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, vi } from 'vitest'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { InterruptibleConnection } from '../../tickmesh/src/testing/interruptible-connection.ts'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { FrozenLink } from './frozen-link.ts'

const held = { move: 1, run: true, steer: -1, lamp: true, weapon: 2, aim: Math.PI / 2, scope: true }
const neutral = { move: 0, run: false, steer: 0, lamp: false, weapon: 1, aim: 0, scope: false }
const settings = { ...neutral, lamp: true, weapon: 2, aim: Math.PI / 2, scope: true }

const game = defineGame({
  id: 'armoury',
  input: {
    move: axis(),
    run: button(),
    steer: privateInput(effort(int(-1, 1))),
    lamp: setting(button()),
    weapon: int(0, 3, { initial: 1 }),
    aim: angle(8),
    scope: privateInput(bool()),
  },
  entities: {},
})

/** One player who holds all inputs. `seen` returns what the server has for it. */
async function play() {
  const lab = new Lab({ game, rules: {}, seed: 1 })
  const page = { isAway: false, sample: (): Partial<typeof held> => held }
  const host = lab.clientHost.bind(lab)
  lab.clientHost = (...given) => ({ ...host(...given), isAway: () => page.isAway })
  const uplink = new FrozenLink(false)
  const path = { rttMs: 40 }
  const join = () => lab.join({ path, room: 'main', displayHz: 0, tapClient: uplink.tap, sample: () => page.sample() })
  const room = await join()
  await lab.run(500)
  const seen = (seat = room.seat) => {
    const world = lab.host.runner.roomNamed('main')?.match.sim.world
    const input: Record<string, unknown> = Object(world?.inputView(seat))
    return Object.fromEntries(Object.keys(held).map((name) => [name, input[name]]))
  }
  expect(seen()).toEqual(held)
  return { lab, page, uplink, room, join, seen }
}

describe('without inputs', () => {
  it('a stall releases efforts and keeps settings', async () => {
    const { lab, uplink, seen } = await play()
    uplink.freeze()
    await lab.run(600)
    expect(seen()).toEqual(settings)
    uplink.thaw()
    await lab.run(300)
    expect(seen()).toEqual(held)
  })

  it('a hidden tab does the same', async () => {
    const { lab, page, seen } = await play()
    page.isAway = true
    await lab.run(300)
    expect(seen()).toEqual(settings)
  })
})

it('a sample that leaves a setting out resets it', async () => {
  const { lab, page, seen } = await play()
  page.sample = () => ({})
  await lab.run(300)
  expect(seen()).toEqual(neutral)
})

it('the next player on a seat gets none of its settings', async () => {
  const { lab, page, room, join, seen } = await play()
  await join()
  room.leave()
  await lab.run(300)
  expect(seen()).toEqual(neutral)
  page.isAway = true
  expect((await join()).seat).toBe(room.seat)
  await lab.run(300)
  expect(seen()).toEqual(neutral)
})

const duel = defineGame({
  id: 'duel',
  input: { run: button(), weapon: int(0, 3) },
  entities: {
    hero: {
      fields: { run: bool(), weapon: int(0, 3) },
      step: (hero, { run, weapon }) => void Object.assign(hero, { run, weapon }),
    },
  },
})
const rules = defineRules(duel, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) })
const armed = { run: false, weapon: 2 }

it("a test player's `release` keeps its settings", async () => {
  const match = testMatch(duel, rules)
  const ann = await match.join()
  ann.hold({ run: true, weapon: 2 })
  await match.run(300)
  ann.release()
  await match.run(300)
  expect(match.state('hero')).toMatchObject([armed])
})

it('a `sample` or a bot that throws keeps its settings', async () => {
  let isBroken = false
  const sample = () => {
    if (isBroken) throw new Error('broken')
    return { run: true, weapon: 2 }
  }
  const lab = new Lab({ game: duel, rules, seed: 1 })
  const report = vi.fn()
  const environment = { scheduler: lab.scheduler, random: () => 0, report }
  keepBots(duel, lab.host.bots, defineBots(duel, { fill: 2, play: sample }), environment)
  await lab.join({ path: { rttMs: 40 }, room: 'main', displayHz: 0, sample })
  const heroes = () => [...(lab.host.rooms.get('main')?.world.hero ?? [])].map(({ run, weapon }) => ({ run, weapon }))
  await lab.runUntil(() => heroes().filter(({ run }) => run).length === 2, 3_000)
  isBroken = true
  // A client reports the error as uncaught, in a microtask.
  const microtasks = vi.spyOn(globalThis, 'queueMicrotask').mockImplementation(report)
  await lab.run(200).finally(() => microtasks.mockRestore())
  expect(heroes()).toEqual([armed, armed])
})

it('a disconnected player keeps its weapon, counts as AFK, and lets the room go idle', async () => {
  const lab = new Lab({ game: duel, rules, seed: 1 })
  const connection = new InterruptibleConnection({ rttMs: 40 })
  const { path, tapClient, redials } = connection
  const sample = () => ({ run: true, weapon: 2 })
  const { seat } = await lab.join({ path, tapClient, redials, room: 'main', displayHz: 0, sample })
  await lab.run(500)
  connection.cut()
  await lab.run(3_000)
  expect(lab.host.runner.roomNamed('main')?.stats.isResting).toBe(true)
  const room = lab.host.rooms.get('main')
  expect(room?.world.hero.ownedBy(seat)).toMatchObject(armed)
  expect(room?.players.get(seat)?.idleMs).toBeGreaterThan(3_200)
})
