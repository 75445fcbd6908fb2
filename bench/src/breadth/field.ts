/** A match of heroes and monsters, on a field whose density does not depend on their number. */
import { clamp, defineGame, defineRules, fixed, type Game, int, stick } from 'tickmesh'
import type { Room } from 'tickmesh/server'
import { type TestMatchOptions, testMatch } from 'tickmesh/testing'
import { started } from './timed-play.ts'

const sideFor = (monsters: number): number => Math.ceil(100 * Math.sqrt(Math.max(100, monsters)))

function fieldGame(monsters: number, players: number, isStill: boolean) {
  const side = sideFor(monsters)
  const [place, speed] = [fixed(0, side, 1 / 16), fixed(-128, 128, 1 / 16)]
  const maxPlayers = Math.max(16, players)
  const fields = { x: place, y: place, vx: speed, vy: speed, hp: int(0, 100) }
  return defineGame({
    id: 'field',
    maxPlayers,
    input: { move: stick() },
    entities: {
      hero: {
        max: maxPlayers,
        fields: { x: place, y: place },
        motion(hero, { move }, dt) {
          hero.x = clamp(hero.x + move.x * 50 * dt, 0, side)
          hero.y = clamp(hero.y + move.y * 50 * dt, 0, side)
        },
      },
      rock: { max: isStill ? monsters : 1, fields },
      monster: {
        max: isStill ? 1 : monsters,
        fields,
        step(monster, _input, { tick, dt }) {
          if ((tick + monster.id) % 120 === 0) [monster.vx, monster.vy] = [monster.vy, -monster.vx]
          monster.x = clamp(monster.x + monster.vx * dt, 0, side)
          monster.y = clamp(monster.y + monster.vy * dt, 0, side)
        },
      },
    },
  })
}

type FieldShape = ReturnType<typeof fieldGame> extends Game<infer S> ? S : never

interface FieldOptions {
  readonly players?: number
  /** Spawns rocks, which have no step, instead of monsters. */
  readonly isStill?: boolean
  /** A client sees about 60 entities. */
  readonly hasInterest?: boolean
  readonly onTick?: (room: Room<FieldShape>) => void
  readonly test?: TestMatchOptions<FieldShape>
}

export async function field(entities: number, options: FieldOptions = {}) {
  const { players = 1, isStill = false, hasInterest, onTick, test } = options
  const game = fieldGame(entities, players, isStill)
  const side = sideFor(entities)
  const anywhere = (room: Room<FieldShape>) => ({ x: side * room.random(), y: side * room.random() })
  const rules = defineRules(game, {
    onCreate(room) {
      for (let n = 0; n < entities; n++)
        room.spawn(isStill ? 'rock' : 'monster', { ...anywhere(room), vx: 100 * room.random() - 50, vy: 40, hp: 100 })
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, ...anywhere(room) }),
    ...(hasInterest && { interest: { grid: { radius: 450, around: ['hero'] } } }),
    ...(onTick && { onTick }),
  })
  let samples = 0
  const sample = () => ({ move: { x: Math.sin(samples / 50), y: Math.cos(samples++ / 50) } })
  return { game, ...(await started(testMatch(game, rules, test), players, () => ({ sample }))) }
}
