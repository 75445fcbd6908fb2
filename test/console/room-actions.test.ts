/** What the console does to a running room, with real clients in virtual time. */
import { openJournal, Replay } from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { axis2, bool, defineBots, defineCharacter, defineGame, defineRules, fixed, flags, int, list } from 'tickmesh'
import type { Notice } from 'tickmesh/client'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import type { Args } from '../../server/src/operations/dashboard/admin-action.ts'
import { DEV_ACTIONS } from '../../server/src/operations/dashboard/dev-actions.ts'
import { OPERATOR_ACTIONS } from '../../server/src/operations/dashboard/operator-actions.ts'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { ResumeRig, purse as yardPurse } from '../resume/resume-rig.ts'

const game = defineGame({
  id: 'actions',
  tickRate: 20,
  snapshotRate: 20,
  maxPlayers: 3,
  input: { move: axis2() },
  entities: {
    dot: {
      fields: {
        x: fixed(0, 4_000, 1 / 16),
        hp: int(0, 9),
        isLit: bool(),
        is: flags('wet', 'cold'),
        bag: list(int(0, 9), 2),
      },
      step(dot, { move }) {
        dot.x += move.x
      },
    },
  },
})
type Shape = ShapeOf<typeof game>
const purse = defineCharacter({ initial: { gold: 0 } })
const rules = defineRules(game, {
  character: purse,
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }),
})
const path = { rttMs: 40 }
const ACTIONS = { ...DEV_ACTIONS, ...OPERATOR_ACTIONS }

function runOn(host: Lab<Shape>['host'], name: string, args: Args = {}) {
  return ACTIONS[name]?.run(args, { host, room: host.runner.roomNamed('main'), log: () => {} })
}

function start() {
  const chunks: Uint8Array[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes.slice()), end() {} }
  const record = () => ({ sink, startedAt: '' })
  const lab = new Lab<Shape>({ game, rules, seed: 1, record, spectators: { max: 2, maxDelayMs: 1_000 } })
  const net = { isUp: true }
  const join = async (options: object = {}) => {
    const page = await lab.join({ path, displayHz: 20, redials: () => (net.isUp ? path : undefined), ...options })
    const seen = { notices: [] as Notice[], states: [] as string[], x: 0, closed: undefined as unknown }
    page.onNotice((notice) => seen.notices.push(notice))
    page.onConnection(({ state }) => seen.states.push(state))
    page.onClose((reason) => Object.assign(seen, { closed: reason }))
    page.onFrame((view) => Object.assign(seen, { x: [...view.dot][0]?.x }))
    return seen
  }
  const room = () => lab.host.runner.roomNamed('main')
  const act = (name: string, args?: Args) => runOn(lab.host, name, args)
  const idOf = (seat: number) => room().forRules.players.get(seat).id
  return { lab, net, join, room, act, idOf, chunks }
}
const WALKS = { sample: () => ({ move: { x: 1, y: 0 } }) }

it('only the author under dev may pause, step, change, add bots and drop links', () => {
  expect(new Set(Object.values(DEV_ACTIONS).map(({ needs }) => needs))).toEqual(new Set(['dev']))
})

