import { defineGame, int } from 'tickmesh'

const shape = {
  input: {},
  entities: { ball: { fields: { x: int(0, 9) } } },
  messages: { toServer: { ping: {}, travel: {} }, toClient: { pong: {} } },
} as const

export const town = defineGame({ id: 'town', ...shape })
export const cave = defineGame({ id: 'cave', ...shape })
