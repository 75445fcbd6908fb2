/** A client that holds back its inputs can neither roll a secret number again, nor choose an input after it has seen one. */
import { button, defineGame, fixed, int, press } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from '../netcode/frozen-link.ts'

const FACES = 2 ** 20
const roll = (ctx) => 1 + Math.floor(ctx.secretRandom() * (FACES - 1))
const drift = (die, _held, dt) => {
  die.x = (die.x + dt) % 100
}

/** Each way writes a secret number to a field that the client gets. */
const WAYS = {
  'its own field': { show: (die, ctx) => Object.assign(die, { face: roll(ctx) }) },
  'its own field, with a motion': { motion: drift, show: (die, ctx) => Object.assign(die, { face: roll(ctx) }) },
  "a field of its player's other entity": {
    show: (die, ctx) => Object.assign(ctx.world.cup.ownedBy(die.owner), { face: roll(ctx) }),
  },
  'a command': { show: (die, ctx) => ctx.command('show', { die: die.id, face: roll(ctx) }) },
  'its own field, in a step that catches errors': {
    show(die, ctx) {
      try {
        die.face = roll(ctx)
      } catch {}
    },
  },
  'its own field, while another step throws': {
    throws: true,
    show: (die, ctx) => Object.assign(die, { face: roll(ctx) }),
  },
}
const CHEATS = {
  'a late press': (client) => client.press('again'),
  'a late held input': (_client, held) => Object.assign(held, { bet: true }),
}

/** Returns the distinct pairs of input and number that each tick has had. */
async function play({ show, motion = undefined, throws = false }, cheat, isRestless: boolean) {
  const draws = new Map()
  const face = int(0, FACES)
  const game = defineGame({
    id: 'dice',
    tickRate: 20,
    input: { again: press(), bet: button(), fidget: button() },
    commands: { show: { die: int(0, 2 ** 20), face } },
    entities: {
      die: {
        fields: { face, x: fixed(0, 100, 1 / 64) },
        ...(motion && { motion }),
        step(die, { again, bet }, ctx) {
          ctx.move(die)
          if (ctx.predicting) return
          const { tick } = ctx
          const secretRandom = () => {
            const number = ctx.secretRandom()
            draws.set(tick, new Set(draws.get(tick)).add(`${again} ${bet} ${number}`))
            return number
          }
          show(die, { secretRandom, world: ctx.world, command: (name, values) => ctx.command(name, values) })
        },
      },
      cup: { fields: { face }, step() {} },
      dud: {
        fields: { face },
        step(_dud, _input, ctx) {
          if (!ctx.predicting && ctx.tick % 2 === 0) throw new Error('a mistake')
        },
      },
    },
  })
  const rules = {
    onCreate: (room) => void (throws && room.spawn('dud')),
    onJoin: (room, { seat }) => void [room.spawn('die', { owner: seat }), room.spawn('cup', { owner: seat })],
    commands: { show: (room, { die, face }) => void Object.assign(room.find(die), { face }) },
  }
  const lab = new Lab({ game, rules, seed: 1, development: false, log() {} })
  const link = new FrozenLink(false)
  const held = { bet: false, fidget: false }
  const sample = () => Object.assign(held, { fidget: isRestless && !held.fidget })
  const client = await lab.join({ path: { rttMs: 20 }, tapClient: link.tap, sample })
  await lab.run(2_000)
  link.freeze()
  cheat(client, held)
  await lab.run(250)
  link.thaw()
  await lab.run(500)
  return draws
}

describe.each(Object.entries(CHEATS))('with %s, a tick draws for only one input', (_cheat, cheat) => {
  // The server holds an input that has not changed for a while, and guesses any other.
  for (const kind of ['held', 'guessed'])
    for (const [n, [name, way]] of Object.entries(WAYS).entries())
      it(`if it is ${kind}, and the number goes to ${name}`, n === 0 ? {} : { tags: ['long'] }, async () => {
        const ticks = [...(await play(way, cheat, kind === 'guessed')).values()].map((runs) => [...runs])
        expect(ticks.filter(({ length }) => length > 1)).toEqual([])
        // The late input is not lost.
        expect(ticks.flat().some((run) => !run.startsWith('0 false'))).toBe(true)
      })
})
