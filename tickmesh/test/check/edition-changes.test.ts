import { EDITIONS, serverDefaults } from '@tickmesh/shared/internal'
import {
  bool,
  circle,
  defineBots,
  defineCharacter,
  defineGame,
  effort,
  entityRef,
  fixed,
  float32,
  groundedFlag,
  int,
  ownerOnly,
  parentRef,
  platformRef,
  watchable,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { editionChange, offeredEditions } from '../../src/commands/check/edition-changes.ts'

const place = fixed(-9, 9, 1 / 4)
const walker = { x: place, y: place, z: place, vx: place, vy: place, vz: place, grounded: bool() }
const physics = physics2d({})
const chain = physics.body({ shape: { kind: 'circle', radius: 1 }, joints: [{ kind: 'fixed', to: 'held' }] })
const boards = () => ({ name: '', scores: {} })
const interest = { visible: () => true }

function project({ hero = { fields: { x: place, y: place } }, edition, rules = {}, bots } = {}) {
  const game = defineGame({ id: 'pond', edition, input: {}, entities: { hero } })
  return { game, rules: { upgrade: false, ...rules }, bots: bots && defineBots(game, { fill: 2, ...bots }) }
}

it.each([
  ['nothing special', {}, []],
  ['a walker', { hero: { fields: walker } }, ['raises a jump']],
  ['a rider', { hero: { fields: { ...walker, tick: int(0, 9) } } }, ['raises a jump', 'moving platform']],
  ['joints', { hero: { fields: { ...physics.fields, held: entityRef() }, body: chain } }, ['joints stay closed']],
  ['a hitbox at its position', { hero: { fields: { x: place, y: place }, hitbox: circle(1) } }, []],
  [
    'a hitbox elsewhere',
    { hero: { fields: { x: place, y: place, z: place }, hitbox: circle(1, { y: 'z' }) } },
    ['A ray'],
  ],
  ['leaderboards', { rules: { character: defineCharacter({ initial: {}, boards }) } }, ['entry stays', '`force`']],
  ['interest', { rules: { interest } }, ['exceed the budget']],
  ['a budget of its own', { rules: { interest: { ...interest, budgetBytesPerSecond: 900 } } }, []],
  ['bots', { bots: { play: () => ({}) } }, ['Bots read']],
  ['bots with `direct`', { bots: { direct: false, play: () => ({}) } }, []],
  ['no `upgrade`', { rules: { upgrade: undefined } }, ['matches move']],
])('from edition 1 to 3, a game with %s is told only what concerns it', (_, parts, expected) => {
  const { effects } = editionChange(project(parts), 1, 3)
  // The options of `join` are in the client's code, which the server does not load. Nor does it know the flags.
  expect(effects.filter((effect) => !/you (join|start) with/.test(effect))).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  )
})

it.each([
  [2, 1, ['ends when its match']],
  [2, 3, ['ends when a callback']],
  [3, 4, ['survives']],
  [2, 4, []],
])('from edition %d to %d, a default with several values is described by its new one', (from, to, expected) => {
  const game = defineGame({ id: 'pond', watch: watchable(), input: {}, entities: {} })
  const { effects } = editionChange({ ...project(), game }, from, to)
  expect(effects.filter((effect) => effect.includes('player.watch'))).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  )
})

