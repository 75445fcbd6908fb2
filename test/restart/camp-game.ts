/** A game with events, presses, saved fields and a persistent world. Each dig rolls some gold, and leaves a hole that deep. */
import { defineCharacter, defineGame, defineRules, int, press, request } from 'tickmesh'

const camper = defineCharacter({ initial: { gold: 0 } })
const amount = int(0, 9_999)

/** Without an edition, 0.8.0 gives this game other events and other rolls than today's code does. */
export function campGame(namesEdition: boolean) {
  const game = defineGame({
    id: 'camp',
    ...(namesEdition && { edition: 5 as const }),
    tickRate: 20,
    input: { dig: press() },
    events: { dug: { depth: amount } },
    commands: { hole: { depth: amount } },
    entities: {
      hole: { max: 64, fields: { depth: amount } },
      hero: {
        fields: { gold: amount },
        step(hero, { dig }, ctx) {
          if (!dig) return
          const depth = 1 + Math.floor(99 * ctx.random())
          hero.gold += depth
          ctx.emit('dug', { depth })
          ctx.command('hole', { depth })
        },
      },
    },
    messages: { toServer: { look: request({}, { gold: amount, holes: amount, depth: amount }) } },
  })
  const rules = defineRules(game, {
    character: camper,
    savedFields: { hero: ['gold'] },
    lasting: (id) => id === 'town',
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    commands: { hole: (room, { depth }) => void room.spawn('hole', { depth }) },
    messages: {
      look(room, { seat }) {
        const { hero, hole } = room.world
        const depth = [...hole].reduce((sum, one) => sum + one.depth, 0)
        return { gold: hero.ownedBy(seat)?.gold ?? 0, holes: hole.count, depth }
      },
    },
  })
  return { game, rules, options: { graceMs: 120_000, limits: { maxBusyShare: 1 } } }
}
