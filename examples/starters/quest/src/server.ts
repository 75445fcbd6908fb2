/** Connects the rules, which only the server runs. */
import { readFileSync } from 'node:fs'
import { defineRules, nameOf } from 'tickmesh'
import { readTiled } from 'tickmesh/tiled'
import { bite, fillLairs, hatch, pickUp, strike } from './fights.ts'
import { game, NAME_LENGTH } from './game.ts'
import { heroOf, sendHome } from './heroes.ts'
import { answer, invite, leaveParty } from './parties.ts'
import { buy, sellLoot } from './shop.ts'
import { TILE } from './terrain.ts'

export { bots } from './bots.ts'
export { game }

const map = readTiled(readFileSync(new URL('../map/world.tmj', import.meta.url)))
const NAMING = { length: 12, maxLength: NAME_LENGTH, fallback: 'Hero' }

export const rules = defineRules(game, {
  // Running matches go on in a new version of the game.
  upgrade: true,

  // A player gets only what is a little more than a screen around its hero, and the heroes of its party.
  interest: { grid: { x: 'x', y: 'y', radius: 19 * TILE } },

  onCreate(room) {
    room.setLevel(map)
    fillLairs(room)
  },

  onJoin(room, player) {
    player.setAttributes({ isBot: player.isBot })
    const bag = [{ item: 'potion', count: 2 }] as const
    sendHome(room, room.spawn('hero', { owner: player.seat, name: nameOf(player, NAMING), bag }))
  },

  onTick(room) {
    for (const hero of room.world.hero) pickUp(room, hero)
  },

  commands: { strike, bite },
  timers: { hatch },

  messages: {
    buy,
    sellLoot,
    invite,
    answer,
    leaveParty,
    rename(room, player, { name }) {
      heroOf(room, player).name = nameOf(player, { ...NAMING, given: name })
    },
    say(room, player, { line }) {
      const hero = heroOf(room, player)
      if (line.trim() !== '') room.sendToViewers(hero, 'said', { hero: hero.id, name: hero.name, line: line.trim() })
    },
  },
})
