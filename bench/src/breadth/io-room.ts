/**
 * An .io room as a newcomer writes it: snakes, pellets and bots, with loops and lists, and without interest or any other
 * tuning. Do not speed up its game code, which stands for what authors write.
 */
import { angle, axis, clamp, cos, defineBots, defineGame, defineRules, fixed, int, list, record, sin } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import type { Part, Row } from './row.ts'
import { started, timedPlay } from './timed-play.ts'

const PELLETS_A_SNAKE = 5_000 / 64
const SPACING = 8

function snakesGame(snakes: number, pellets: number, side: number) {
  const place = fixed(0, side, 1 / 16)
  return defineGame({
    id: 'snakes',
    maxPlayers: snakes,
    input: { turn: axis() },
    entities: {
      snake: {
        max: snakes,
        fields: {
          x: place,
          y: place,
          heading: angle(12),
          size: int(10, 100, { initial: 10 }),
          body: list(record({ x: place, y: place }), 100),
        },
        motion(snake, { turn }, dt) {
          snake.heading += turn * 4 * dt
          snake.x = clamp(snake.x + cos(snake.heading) * 150 * dt, 0, side)
          snake.y = clamp(snake.y + sin(snake.heading) * 150 * dt, 0, side)
        },
        step(snake, _input, ctx) {
          ctx.move(snake)
          const { x, y, body } = snake
          ctx.world.pellet.within(x, y, 20, (pellet) => {
            ctx.despawn(pellet)
            if (snake.size < body.max) snake.size += 1
          })
          const last = body.at(-1)
          if (last && (x - last.x) * (x - last.x) + (y - last.y) * (y - last.y) < SPACING * SPACING) return
          if (body.length >= snake.size) body.shift()
          body.push({ x, y })
        },
      },
      pellet: { max: pellets, fields: { x: place, y: place, colour: int(0, 7) } },
    },
  })
}

/** One human plays, and bots fill the other seats. */
function ioRoom(pellets: number) {
  const snakes = Math.max(2, Math.round(pellets / PELLETS_A_SNAKE))
  const side = Math.ceil(60 * Math.sqrt(pellets))
  const game = snakesGame(snakes, pellets, side)
  const anywhere = (room: { random(): number }) => ({ x: side * room.random(), y: side * room.random() })
  const rules = defineRules(game, {
    onJoin: (room, { seat }) => void room.spawn('snake', { owner: seat, ...anywhere(room) }),
    onTick(room) {
      while (room.world.pellet.count < pellets) room.spawn('pellet', { ...anywhere(room), colour: room.tick % 8 })
      for (const snake of room.world.snake) {
        const { x, y } = snake
        let hasCrashed = false
        for (const other of room.world.snake) {
          if (other === snake) continue
          for (const part of other.body) if ((part.x - x) ** 2 + (part.y - y) ** 2 < 100) hasCrashed = true
        }
        if (!hasCrashed) continue
        room.despawn(snake)
        room.spawn('snake', { owner: snake.owner, ...anywhere(room) })
      }
    },
  })
  const bots = defineBots(game, {
    fill: snakes,
    play({ view, seat }) {
      const me = view.snake.ownedBy(seat)
      if (!me) return
      let target: { x: number; y: number } | undefined
      let nearest = Infinity
      for (const pellet of view.pellet) {
        const distance = (pellet.x - me.x) ** 2 + (pellet.y - me.y) ** 2
        if (distance >= nearest) continue
        nearest = distance
        target = pellet
      }
      if (!target) return
      return { turn: clamp(3 * Math.sin(Math.atan2(target.y - me.y, target.x - me.x) - me.heading), -1, 1) }
    },
  })
  return started(testMatch(game, rules, { bots }), 1, () => ({ sample: () => ({ turn: 0.1 }) }))
}

function row(name: string, part: Part): Row {
  return {
    name,
    sizes: [500, 5_000],
    async measure(pellets) {
      const room = await ioRoom(pellets)
      // The bots join, and their snakes grow.
      await room.match.run(2_000)
      return timedPlay(room, part)
    },
  }
}

export const IO_ROWS: readonly Row[] = [
  row('.io room for 2 s, a snake and bot for 78: pellets', 'server'),
  row('.io client for 2 s: pellets', 'clients'),
]
