/** Presses push a cart, and a load is attached to it. No room and no screen may have the two apart. */
import { differs, type MakeFeature } from '../feature.ts'

const OFFSET = 5

export const attachments: MakeFeature = (stage) => ({
  rules: () => ({
    ...(stage.has('interest') && { interest: { always: ['cart'] } }),
    onCreate: (room) => void room.spawn('load', { x: OFFSET, on: room.spawn('cart').id }),
    commands: {
      pressed({ world, attributes }) {
        for (const cart of world.cart) cart.x = attributes.presses % 100
      },
    },
  }),
  checkWorld: ({ cart, load }) =>
    [...cart].flatMap(({ id, x }) =>
      differs(
        'the load',
        [...load].map((each) => [each.on, each.x - x]),
        [[id, OFFSET]],
      ),
    ),
})
