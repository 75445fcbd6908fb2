/** The traits about what is around a hero: attached entities, and interest management. */
import { cos, NO_ENTITY, parentRef, press, sin } from 'tickmesh'
import type { Setting, Trait } from './trait.ts'

export function attachments({ random, position, at }: Setting): Trait {
  const carrier = parentRef({ turns: random.next() < 0.5 })
  return {
    game: { input: { grab: press() } },
    hero: {
      step(hero, { grab }, ctx) {
        const pot = grab ? ctx.world.pot.ownedBy(hero.owner) : undefined
        if (pot !== undefined) pot.carrier = pot.carrier === NO_ENTITY ? hero.id : NO_ENTITY
      },
    },
    entities: { pot: { fields: { ...position, carrier } } },
    rules: { onJoin: (room, { seat }) => room.spawn('pot', { owner: seat, ...at(seat, -2, 1) }) },
  }
}

export function interest({ random, has, position, at, is3d }: Setting): Trait {
  const count = has('crowd') ? random.int(250, 350) : 12
  return {
    entities: {
      midge: {
        max: count,
        fields: position,
        step(midge, _input, ctx) {
          midge.x += (ctx.random() - 0.5) / 4
          midge[is3d ? 'z' : 'y'] += (ctx.random() - 0.5) / 4
        },
      },
    },
    rules: {
      interest: { grid: { radius: has('crowd') ? 80 : random.int(8, 16), around: ['hero'], limitsSpectators: false } },
      onCreate(room) {
        for (let n = 0; n < count; n++) room.spawn('midge', at((20 * n * cos(n)) / count, (20 * n * sin(n)) / count))
      },
    },
  }
}
