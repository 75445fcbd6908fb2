/** A client whose view fails is disconnected, and keeps its seat. Just after a deploy, its room is held. In virtual time. */
import { spectateOver } from '@tickmesh/client'
import { defineGame, defineState, stateOf } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { hostsRig } from './hosts-rig.ts'

const LONG = { tags: ['long'] }
const game = defineGame({ id: 'cards', tickRate: 10, state: stateOf() })

/** `failsFor` gets the viewer's name, which is undefined for spectators. */
function rulesWith(failsFor, { turnMs = 500, wrong = () => JSON.parse('{'), ...more } = {}) {
  const view = (state, viewer) => (failsFor(viewer?.identity?.id, state) ? wrong() : { turn: state.turn })
  return {
    state: defineState({ initial: () => ({ turn: 0, names: [] }), view }),
    onCreate: (room) => void room.scheduleEvery('timeUp', turnMs),
    onJoin: ({ state }, { identity }) => void state.names.push(identity?.id ?? ''),
    timers: { timeUp: ({ state }) => void state.turn++ },
    ...more,
  }
}

function table(options) {
  const rig = hostsRig()
  const calls = []
  const hooks = {
    onDisconnect: (_, { identity }) => void calls.push(`${identity.id} is away`),
    onReconnect: (_, { identity }) => void calls.push(`${identity.id} is back`),
    onLeave: (_, { identity }) => void calls.push(`${identity.id} leaves`),
  }
  const common = { game, development: false, rewindsRooms: true, spectators: {}, graceMs: 20_000 }
  const authenticate = ({ auth }) => ({ id: auth })
  return {
    rig,
    calls,
    start: (codeHash, failsFor = () => false) =>
      rig.start({ ...common, authenticate, codeHash, rules: rulesWith(failsFor, { ...hooks, ...options }) }),
    join: (name) => rig.join(name, 'main', game),
    watch: async () =>
      rig.finish(spectateOver(game, await rig.dial(), rig.clientHost(), { auth: 'sam', redial: rig.dial })),
    state: () => rig.route().host.runner.roomNamed('main').forRules.state,
  }
}

const isCut = ({ connection }) => connection.state === 'reconnecting'

