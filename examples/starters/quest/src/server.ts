/** Connects the rules, which only the server runs. */
import { defineRules, nameOf } from 'tickmesh'
import { character, keepHero } from './character.ts'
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

export const rules = defineRules(game, {
  character,

  // Only the public town is saved. Pages can name any room, and would fill the database with towns.
  lasting: (id) => id === 'main',

  // Running matches and the saved town go on in a new version of the game.
  upgrade: { level: newestMap },

  // A player gets only what is a little more than a screen around its hero, and the heroes of its party.
  interest: { grid: { x: 'x', y: 'y', radius: 19 * TILE } },

  onCreate(room) {
    room.setLevel(mapFor(room))
    fillLairs(room)
  },

  onJoin(room, player) {
    player.setAttributes({ isBot: player.isBot })
    const saved = character.of(player)
    sendHome(room, room.spawn('hero', { ...saved, owner: player.seat, name: saved.name || nameOf(player, NAMING) }))
  },

  onLeave: keepHero,

  onTick(room) {
    for (const hero of room.world.hero) {
      pickUp(room, hero)
      takeParcel(room, hero)
    }
    // Items change hands only above and in `messages`, which run earlier. So each save has an item in one place.
    // Steps and commands run later: if you move an item there, call `keepHero` there, too.
    for (const player of room.players.values()) keepHero(room, player)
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