describe('a paused room', () => {
  it('keeps all seats for longer than any limit, while pages stand still, and then they play on', {
    tags: ['long'],
  }, async () => {
    const { lab, net, join, room, act, idOf } = start()
    const [ann, bob] = [await join(WALKS), await join()]
    const fan = await join({ spectateMs: 0 })
    await lab.run(1_000)
    act('room.pause')
    net.isUp = false
    act('room.drop-link', { player: idOf(2) })
    await lab.run(500)
    const before = [room().match.tick, ann.x]
    await lab.run(70_000)
    expect([room().match.tick, ann.x]).toEqual(before)
    act('room.go-on')
    await lab.run(1_000)
    expect([...room().forRules.players.keys()]).toEqual([1, 2])
    expect([ann.states, fan.states, bob.states[0]]).toEqual([[], [], 'reconnecting'])
    expect(ann.notices.map(({ kind }) => kind)).toEqual(['paused', 'resumed'])
    expect(ann.x - before[1]).toBeCloseTo(20, -1)
    expect(fan.x - before[1]).toBeGreaterThan(10)
    room().forRules.call(() =>
      purse.change(room().forRules.players.get(1), (data) => void Object.assign(data, { gold: 1 })),
    )
    await Promise.all([room().forRules.save(), lab.run(500)])
  })

  it('keeps the link of a hidden page, whose timers do not run', async () => {
    const { lab, join, room, act } = start()
    let isHidden = false
    await join({ ...WALKS, tapTimer: (run: () => void) => () => (isHidden ? undefined : run()) })
    await lab.run(500)
    act('room.pause')
    isHidden = true
    await lab.run(20_000)
    expect(room().forRules.players.get(1).connected).toBe(true)
  })

  it('runs one tick for each step, which pages show', async () => {
    const { lab, join, room, act } = start()
    const ann = await join(WALKS)
    await lab.run(2_000)
    act('room.pause')
    await lab.run(500)
    const [tick, x, shown] = [room().match.tick, room().forRules.find(1).x, ann.x]
    for (let step = 1; step <= 10; step++) {
      act('room.step')
      await lab.run(333)
      expect([room().match.tick, room().forRules.find(1).x]).toEqual([tick + step, x + step])
    }
    expect(Math.abs(ann.x - shown - 10)).toBeLessThan(2)
    act('room.step')
    act('room.step')
    await lab.run(500)
    expect([room().match.tick, ann.notices.at(-1)?.kind]).toEqual([tick + 12, 'paused'])
  })

  it('tells a page that reconnects, and asks newcomers to wait without giving them a seat', async () => {
    const { lab, join, room, act, idOf } = start()
    const ann = await join(WALKS)
    await lab.run(1_000)
    act('room.pause')
    await lab.run(5_000)
    act('room.drop-link', { player: idOf(1) })
    await lab.run(8_000)
    expect([ann.states.at(-1), ann.notices.map(({ kind }) => kind)]).toEqual(['connected', ['paused', 'paused']])
    await expect(join()).rejects.toMatchObject({ code: 'NOT_READY' })
    expect(room().seats.players).toHaveLength(1)
    const { x } = ann
    act('room.go-on')
    await lab.run(1_000)
    expect(ann.x - x).toBeCloseTo(20, -1)
  })

  it('goes on when it moves to another shard', async () => {
    const resumeRig = new ResumeRig()
    await resumeRig.join('ann')
    const before = resumeRig.core
    runOn(resumeRig.owner.server.host, 'room.pause')
    resumeRig.move()
    resumeRig.rig.run(1_000)
    expect(resumeRig.core).not.toBe(before)
    expect(resumeRig.room.tick).toBeGreaterThan(before.match.tick)
  })
})

describe('a changed field', () => {
  it('reaches the page of a resting room, and the recording replays it', async () => {
    const { lab, join, room, act, chunks } = start()
    const ann = await join()
    await lab.run(4_000)
    expect(room().lifecycle.idle.isOn).toBe(true)
    expect(act('room.set-field', { entity: 1, field: 'x', value: 7.01 })).toEqual({ value: 7 })
    await lab.run(1_000)
    expect(ann.x).toBe(7)
    act('room.pause')
    act('room.set-field', { entity: 1, field: 'bag', value: [3, 4] })
    expect(act('room.set-field', { entity: 1, field: 'is', value: { wet: true } }).value.wet).toBe(true)
    act('room.step')
    await lab.run(200)
    lab.host.close()
    const replay = new Replay(openJournal(Buffer.concat(chunks), game))
    while (replay.step());
    expect(replay.world.find(1)).toMatchObject({ x: 7, bag: [3, 4], is: { wet: true } })
  })

  it('is refused, and stays as it was, if the rules could not write that', async () => {
    const { join, room, act } = start()
    await join()
    const before = JSON.stringify(room().forRules.find(1))
    for (const [field, value, why, entity = 1] of [
      ['hp', 10, '0 to 9'],
      ['hp', '3', 'no usable number'],
      ['hp', null, 'no usable number'],
      ['hp', undefined, 'no usable number'],
      ['isLit', 'false', 'no boolean'],
      ['is', { wet: true, dry: true }, 'no flag "dry"'],
      ['bag', ['1'], 'no usable number'],
      ['bag', [1, 2, 3], 'dot.bag'],
      ['bag', [1, 99], 'dot.bag'],
      ['__proto__', {}, 'Its fields: x, hp'],
      ['hp', 1, 'no entity 77', 77],
    ])
      expect(() => act('room.set-field', { entity, field, value })).toThrow(why)
    expect(JSON.stringify(room().forRules.find(1))).toBe(before)
  })
})