describe('without a deploy', () => {
  it('only the player whose view fails is disconnected, and is back in its seat once the view works', async () => {
    const { rig, start, join, calls, state } = table()
    start('good', (name, { turn }) => name === 'ann' && turn >= 2 && turn < 8)
    const [ann, bob] = [await join('ann'), await join('bob')]
    await rig.run(3_000)
    expect(ann.connection).toMatchObject({ state: 'reconnecting', reason: { code: 'INTERNAL' } })
    expect([ann.state, isCut(bob), bob.state.turn > 4]).toEqual([{ turn: 1 }, false, true])
    await rig.run(3_000, () => !isCut(ann))
    await rig.run(200)
    expect(state().turn - ann.state.turn).toBeLessThan(2)
    expect(calls).toEqual(['ann is away', 'ann is back'])
    expect(rig.errors().map(({ event }) => event)).toEqual(['view-failed'])
  })

  it('a player whose view keeps failing leaves after its grace period', LONG, async () => {
    const { rig, start, join, calls } = table()
    start('good', (name, { turn }) => name === 'ann' && turn >= 2)
    const [ann] = [await join('ann'), await join('bob')]
    const reasons = []
    ann.onClose(({ code }) => reasons.push(code))
    await rig.run(2_000)
    await expect(join('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(24_000)
    expect([calls, reasons]).toEqual([['ann is away', 'ann leaves'], ['INTERNAL']])
  })

  it.each([
    ['its own view', (name) => name === 'eve'],
    ['all views, by its data', (_, { names }) => names.includes('eve')],
  ])('a join that breaks %s is undone', async (_, failsFor) => {
    const { rig, start, join, calls, state } = table()
    start('good', failsFor)
    const ann = await join('ann')
    await expect(join('eve')).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(500)
    expect([state().names, ann.players.size, isCut(ann), calls]).toEqual([['ann'], 1, false, []])
    expect(rig.messagesOf('view-failed')).toEqual([expect.stringContaining('its onJoin was undone')])
  })

  it('spectators are disconnected and refused while their view fails, and players notice nothing', async () => {
    const { rig, start, join, watch, calls } = table()
    start('good', (name, { turn }) => name === undefined && turn >= 2 && turn < 6)
    const [ann, sam] = [await join('ann'), await watch()]
    await rig.run(1_500)
    expect([isCut(sam), sam.state]).toEqual([true, { turn: 1 }])
    await expect(watch()).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(4_000)
    expect([isCut(sam), sam.state, calls]).toEqual([false, ann.state, []])
  })
})

describe('after a deploy', () => {
  it.each([
    ['throws for all', () => true, {}],
    ['throws for one player', (name) => name === 'bob', {}],
    ['throws from a later turn on', (_, { turn }) => turn >= 4, {}],
    ['throws in an idle room', () => true, { turnMs: 3_600_000 }],
    ['returns a Map', () => true, { wrong: () => ({ hands: new Map() }) }],
    ['returns nothing', () => true, { wrong() {} }],
    ['returns a promise', () => true, { wrong: async () => ({}) }],
    ['returns too much', () => true, { wrong: () => ({ lines: Array(20).fill('x'.repeat(10_000)) }) }],
  ])('a view that %s holds the room, and no turn runs out until the rollback', LONG, async (_, failsFor, options) => {
    const { rig, start, join, calls, state } = table(options)
    const good = start('good')
    const players = [await join('ann'), await join('bob')]
    await rig.run(1_000)
    await good.stop()
    const bad = start('bad', failsFor)
    await rig.run(25_000)
    expect([rig.messagesOf('room-held').length, players.map(isCut)]).toEqual([1, [true, true]])
    await bad.stop()
    start('good')
    await rig.run(4_000, () => !players.some(isCut))
    await rig.run(100)
    expect(state().turn).toBeLessThan(7)
    expect([players.map(isCut), calls.filter((call) => call.endsWith('leaves'))]).toEqual([[false, false], []])
    for (const player of players) expect(state().turn - player.state.turn).toBeLessThan(2)
  })

  it('a new client of a seated player gets no room, and its view holds the match', async () => {
    const { rig, start, join, state } = table()
    const good = start('good')
    const ann = await join('ann')
    await rig.run(700)
    const before = state().turn
    await good.stop()
    void ann.leave()
    start('bad', () => true)
    await expect(join('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(3_000)
    expect([rig.messagesOf('room-held').length, state().turn]).toEqual([1, before])
  })

  it('the view of a joining client or of spectators holds no room', async () => {
    const { rig, start, join, watch } = table()
    const good = start('good')
    const ann = await join('ann')
    await good.stop()
    start('bad', (name) => name !== 'ann')
    await rig.run(2_000)
    for (const enter of [watch, () => join('eve')]) await expect(enter()).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(500)
    expect([isCut(ann), rig.messagesOf('room-held')]).toEqual([false, []])
  })

  it('a view that fails minutes later holds no room', LONG, async () => {
    const { rig, start, join } = table({ turnMs: 200_000 })
    const good = start('good')
    const players = [await join('ann'), await join('bob')]
    await good.stop()
    start('bad', (name, { turn }) => name === 'ann' && turn > 0)
    await rig.run(205_000)
    expect([players.map(isCut), rig.messagesOf('room-held')]).toEqual([[true, false], []])
  })

  it('a player who wakes a persistent room gets no room without its view, and leaves no trace', async () => {
    const { rig, start, join, state } = table({ lasting: true, turnMs: 3_600_000 })
    const good = start('good')
    await (await join('ann')).leave()
    await rig.run(500)
    await good.stop()
    const bad = start('bad', () => true)
    await expect(join('bob')).rejects.toMatchObject({ code: 'INTERNAL' })
    await bad.stop()
    start('good')
    expect([(await join('bob')).state, state().names]).toEqual([{ turn: 0 }, ['ann', 'bob']])
  })

  it('a room that migrates to such a release is held, and continues on a good shard', LONG, async () => {
    const version = (codeHash) => ({
      game,
      rules: rulesWith(() => codeHash === 'bad'),
      options: () => ({ codeHash, development: false, rewindsRooms: true, restartMs: 180_000 }),
    })
    const cluster = new SpectatedCluster(game, ['good', 'bad', 'good'].map(version))
    const ann = await cluster.join()
    await cluster.run(1_000)
    const before = ann.state.turn
    expect(await cluster.move()).toBe('moved')
    await cluster.run(10_000)
    expect(isCut(ann)).toBe(true)
    expect(await cluster.move()).toBe('moved')
    await cluster.run(2_000)
    expect(isCut(ann)).toBe(false)
    expect(ann.state.turn - before).toSatisfy((turns) => turns > 0 && turns < 8)
  })
})
