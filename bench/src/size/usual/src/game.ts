/** A small shooter that declares what most games do. */
import { angle, bool, circle, defineGame, entityRef, fixed, int, press, stick, text } from '@tickmesh/shared'

export const game = defineGame({
  id: 'usual',
  input: { move: stick(), aim: angle(12), fire: press() },
  events: { shot: { hit: bool() } },
  commands: { hurt: { target: entityRef() } },
  messages: { toServer: { say: { text: text(80) } }, toClient: { said: { text: text(80) } } },
  attributes: { player: { name: '' } },
  entities: {
    ship: {
      fields: { x: fixed(0, 512, 1 / 256), y: fixed(0, 512, 1 / 256), heading: angle(12), health: int(0, 100) },
      hitbox: circle(8),
      motion(ship, { move }, dt) {
        ship.x += move.x * 200 * dt
        ship.y += move.y * 200 * dt
      },
      step(ship, input, ctx) {
        ctx.move(ship)
        ship.heading = input.aim
        if (input.fire === 0) return
        const hit = ctx.seenBy(ship).raycast(ship, ship.heading)
        ctx.emit('shot', { hit: hit !== undefined })
        if (hit !== undefined) ctx.command('hurt', { target: hit.id })
      },
    },
  },
})
