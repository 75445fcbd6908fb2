/** A game whose players buy by request. */
import type { Rules } from '@tickmesh/server/host'
import { bytes, defineGame, int, NetError, ownerOnly, request, stick, text } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

export const makeShop = (build?: string) =>
  defineGame({
    id: 'shop',
    ...(build && { build }),
    input: { move: stick() },
    attributes: { player: { purchases: 0 } },
    messages: {
      toServer: {
        buy: request({ price: int(0, 9_999) }, { coins: int(0, 9_999) }),
        echo: request({ data: bytes(8_192), word: text(20) }, { data: bytes(8_192), word: text(20) }),
        ring: request({}),
        wave: {},
      },
      toClient: { news: { data: bytes(16_384) } },
    },
    entities: { buyer: { max: 4, fields: { coins: ownerOnly(int(0, 9_999, { initial: 1_000 })) } } },
  })
export const shop = makeShop()
export type Shop = ShapeOf<typeof shop>
export type Handlers = NonNullable<Rules<Shop>['messages']>

export const buy: NonNullable<Handlers['buy']> = (room, player, { price }) => {
  const buyer = room.world.buyer.ownedBy(player.seat)
  if (buyer === undefined || buyer.coins < price) throw new NetError('REQUEST_REFUSED', 'You have too few coins.')
  buyer.coins -= price
  player.setAttributes({ purchases: player.attributes.purchases + 1 })
  return { coins: buyer.coins }
}

export function shopRules(handlers: Handlers = {}): Rules<Shop> {
  return {
    onJoin: (room, { seat }) => void room.spawn('buyer', { owner: seat }),
    messages: { buy, echo: (_room, _player, values) => values, ring: () => {}, ...handlers },
  }
}
