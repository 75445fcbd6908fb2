/**
 * Presses push and slowly turn a cart, and a load is attached to it. No room and no screen may have the load off its place.
 * Heroes board the cart, jump off it and land beside it.
 */
import { NO_ENTITY } from '@tickmesh/shared'
import { differs, type MakeFeature } from '../feature.ts'

const OFFSET = 9
/** A press moves the load by less than half a unit, which rounding alone would undo. */
const TURN = 0.05
const MAX_ROUNDING = 2

export const attachments: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, _input, { world }) {
        for (const { id } of world.cart) hero.on = hero.fires % 5 === 2 ? id : NO_ENTITY
        hero.grounded = hero.fires % 5 !== 3
      },
    },
  },
  rules: () => ({
    ...(stage.has('interest') && { interest: { always: ['cart'] } }),
    onCreate: (room) => void room.spawn('load', { x: OFFSET, on: room.spawn('cart').id }),
    commands: {
      pressed({ world, attributes: { presses } }) {
        for (const cart of world.cart) Object.assign(cart, { x: presses % 100, heading: presses * TURN })
      },
    },
  }),
  checkWorld: ({ cart, load }) =>
    [...cart].flatMap(({ id, x, y, heading }) => {
      const place = { x: x + OFFSET * Math.cos(heading), y: y + OFFSET * Math.sin(heading) }
      const loads = [...load].map((each) => ({
        on: each.on,
        isInPlace: Math.hypot(each.x - place.x, each.y - place.y) < MAX_ROUNDING,
      }))
      return differs('the load', loads, [{ on: id, isInPlace: true }])
    }),
})
