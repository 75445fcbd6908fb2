/** A test game whose players can turn their aim in each tick. Its world shows which inputs each tick has used. */
import type { Rules } from '@tickmesh/server'
import { angle, defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

export function makeTurrets(tickRate = 60, snapshotRate = 20) {
  return defineGame({
    id: 'turrets',
    tickRate,
    snapshotRate,
    maxPlayers: 6,
    input: { aim: angle(10), fire: press() },
    messages: { toServer: { say: { number: int(0, 1000) } }, toClient: { heard: { number: int(0, 1000) } } },
    entities: {
      turret: {
        max: 6,
        fields: {
          x: int(0, 100),
          y: int(0, 100),
          aim: angle(10),
          shots: int(0, 1_000_000),
          shotTick: int(0, 1_000_000),
        },
        step(turret, input, ctx) {
          turret.aim = input.aim
          turret.shots += input.fire
          if (input.fire > 0) turret.shotTick = ctx.tick
        },
      },
    },
  })
}

export type Turrets = ShapeOf<ReturnType<typeof makeTurrets>>

export const turretRules: Rules<Turrets> = {
  onJoin: (room, { seat }) => void room.spawn('turret', { owner: seat }),
  messages: { say: (room, player, { number }) => room.send(player, 'heard', { number }) },
}
