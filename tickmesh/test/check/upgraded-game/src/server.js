import { defineCharacter, defineRules } from 'tickmesh'
import { game } from './game.js'

export { game }

const character = defineCharacter({
  initial: { gold: 9, gems: 0, wins: 0 },
  boards: ({ wins }) => ({ name: 'Ann', scores: { best: wins === 1 ? Number.NaN : 0 } }),
})
const heroOf = (room) => room.world.hero.ownedBy(1)
const first = (room) => [room.players.get(1)]

const timers = {
  clamps(room) {
    heroOf(room).hp -= 30 // OUT_OF_RANGE
  },
  pushes(room) {
    for (let n = 0; n < 2; n++) heroOf(room).bag.push(1) // OUT_OF_RANGE
  },
  sets: (room) => room.world.land.set(9, 9, 1), // OUT_OF_RANGE
  spawns: (room) => [1, 2].map(() => room.spawn('rock', {})), // TOO_LARGE
  loots(room) {
    const rock = room.spawn('rock', {})
    room.despawn(rock)
    rock.x = 1 // READ_ONLY
  },
  misnames: (room) => room.spawn('rock', { z: 1 }), // BAD_ARGUMENT
  awaits: changeAndWait, // BAD_STATE
  misses: (room) => room.find(9999).x, // ERROR
  adds: (room) => Object.assign(heroOf(room), { mana: 1 }), // BAD_ARGUMENT
  invents: (room) => Object.assign(room.attributes, { round: [1] }), // BAD_ARGUMENT
  retypes: (room) => room.setAttributes({ score: 'one' }), // BAD_ARGUMENT
  tolls(room) {
    character.change(first(room), (data) => void data.gold--)
    room.travel(room.players.get(1), { room: 'island' }) // BAD_STATE
  },
  scores: (room) => character.change(first(room), (data) => void data.wins++), // BAD_ARGUMENT
}

async function changeAndWait(room) {
  character.change(first(room), (data) => void data.gold++)
  await new Promise(() => {})
}

export const rules = defineRules(game, {
  character,
  savedFields: { hero: ['gems'] },
  onJion() {}, // UNKNOWN_OPTION
  interest: { grid: { radius: 900, x: 'x', y: 'y', around: ['hero'] } },
  onJoin(room, { seat }) {
    room.spawn('hero', { owner: seat, x: 500 + 10 * seat, y: 100 })
    if (seat > 99) room.after(1000, () => {}) // UNKNOWN_OPTION
    if (seat > 99) room.every(1000, () => {}) // UNKNOWN_OPTION
    if (seat > 99) room.spawn('hero', { owner: seat, gems: 3 }) // IGNORED_VALUE
    room.effect('pay')
    if (seat === 1) for (const name of Object.keys(timers)) room.schedule(name, 100, {})
  },
  effects: { pay: () => ({ sum: 1 }) },
  answers: {
    pay: (_room, { result }) => void result.sum, // ERROR
  },
  timers,
})

export const options = {
  maxRoms: 3, // UNKNOWN_OPTION
}
