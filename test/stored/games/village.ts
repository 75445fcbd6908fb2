/** A game with characters, a leaderboard and a persistent room. Stored files belong to it, so it must not change. */
import { defineCharacter, defineGame, defineRules, grid, int, list, record, request, text, textField } from 'tickmesh'

export const village = defineGame({
  id: 'village',
  input: {},
  attributes: { room: { chests: 0 }, player: { gold: 0, items: [] as string[] } },
  grids: { ground: grid(70, 40, int(0, 5, { initial: 1 })) },
  entities: {
    chest: {
      max: 16,
      fields: { x: int(0, 69), label: textField(24), inside: list(record({ kind: int(1, 9), count: int(1, 99) }), 8) },
    },
  },
  messages: {
    toServer: {
      build: request({ x: int(0, 69), label: text(24) }),
      earn: request({ name: text(16), gold: int(0, 999), item: text(16) }),
    },
  },
})

const hero = defineCharacter({
  initial: { name: '', gold: 0, items: [] as string[] },
  boards: ({ name, gold }) => ({ name, scores: { richest: gold } }),
})

export const villageRules = defineRules(village, {
  character: hero,
  lasting: (id) => id === 'town',
  onCreate: (room) => room.schedule('harvest', 3_600_000),
  timers: { harvest: (room) => room.world.ground.fill(0, 0, 70, 40, 0) },
  onJoin(_room, player) {
    const { gold, items } = hero.of(player)
    player.setAttributes({ gold, items: [...items] })
  },
  messages: {
    build(room, _player, { x, label }) {
      room.spawn('chest', {
        x,
        label,
        inside: [
          { kind: 2, count: x },
          { kind: 9, count: 99 },
        ],
      })
      room.world.ground.fill(x, 30, 3, 5, 4)
      room.setAttributes({ chests: room.attributes.chests + 1 })
    },
    earn(_room, player, { name, gold, item }) {
      hero.change(player, (saved) => {
        saved.name = name
        saved.gold += gold
        saved.items.push(item)
      })
    },
  },
})

export const GUESTS = { ann: 'secret-of-the-guest-ann', bob: 'secret-of-the-guest-bob', cy: 'secret-of-the-guest-cy!' }

/** What the players have built in the stored matches and worlds. */
export const CHESTS = [
  {
    x: 5,
    label: '宝箱',
    inside: [
      { kind: 2, count: 5 },
      { kind: 9, count: 99 },
    ],
  },
  {
    x: 31,
    label: 'across two chunks',
    inside: [
      { kind: 2, count: 31 },
      { kind: 9, count: 99 },
    ],
  },
]