it('a room gets one more bot than `fill` says while it has a seat, and a game without bots says so', async () => {
  const { lab, join, act } = start()
  await join()
  expect(() => act('room.add-bot')).toThrow('this game has no bots')
  const setting = { scheduler: lab.scheduler, random: () => 0.5, report() {} }
  keepBots(game, lab.host.bots, defineBots(game, { fill: 1, play: () => ({}) }), setting)
  for (const bots of [1, 2]) {
    expect(act('room.add-bot')).toEqual({ waits: false })
    await lab.run(1_000)
    expect(lab.host.bots.count('main').bots).toBe(bots)
  }
  expect(() => act('room.add-bot')).toThrow('no seat for a bot')
})

it('a page whose link is dropped is out long enough to show that, and comes back to its seat', async () => {
  const { lab, join, room, act, idOf } = start()
  const ann = await join(WALKS)
  await lab.run(500)
  const player = idOf(1)
  act('room.drop-link', { player })
  await lab.run(1_500)
  expect([ann.states.at(-1), room().forRules.players.get(1).connected]).toEqual(['reconnecting', false])
  await lab.run(5_000)
  expect([ann.states.at(-1), idOf(1)]).toEqual(['connected', player])
})

describe('a notice', () => {
  const told = (message: string) => ({ kind: 'warning', message, ms: expect.any(Number) })

  it('reaches a resting room, spectators and those who come while it holds', async () => {
    const { lab, join, room, act } = start()
    const ann = await join()
    await lab.run(4_000)
    expect(room().lifecycle.idle.isOn).toBe(true)
    act('room.notice', { text: '<b>Soon</b>', minutes: 0.05 })
    await lab.run(100)
    expect(ann.notices).toEqual([{ kind: 'warning', message: '<b>Soon</b>', ms: 3_000 }])
    const [bob, fan] = [await join(), await join({ spectateMs: 1_000 })]
    await lab.run(3_000)
    const late = await join()
    await lab.run(100)
    expect([bob.notices, fan.notices, late.notices]).toEqual([[told('<b>Soon</b>')], [told('<b>Soon</b>')], []])
    expect(bob.notices[0].ms).toBeLessThan(3_000)
  })

  it('to all reaches rooms that open later, until it is taken back', async () => {
    const { lab, join, act } = start()
    const ann = await join()
    expect(act('notice.all', { text: 'Soon', minutes: 5 })).toEqual({ rooms: 1 })
    const bob = await join({ room: 'cave' })
    act('notice.all', { text: '' })
    const late = await join({ room: 'hill' })
    await lab.run(100)
    const both = [told('Soon'), { kind: 'warning', message: '', ms: 0 }]
    expect([ann.notices, bob.notices, late.notices]).toEqual([both, both, []])
  })

  it('to a room shows beside the one to all, which stays when the shorter one ends in an idle room', async () => {
    const { lab, join, room, act } = start()
    const ann = await join()
    act('notice.all', { text: 'Soon', minutes: 30 })
    act('room.notice', { text: 'Here', minutes: 0.07 })
    await lab.run(4_500)
    expect([room().lifecycle.idle.isOn, ann.notices]).toEqual([true, [told('Soon'), told('Soon\nHere'), told('Soon')]])
    act('room.notice', { text: 'Again', minutes: 1 })
    act('notice.all', { text: '' })
    await lab.run(100)
    expect(ann.notices.at(-1)).toEqual(told('Again'))
  })

  it('to all moves with its room to a shard that never got it, and outlasts the longest text to the room', async () => {
    const resumeRig = new ResumeRig()
    const { client } = await resumeRig.join('ann')
    const [toAll, toRoom] = ['a'.repeat(300), 'r'.repeat(300)]
    runOn(resumeRig.owner.server.host, 'notice.all', { text: toAll, minutes: 30 })
    resumeRig.rig.run(200)
    runOn(resumeRig.owner.server.host, 'room.notice', { text: toRoom, minutes: 0.03 })
    resumeRig.rig.run(100)
    expect(client.of('notice').at(-1)?.message).toBe(`${toAll}\n${toRoom}`)
    const before = resumeRig.core
    resumeRig.move()
    resumeRig.rig.run(2_000)
    expect(resumeRig.core).not.toBe(before)
    expect(resumeRig.core.notifier.announcement.running).toMatchObject([{ to: 'all', message: toAll }])
  })

  it('that is taken back while a page has no link goes when the page is back', { tags: ['long'] }, async () => {
    const { lab, net, join, act, idOf } = start()
    const links: Link[] = []
    const tapServer = (link: Link) => links[links.push(link) - 1]
    const [ann, fan] = [await join(), await join({ spectateMs: 0, tapServer })]
    act('room.notice', { text: 'Soon', minutes: 60 })
    await lab.run(100)
    net.isUp = false
    act('room.drop-link', { player: idOf(1) })
    links[0].close({ code: 'CONNECTION_LOST', message: '' })
    await lab.run(100)
    act('room.notice', { text: '' })
    net.isUp = true
    await lab.run(6_000)
    const newFan = await join({ spectateMs: 0 })
    const both = [told('Soon'), { kind: 'warning', message: '', ms: 0 }]
    expect([ann.notices, fan.notices, newFan.notices]).toEqual([both, both, []])
  })

  it.each([
    { text: 7 },
    { text: '  ' },
    {},
    { text: 'x'.repeat(301) },
    { text: 'x', minutes: 0 },
    { text: 'x', minutes: '5' },
  ])('is refused if its text or time is of no use (%#)', (args) =>
    expect(() => start().act('notice.all', args)).toThrow('BAD_ARGUMENT'),
  )
})

