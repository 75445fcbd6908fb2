import { defineGame, int, press } from 'tickmesh'

export const ROOM_SIZE = 8
/** The ticks of this many players fill the server's time. */
export const CAPACITY = 32

export const game = defineGame({
  id: 'rush',
  tickRate: 20,
  snapshotRate: 20,
  maxPlayers: ROOM_SIZE,
  input: { tap: press() },
  entities: {
    counter: {
      max: ROOM_SIZE,
      fields: { taps: int(0, 65_535) },
      step(counter, { tap }) {
        counter.taps += tap
      },
    },
  },
})
