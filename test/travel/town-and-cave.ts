/** Two small games with different ticks, inputs and messages, between which players travel. */
import { axis, defineGame, defineRules, int } from 'tickmesh'

export const town = defineGame({ id: 'town', maxPlayers: 4, tickRate: 20, input: {}, entities: {} })
export const townRules = defineRules(town, {})

export const caveOf = (build: string) =>
  defineGame({
    id: 'cave',
    build,
    maxPlayers: 2,
    tickRate: 30,
    input: { digs: axis() },
    entities: {
      miner: {
        max: 2,
        fields: { depth: int(0, 1000) },
        motion(miner, { digs }) {
          if (digs > 0) miner.depth = 7
        },
      },
    },
    messages: { toServer: { climb: {} } },
  })
export const cave = caveOf('one')
export const caveRules = defineRules(cave, {
  onJoin: (room, player) => void room.spawn('miner', { owner: player.seat }),
  messages: { climb: (room, player) => void room.travel(player, { game: 'town', room: 'main' }) },
})
export const games = [{ game: cave, rules: caveRules }]
export const TO_CAVE = { game: 'cave', room: 'cave-1' }

export function playerOf<Player>(
  room: { readonly players: ReadonlyMap<number, Player> } | undefined,
  seat = 1,
): Player {
  const player = room?.players.get(seat)
  if (player === undefined) throw new Error(`seat ${seat} is empty.`)
  return player
}