it.each(['plays', 'is paused', 'has lost its link'])('a kicked page that %s learns the reason', async (how) => {
  const { lab, net, join, room, act, idOf } = start()
  const ann = await join(WALKS)
  await join()
  const player = idOf(1)
  if (how === 'is paused') act('room.pause')
  if (how === 'has lost its link') {
    net.isUp = false
    act('room.drop-link', { player })
    await lab.run(200)
  }
  const account = room().forRules.players.get(1).identity.id
  expect(act('room.kick', { player, reason: 'Be kind.' })).toEqual({ account })
  await lab.run(200)
  net.isUp = true
  await lab.run(3_000)
  expect(ann.closed).toEqual({ code: 'KICKED', message: 'Be kind.' })
  expect(() => act('room.kick', { player })).toThrow('has no player')
  act('room.go-on')
  await lab.run(200)
  expect([...room().forRules.players.keys()]).toEqual([2])
})

it.each(['runs', 'is paused'])(
  'a closed room that %s is saved, and no standby brings it back',
  { tags: ['long'] },
  async (how) => {
    const resumeRig = new ResumeRig()
    const { client, player } = await resumeRig.join('ann')
    const { owner, room } = resumeRig
    if (how === 'is paused') runOn(owner.server.host, 'room.pause')
    room.call(() => {
      room.spawn('box', { size: 7 })
      yardPurse.change(player, (data) => void Object.assign(data, { gold: 5 }))
    })
    runOn(owner.server.host, 'room.close', { reason: 'Maintenance.' })
    expect(() => runOn(owner.server.host, 'room.close')).toThrow('closing already')
    resumeRig.rig.run(1_000)
    expect(client.closed).toEqual({ code: 'ROOM_CLOSED', message: 'Maintenance.' })
    resumeRig.rig.stop(owner)
    resumeRig.rig.run(8_000)
    expect(resumeRig.rig.shards.filter((shard) => shard.server.host.runner.rooms.size > 0)).toEqual([])
    resumeRig.open(1)
    const again = await resumeRig.join('ann')
    expect([yardPurse.of(again.player), [...resumeRig.room.world.box][0]?.size]).toEqual([{ gold: 5 }, 7])
  },
)
