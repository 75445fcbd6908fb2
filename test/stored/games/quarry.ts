/** A game with a large world, deliveries and effects. Stored files belong to it, so it must not change. */
import { type Delivery, defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'
import { join } from 'tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'

/** Too large for one piece. Its pattern keeps the stored files small. */
export const freshRock = () => Uint8Array.from({ length: 400_000 }, (_, at) => at % 251)

const miner = defineCharacter({ initial: { gold: 0 } })

/** `pay` is the game's backend. The room `pit` is persistent, and leaving the room `office` pays out 7. */
export async function serveQuarry(options: ServeOptions, pay: (amount: unknown) => void) {
  let rock = freshRock()
  const game = defineGame({
    id: 'quarry',
    tickRate: 10,
    attributes: { room: { digs: 0 } },
    opaque: {
      create: () => ({}),
      save: () => rock.slice(),
      load(_state, bytes) {
        rock = new Uint8Array(bytes)
      },
    },
    messages: { toServer: { dig: request({ at: int(0, 399_999) }), look: request({}, { gold: int(0, 9_999) }) } },
  })
  const rules = defineRules(game, {
    character: miner,
    lasting: (id) => id === 'pit',
    onLeave: (room) => void (room.id === 'office' && room.effect('pay', 7)),
    effects: { pay: ({ data }) => pay(data) },
    answers: {
      gold: (_room, { player, data }: Delivery<number, typeof game>) =>
        miner.change(player, (saved) => {
          saved.gold += data
        }),
    },
    messages: {
      dig(room, _player, { at }) {
        rock[at] = 255
        room.setAttributes({ digs: room.attributes.digs + 1 })
      },
      look: (_room, player) => ({ gold: miner.of(player).gold }),
    },
  })
  const server = await serve(game, rules, {
    ...{ host: '127.0.0.1', logLevel: 'silent', keepMatches: false, limits: { maxBusyShare: 1 } },
    authenticate: ({ auth }) => ({ id: String(auth) }),
    ...options,
  })
  return {
    server,
    rock: () => rock,
    enter: (auth: string, room: string) => join(game, server.url, { auth, room, link: 'websocket', retryMs: 60_000 }),
  }
}
