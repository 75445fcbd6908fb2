import { bool, defineCharacter, defineGame, defineRules, int, type ShapeOf } from 'tickmesh'
import type { Rules } from 'tickmesh/server'
import { expect, it } from 'vitest'
import { findOverwrittenEdits } from '../../src/testing/check/find-overwritten-edits.ts'

const game = defineGame({
  id: 'copying',
  tickRate: 10,
  input: {},
  entities: { hero: { fields: { gold: int(0, 100), hasHat: bool() } } },
})
const initial = { gold: 100, looks: { hasHat: false }, visits: 0, lastRoom: '', bag: ['rope'], pets: [] }
const character = defineCharacter({ initial })
type Hooks = Rules<ShapeOf<typeof game>>
type Hook = NonNullable<Hooks['onJoin']>

const copyIn: Hook = (room, player) => {
  const { gold, looks } = character.of(player)
  room.spawn('hero', { owner: player.seat, gold, hasHat: looks.hasHat })
}
const copyBack: Hook = (room, player) =>
  character.change(player, (data) => {
    const hero = room.world.hero.ownedBy(player.seat)
    if (hero !== undefined) Object.assign(data, { gold: hero.gold, looks: { hasHat: hero.hasHat } })
  })

function rehearse(hooks: Hooks) {
  const rules = defineRules(game, { character, ...hooks })
  const copies = { forServer: async () => ({ game, rules }) }
  return findOverwrittenEdits({ copies, seed: 1, roomOptions: undefined } as never)
}

it('reports the values that `onLeave` copies back over an edit', async () => {
  expect(await rehearse({ onJoin: copyIn, onLeave: copyBack })).toMatchObject({
    code: 'EDIT_OVERWRITTEN',
    where: 'rules.onLeave',
    message: expect.stringContaining('over gold, looks.hasHat.'),
  })
})

it('reports a copy that each tick writes back', { tags: ['long'] }, async () => {
  const onTick: Hooks['onTick'] = (room) => {
    for (const player of room.players.values()) copyBack(room, player)
  }
  expect(await rehearse({ onJoin: copyIn, onTick })).toMatchObject({ where: 'rules.character' })
})

it.each(['bag', 'pets'])('reports the list %s if the rules keep it in a variable', { tags: ['long'] }, async (name) => {
  let list: string[] = []
  const onJoin: Hook = (_room, player) => {
    list = [...Reflect.get(character.of(player), name)]
  }
  const onLeave: Hook = (_room, player) => character.change(player, (data) => void Reflect.set(data, name, list))
  expect((await rehearse({ onJoin, onLeave }))?.message).toContain(`over ${name}.`)
})

it.each<[string, Hooks]>([
  ['a copy that is only read', { onJoin: copyIn }],
  [
    'saved fields',
    { savedFields: { hero: ['gold'] }, onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
  ],
  ['a counter', { onLeave: (_room, player) => character.change(player, (data) => void data.visits++) }],
  [
    'a value that each leave sets anew',
    { onLeave: ({ id }, player) => character.change(player, (data) => void Object.assign(data, { lastRoom: id })) },
  ],
  ['a game that refuses the player', { onJoin: () => expect.unreachable() }],
])('says nothing of %s', { tags: ['long'] }, async (_, hooks) => {
  expect(await rehearse(hooks)).toBeUndefined()
})
