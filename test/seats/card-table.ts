/** A card game without inputs, whose rules note each hook. */
import { defineGame, int, ownerOnly } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'

export const PATH = { rttMs: 20, jitterMs: 0, loss: 0, ordered: true }

export function cardGame(changes = {}) {
  return defineGame({
    id: 'cards',
    tickRate: 10,
    maxPlayers: 2,
    input: {},
    attributes: { player: { score: 0 } },
    messages: { toServer: { act: {} }, toClient: { note: { n: int(0, 99) } } },
    entities: { card: { fields: { value: ownerOnly(int(0, 99)) } } },
    ...changes,
  })
}

export function cardTable(more = {}, options = {}, game = cardGame()) {
  const calls: string[] = []
  const note = (name: string) => (_room, player) => void calls.push(`${name} ${player.seat}`)
  const rules = {
    onJoin(room, player) {
      calls.push(`join ${player.seat}`)
      room.spawn('card', { owner: player.seat, value: 10 + player.seat })
    },
    onLeave: note('leave'),
    onReconnect: note('back'),
    messages: { act: note('act') },
    ...more,
  }
  const match = testMatch(game, rules, options)
  /** Joins, and stays until the server has seen that the client plays. */
  const sit = async (guest: string, joining = {}) => {
    const client = await match.join({ guest, ...joining })
    await match.run(2_000)
    return client
  }
  return { match, calls, sit }
}

export function endOf({ room }) {
  const end = { reason: undefined }
  room.onClose((reason) => Object.assign(end, { reason }))
  return end
}
