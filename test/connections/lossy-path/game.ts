/** A game in which every press, message and event can be counted, to show that a switch of transports loses none. */
import type { Rules } from '@tickmesh/server/host'
import { axis, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

const n = int(0, 60_000)

export const game = defineGame({
  id: 'lossy-path',
  input: { move: axis(), fire: press() },
  events: { ticked: { n } },
  messages: { toServer: { say: { n } }, toClient: { said: { n } } },
  entities: {
    hero: {
      fields: { x: fixed(-5_000, 5_000, 1 / 64), shots: n },
      step(hero, { move, fire }) {
        hero.x += move
        hero.shots += fire
      },
    },
  },
})

export type Counted = ShapeOf<typeof game>

export const idleRules: Rules<Counted> = {
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  messages: { say: (room, _player, values) => room.broadcast('said', values) },
}

export const rules: Rules<Counted> = { ...idleRules, onTick: (room) => room.emit('ticked', { n: room.tick }) }