it('edition 4 asks for the declarations that replace guesses', () => {
  const told = (from, grounded) => {
    const hero = { fields: { x: place, goal: ownerOnly(place), on: parentRef(), grounded } }
    const game = defineGame({ id: 'pond', edition: from, predict: 'all', input: {}, entities: { hero } })
    return editionChange({ game, rules: {} }, from, 4)
      .effects.join()
      .match(/out of `predict|Declare the parent|groundedFlag/g)
  }
  expect(told(3, bool())).toEqual(['out of `predict', 'Declare the parent', 'groundedFlag'])
  expect(told(3, groundedFlag())).toEqual(['out of `predict', 'Declare the parent'])
  expect(told(2, bool())).toEqual(['groundedFlag'])
})

it('edition 5 asks a rider for a platformRef', () => {
  const asks = (fields) =>
    editionChange(project({ hero: { fields }, edition: 4 }), 4, 5)
      .effects.join()
      .includes('platformRef')
  const rider = { ...walker, tick: int(0, 9) }
  expect([walker, rider, { ...rider, on: platformRef() }].map(asks)).toEqual([false, true, false])
})

it('going back describes the older behaviour', () => {
  expect(editionChange(project({ hero: { fields: walker } }), 2, 1).effects).toEqual([
    expect.stringContaining('does not raise a jump'),
  ])
})

it('a game is offered the newest edition, and edition 1 only if it may have been tuned for it', () => {
  const offered = (parts) => offeredEditions(project(parts)).map(({ to }) => to)
  const hero = { fields: walker }
  expect([{}, { hero }, { hero, edition: 1 }, { hero, edition: 5 }].map(offered)).toEqual([[5], [1, 5], [5], []])
})

it.each([
  [[], ["add 'stage', 'pile' to `interest.always`"]],
  [['stage'], ["add 'pile' to `interest.always`"]],
  [['stage', 'pile'], []],
])('from edition 4 to 5, a game whose `always` has %j is told which global state to declare', (always, expected) => {
  const global = { max: 1, fields: { phase: int(0, 9) } }
  const entities = { hero: { fields: { x: place, y: place } }, stage: global, pile: global }
  const game = defineGame({ id: 'pond', edition: 4, input: {}, entities })
  const { effects } = editionChange({ game, rules: { interest: { grid: { radius: 5 }, always } } }, 4, 5)
  expect(effects.filter((effect) => effect.includes('interest.always'))).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  )
})

describe('from edition 4 to 5', () => {
  const at = { x: place, y: place }
  const [step, pay, onLeave] = [() => {}, () => {}, () => {}]
  const hero = (fields, more = {}) => ({ entities: { hero: { fields, step, ...more } } })
  const character = defineCharacter({ initial: { gold: 0 } })
  const seesAll = { rules: { interest }, source: 'ctx.seenBy(hero)' }
  const rider = { ...walker, grounded: groundedFlag(), tick: int(0, 9) }
  const joins = (onJoin, more = {}) => ({ rules: { character, onJoin, ...more } })
  function told({ rules = {}, source = '', ...parts }, edition = 4) {
    const game = defineGame({ id: 'pond', edition, input: {}, entities: {}, ...parts })
    return editionChange({ game, rules, source }, 4, 5).effects.join('\n')
  }

  /** The column, its text, a game that it concerns, and similar games that it does not. */
  const CASES = [
    ['alwaysRecovers', 'The watchdog', {}],
    ['dropsCulprits', 'the retry leaves out', {}],
    ['convertsTickRate', '`tickRate` changes', {}],
    ['refusesOldLevels', 'keeps its seat through a reload', { rules: { upgrade: { level: () => ({}) } } }, {}],
    ['webRtcNeedsLoss', '`preferWebRtc: true`', {}],
    ['runsLateInputs', 'its own tick', {}, { predict: 'all' }],
    ['declaresRiders', 'Add one to `hero`', hero(rider), hero({ ...rider, on: platformRef() })],
    ['fieldsAreSettings', 'tab: `steer`.', { input: { steer: int(-1, 1), gas: effort(bool()) } }, {}],
    ['listsMissedEvents', 'onEventWithdrawn', { events: { boom: {} } }, {}],
    ['recordsEmitters', 'tick: `boom`.', { events: { boom: {} } }, {}],
    ['skipsLoneBodies', 'skips Rapier', hero({ ...physics.fields, held: entityRef() }, { body: chain }), hero(at)],
    ['declaresPositions', 'no longer slides `hero.health`.', hero({ ...at, vx: place, health: place }), hero(at)],
    ['declaresPositions', 'correction slides `hero.x`, `hero.y`,', hero({ x: float32(), y: int(0, 9) }), hero(at)],
    [
      'declaresPositions',
      'a position to `hero`',
      hero({ u: place, v: place }, { hitbox: circle(1, { x: 'u', y: 'v' }) }),
      hero(at, { hitbox: circle(1) }),
    ],
    [
      'declaresPositions',
      'hidden entities of `hero`',
      { ...hero(at), ...seesAll },
      { ...hero(at), ...seesAll, source: '' },
      { ...hero(at, { hitbox: circle(1) }), ...seesAll },
    ],
    [
      'infersGlobalState',
      "add 'hero'",
      {
        entities: { dot: { fields: at }, hero: { max: 1, fields: { phase: bool() } } },
        rules: { interest: { grid: { radius: 5 } } },
      },
      {},
    ],
    [
      'refusesSuspectedCopies',
      'property: `hero.gold`.',
      { ...hero({ gold: int(0, 9) }), rules: { character } },
      { ...hero({ gold: int(0, 9) }), rules: { character, savedFields: { hero: ['gold'] } } },
    ],
    ['defersJoinEffects', 'first `await`', joins(async () => {}), joins(() => {})],
    [
      'endsInterruptedJoins',
      'half-done',
      joins(async () => {}, { onLeave }),
      joins(() => {}, { onLeave }),
      joins(async () => {}),
    ],
    ['endsInterruptedJoins', 'half-done', joins((_, { seat }) => Promise.resolve(seat), { onLeave })],
    ['refusesStakedJoins', 'may have paid', joins(async () => {}), joins(() => {})],
    ['undoesThrowingHooks', 'also a refusal', joins(() => {}), { rules: { character } }],
    ['reservesAnswers', 'Yours are `pay`.', { rules: { answers: { pay, quiz: 42 } } }, { rules: { answers: ['yes'] } }],
    [
      'waitsForOutboxKeys',
      'keep their order',
      { rules: { effects: { pay } }, source: '{ key: id }' },
      { rules: { effects: { pay } } },
    ],
    ['locksClosedRooms', 'ROOM_FULL', { source: "room.list({ state: 'closed' })" }, {}],
  ]

  it('each default that differs has a case', () => {
    const [old, next] = [4, 5].map((edition) => ({ ...EDITIONS[edition], ...serverDefaults({ edition }) }))
    const differing = Object.keys(next).filter((name) => old[name] !== next[name])
    expect(new Set(CASES.map(([name]) => name))).toEqual(new Set(differing))
  })

  it.each(CASES)('%s says "%s" only to a game that it concerns', (_, text, concerned, ...others) => {
    // `tickmesh diff` sees the game in its new edition.
    for (const edition of [4, 5]) {
      expect(told(concerned, edition)).toContain(text)
      for (const other of others) expect(told(other, edition)).not.toContain(text.split('`')[0] || text)
    }
  })
})
