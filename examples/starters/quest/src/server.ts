/** Connects the rules, which only the server runs. */
import { defineCharacter, defineRules, nameOf } from 'tickmesh'
import { bite, fillLairs, hatch, pickUp, strike } from './fights.ts'
import { game, NAME_LENGTH } from './game.ts'
import { heroOf, sendHome } from './heroes.ts'
import { answer, invite, leaveParty } from './parties.ts'
import { mapFor, newestMap, takeStairs } from './places.ts'
import { buy, sellLoot } from './shop.ts'
import { TILE } from './terrain.ts'
import { acceptOffer, declineOffer, dropParcel, offer, takeParcel } from './trades.ts'

export { bots } from './bots.ts'
export { game }

const NAMING = { length: 12, maxLength: NAME_LENGTH, fallback: 'Hero' }

const character = defineCharacter({
  initial: { name: '', level: 1, xp: 0, gold: 0, hasCrown: false, bag: [{ item: 'potion', count: 2 }] },
  boards: ({ name, gold }) => ({ name, scores: { richest: gold } }),
})

export const rules = defineRules(game, {
  // A player's hero begins with these fields of its character, and the room saves what happens to them.
  character,
  savedFields: { hero: ['name', 'level', 'xp', 'gold', 'hasCrown', 'bag'] },

  // Only the public town is saved. Pages can name any room, and would fill the database with towns.
  lasting: (id) => id === 'main',

  // Running matches and the saved town go on in a new version of the game.
  upgrade: { level: newestMap },

  // A player gets only what is a little more than a screen around its hero, and the heroes of its party.
  // That only saves bandwidth, so spectators may see the whole map.
  interest: { grid: { radius: 19 * TILE, around: ['hero'], limitsSpectators: false } },

  onCreate(room) {
    room.setLevel(mapFor(room))
    fillLairs(room)
  },

  onJoin(room, player) {
    player.setAttributes({ isBot: player.isBot })
    const hero = room.spawn('hero', { owner: player.seat })
    hero.name ||= nameOf(player, NAMING)
    sendHome(room, hero)
  },

  onTick(room) {
    for (const hero of room.world.hero) {
      pickUp(room, hero)
      takeParcel(room, hero)
    }
  },

  commands: { strike, bite },
  timers: { hatch },

  messages: {
    buy,
    sellLoot,
    offer,
    acceptOffer,
    declineOffer,
    dropParcel,
    takeStairs,
    invite,
    answer,
    leaveParty,
    async richest(room) {
      const { top } = await room.board('richest', { limit: 10 })
      return { top: top.map(({ name, score }) => ({ name, gold: score })) }
    },
    rename(room, player, { name }) {
      heroOf(room, player).name = nameOf(player, { ...NAMING, given: name })
    },
    say(room, player, { line }) {
      const hero = heroOf(room, player)
      if (line.trim() !== '') room.sendToViewers(hero, 'said', { hero: hero.id, name: hero.name, line: line.trim() })
    },
  },
})
