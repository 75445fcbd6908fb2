/** Sends odd keys and the deepest data through every place that keeps or carries plain data. */
import { openJournal, Replay } from '@tickmesh/shared'
import { defineCharacter, defineGame, defineState, stateOf } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { testMatch } from 'tickmesh/testing'
import { afterEach, describe, expect, it } from 'vitest'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { hostsRig } from '../restart/hosts-rig.ts'
import { ResumeRig, WAYS } from './resume-rig.ts'

const KEYS = [
  ...['__proto__', '__proto_', 'constructor', 'prototype', 'toString', 'valueOf', 'hasOwnProperty', 'toJSON'],
  ...['length', 'then', 'notPlain', 'set', 'in', '', '7', '-1', '01', '4294967295', 'a.b', '\0', 'k'.repeat(200)],
  ...['\ufeff', `\ufeff${'b'.repeat(70)}`, '\ud83d', '\ud83e', '\ude00', '\ufffd'],
]

/** Objects and arrays in turn. Each object has an odd key. */
function nested(levels: number, leaf: unknown): unknown {
  if (levels === 0) return leaf
  return levels % 2 === 0 ? [nested(levels - 1, leaf)] : { [KEYS[levels % 8]]: nested(levels - 1, leaf) }
}

/** Version 2 has other values, one key fewer, and another order. As a property of the outermost object, it is 64 levels deep. */
function sample(version: 1 | 2) {
  const keys = version === 1 ? KEYS : [...KEYS.slice(0, 6), ...KEYS.slice(7).toReversed()]
  return {
    ...Object.fromEntries(keys.map((key) => [key, { at: KEYS.indexOf(key), version }])),
    groups: Object.groupBy(['__proto__', 'toJSON', 'hasOwnProperty', 'constructor'], (word) => word),
    empty: version === 1 ? {} : { ['__proto__']: {} },
    deep: nested(62, version),
  }
}

/** Unlike `toEqual`, this shows the order of keys. */
const json = (value: unknown) => JSON.stringify(value)
const sorted = (value: unknown) =>
  JSON.stringify(value, (_key, part) =>
    typeof part !== 'object' || Array.isArray(part)
      ? part
      : Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))),
  )

const initial = () => ({ first: 1, data: {}, toString: 1, constructor: 1, ['__proto__']: 1 })
/** What `write` leaves. */
const written = (version: 1 | 2) => {
  const { first, ...others } = initial()
  return { ...others, data: sample(version), first }
}
const hero = defineCharacter({ initial: initial() })
const state = defineState({ initial, view: (all) => all })
const gameOf = (build = 'one') =>
  defineGame({
    ...{ id: 'yard', build, tickRate: 20, maxPlayers: 4, input: {}, state: stateOf() },
    attributes: { room: initial(), player: initial() },
  })

function write(room, version: 1 | 2): void {
  const change = (target) => {
    target.data = sample(version)
    delete target.first
    target.first = 1
  }
  const player = room.players.get(1)
  for (const target of [room.state, room.attributes, player.attributes]) change(target)
  hero.change(player, change)
}

const prototypes = () =>
  [Object, Array, Function].map(({ prototype }) => Object.entries(Object.getOwnPropertyDescriptors(prototype)))
const untouched = prototypes()
afterEach(() => {
  expect(prototypes()).toEqual(untouched)
  expect(Object.isExtensible(Object.prototype)).toBe(true)
})

describe.each(Object.keys(WAYS))('after %s', (way) => {
  it('the rules find all data as it was', { tags: way === 'failover' ? [] : ['long'] }, async () => {
    const calls: string[] = []
    const note = (data) => void calls.push(json(data))
    const rules = { state: { initial }, character: hero, timers: { ring: (_room, data) => note(data) } }
    const yard = new ResumeRig(gameOf(way === 'upgrade' ? 'two' : 'one'), rules, { game: gameOf(), rules })
    const options = { data: sample(1) }
    const small = Object.fromEntries(KEYS.map((key, at) => [key, at === 0 ? nested(63, 1) : at]))
    await yard.join('ann', true, { options })
    for (const version of [1, 2] as const) {
      yard.room.call(() => write(yard.room, version))
      yard.rig.run(100)
    }
    yard.room.call(() => yard.room.schedule('ring', 9_000, small))
    yard.rig.run(100)
    await WAYS[way].go(yard)

    const player = yard.room.players.get(1)
    const kept = [yard.room.state, yard.room.attributes, hero.of(player)]
    if (way !== 'waking') kept.push(player.attributes)
    for (const data of kept) expect(json(data)).toBe(json(written(2)))
    if (way !== 'waking') expect(json(player.options)).toBe(json(options))
    yard.rig.run(22_000)
    expect(calls).toEqual([json(small)])
  })
})

