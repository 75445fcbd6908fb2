/** A game in which everything depends on the level: runners go along a lane, at its speed and up to its wall. */
import { defineGame, defineRules, fixed, int, level, perLevel, publicInput, SeededRandom, stick } from 'tickmesh'

export interface Lane {
  readonly wall: number
  readonly speed: number
  readonly tiles: readonly number[]
}

/** `tileCount` random tiles take about as many bytes when they are packed. */
export function laneOf(wall: number, speed = 64, tileCount = 3): Lane {
  const random = new SeededRandom(wall)
  return { wall, speed, tiles: Array.from({ length: tileCount }, () => Math.floor(random.next() * 100)) }
}

export const sumOf = perLevel(({ tiles }: Lane) => tiles.reduce((sum, tile) => sum + tile, 0) % 1000)

export const game = defineGame({
  id: 'lanes',
  level: level<Lane>(),
  input: { move: publicInput(stick()) },
  entities: {
    runner: {
      fields: { x: fixed(0, 4096, 1 / 64), sum: int(0, 999) },
      motion(runner, held, dt, lane) {
        runner.x = Math.min(lane.wall, runner.x + held.move.x * lane.speed * dt)
      },
      step(runner, _input, ctx) {
        ctx.move(runner)
        runner.sum = sumOf(ctx.level)
      },
    },
  },
})

export const RIGHT = { move: { x: 1, y: 0 } }

/** `laneFor` gets the id of the room. If it returns a promise, `onCreate` is async. */
export function rulesWith(laneFor: (room: string) => Lane | Promise<Lane>) {
  return defineRules(game, {
    onCreate(room) {
      const lane = laneFor(room.id)
      return lane instanceof Promise ? lane.then((loaded) => () => room.setLevel(loaded)) : room.setLevel(lane)
    },
    onJoin: (room, player) => room.spawn('runner', { owner: player.seat }),
  })
}
