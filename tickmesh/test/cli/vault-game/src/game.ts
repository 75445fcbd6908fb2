import { defineGame, int, press, request, serverOnly, stick } from 'tickmesh'

export const game = defineGame({
  id: 'vault',
  tickRate: 20,
  input: { move: stick(), dig: press() },
  entities: {
    miner: {
      fields: { gold: int(0, 9_999), curse: serverOnly(int(0, 9)) },
      step(miner, { move, dig }) {
        if (dig && move.x < 0 && miner.curse > 0) throw new Error(`the tunnel falls on ${miner.gold} gold`)
      },
    },
  },
  messages: { toServer: { earn: request({}, { gold: int(0, 9_999), shifts: int(0, 999) }), curse: { by: int(0, 9) } } },
})