function expectReplica(client, version: 1 | 2): void {
  expect(json(client.state)).toBe(sorted(written(version)))
  for (const { attributes } of [client, client.players.get(1)]) expect(json(attributes)).toBe(json(written(version)))
}

it('clients get all data, by patches and in a welcome, also after a crash', { tags: ['long'] }, async () => {
  const rig = hostsRig()
  const [game, rules] = [gameOf(), { state, character: hero }]
  const first = rig.start({ game, rules })
  const ann = await rig.join('ann', 'den', game)
  await rig.run(500)
  const room = first.host.runner.roomNamed('den').forRules
  for (const version of [1, 2] as const) {
    room.call(() => write(room, version))
    await rig.run(1_500)
    expectReplica(ann, version)
  }
  first.kill()
  const second = rig.start({ game, rules })
  await rig.run(8_000)
  for (const client of [ann, await rig.join('bob', 'den', game)]) expectReplica(client, 2)
  expect(json(second.host.runner.roomNamed('den').forRules.state)).toBe(json(written(2)))
  expect(rig.errors()).toEqual([])
})

it('a saved seat keeps its attributes and options while its room sleeps', { tags: ['long'] }, async () => {
  const match = testMatch(gameOf(), { state, lasting: true, onCreate: (room) => room.setGrace(86_400_000) })
  const options = { data: sample(1) }
  const ann = await match.join({ guest: 'ann', options })
  await match.run(500)
  match.room.call(() => match.room.players.get(1).setAttributes({ data: sample(2) }))
  ann.disconnect()
  await match.run(150_000)
  expect(() => match.room).toThrow('has no room')
  await match.join({ guest: 'ann' })
  const player = match.room.players.get(1)
  expect([json(player.attributes.data), json(player.options)]).toEqual([json(sample(2)), json(options)])
})

it('effects, their answers, deliveries and edits carry all data', { tags: ['long'] }, async () => {
  const got: string[] = []
  const data = { data: sample(1) }
  const match = testMatch(gameOf(), {
    state,
    character: hero,
    effects: { echo: (effect) => effect.data },
    answers: {
      echo: (_room, answer) => void got.push(json(answer.data), json(answer.result)),
      gift: (_room, gift) => void got.push(json(gift.data)),
    },
  })
  await match.join({ guest: 'ann' })
  const player = match.room.players.get(1)
  match.room.call(() => match.room.effect('echo', data))
  await match.deliver('ann', 'gift', data, { id: 'one' })
  await match.run(3_000)
  expect(got).toEqual([json(data), json(data), json(data)])

  await match.change('ann', [{ path: 'data', from: {}, to: sample(1) }])
  await match.change('ann', [
    { path: ['data', '__proto__', 'at'], add: 5 },
    { path: ['data', 'empty', '__proto__'], to: { polluted: 1 } },
    { path: ['__proto__'], add: 1 },
  ])
  const edited = { ...sample(1), ['__proto__']: { at: 5, version: 1 }, empty: { ['__proto__']: { polluted: 1 } } }
  expect(json(hero.of(player))).toBe(json({ ...initial(), data: edited, ['__proto__']: 2 }))
})

it('a recording has all attributes', async () => {
  const game = gameOf()
  const match = testMatch(game, { state, character: hero }, { record: true })
  await match.join({ guest: 'ann' })
  for (const version of [1, 2] as const) {
    match.room.call(() => write(match.room, version))
    await match.run(200)
  }
  const replay = new Replay(openJournal(match.recording(), game))
  while (replay.step());
  for (const { attributes } of [replay, replay.players.get(1)]) expect(json(attributes)).toBe(json(written(2)))
})

it('a crash file has all data of the failed tick', () => {
  const none = new Uint8Array(0)
  const who = { id: 'p1', firstTick: 0, options: { data: sample(1) } }
  const answers = [{ name: 'echo', data: { data: sample(2) }, answer: '{}', seat: 1 }]
  const failedTick = { players: [{ seat: 1, who, row: [] }], messages: [], answers, inputs: [] }
  const keyframe = { tick: 1, about: none, journal: none, session: none }
  const report = unpackCrash(packCrash({ room: 'den', cause: '', keyframe, failedTick }), 'den.crash')
  expect(json(report.failedTick)).toBe(json(failedTick))
})

it('offline play carries all data', { tags: ['long'] }, async () => {
  const onJoin = (room, { options }) => {
    for (const target of [room.state, room.attributes]) target.data = structuredClone(options.data)
  }
  const room = await playLocally(gameOf(), { state, onJoin }, { options: { data: sample(1) } })
  const got = [json(room.state.data), json(room.attributes.data)]
  await room.leave()
  expect(got).toEqual([sorted(sample(1)), json(sample(1))])
})
