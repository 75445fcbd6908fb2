/** A small game with presses, interest and effects, which must survive the loss of a shard. */
import type { Effect, Rules } from '@tickmesh/server'
import { axis, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

let drawn = 0

/** The game is not deterministic: this depends on the process that computes it. */
function draw(): number {
  return (globalThis.process.pid + ++drawn) % 1_000
}

export const relay = defineGame({
  id: 'relay',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 4,
  input: { move: axis(), fire: press() },
  commands: { shot: { seat: int(0, 4), number: int(0, 100_000) } },
  attributes: { room: { restored: 0 } },
  entities: {
    walker: {
      max: 4,
      fields: { x: fixed(-10_000, 10_000, 1 / 256), y: int(0, 1), shots: int(0, 100_000), luck: int(0, 1_000) },
      motion(w, held, dt) {
        w.x += held.move * 60 * dt
      },
      step(w, input, ctx) {
        ctx.move(w)
        w.luck = draw()
        w.shots += input.fire
        if (input.fire > 0) ctx.command('shot', { seat: w.owner, number: w.shots })
      },
    },
  },
})
export type Relay = ShapeOf<typeof relay>

export function relayRules(effect: (effect: Effect) => void): Rules<Relay> {
  return {
    onJoin(room, player) {
      room.spawn('walker', { owner: player.seat, x: 0 })
    },
    onRestore(room) {
      room.setAttributes({ restored: room.attributes.restored + 1 })
    },
    commands: {
      shot: (room, { seat, number }) => room.effect('shot', { seat, number }),
    },
    effects: { shot: effect },
    interest: { grid: { x: 'x', y: 'y', radius: 500, limitsSpectators: false } },
  }
}
