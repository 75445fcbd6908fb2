/**
 * Guns with a random spread, whose hitboxes name their position fields. spread-22f92827.tickmesh is the `recording` of
 * `fireThroughStall()` in that release.
 */
import { circle, defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { Lab } from '../../bench/src/lab/lab.ts'
import { FrozenLink } from './frozen-link.ts'

const number = int(0, 9_999)
const shot = { spread: number }
const draw = (random: number) => ({ spread: Math.floor(random * 9_999) })

export const game = defineGame({
  id: 'spread',
  predict: 'all',
  input: { fire: press(), lob: press({ power: number }), roll: press(), scan: press() },
  events: { shot },
  commands: { shot },
  entities: {
    gun: {
      fields: { x: number, y: number, z: number, spread: number, hits: number },
      hitbox: circle(1, { y: 'z' }),
      step(gun, { fire, lob, scan }, ctx) {
        if (scan && ctx.seenBy(gun).raycast(gun, 0)) gun.hits++
        if (!fire && !lob) return
        const values = draw(ctx.random())
        gun.spread = values.spread
        ctx.emit('shot', values)
        ctx.command('shot', values)
      },
    },
  },
  step(world, ctx) {
    const gun = world.gun.at(1)
    if (!ctx.inputOf(gun.owner).roll) return
    gun.spread = draw(ctx.random()).spread
    ctx.command('shot', gun)
  },
})

export async function fireThroughStall(button: 'fire' | 'lob' | 'roll' = 'fire', ordered = true) {
  const judged: number[] = []
  const parts: Uint8Array[] = []
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    rules: {
      onCreate(room) {
        room.spawn('gun', { x: 9, z: 5 })
        room.spawn('gun', { z: 5 })
      },
      onJoin: (room, { seat }) => void Object.assign(room.world.gun.at(1), { owner: seat }),
      commands: { shot: (_room, { spread }) => void judged.push(spread) },
    },
    seed: 1,
    record: () => ({ sink: { write: (bytes) => void parts.push(bytes), end() {} }, startedAt: '' }),
  })
  const uplink = new FrozenLink(!ordered)
  const room = await lab.join({ path: { rttMs: 60, ordered }, displayHz: 0, tapClient: (link) => uplink.tap(link) })
  await lab.run(1_000)
  const drawn = new Set<number>()
  const played: number[] = []
  room.onFrame((view) => void drawn.add(view.gun.at(1).spread))
  room.onEvent('shot', ({ spread }) => void played.push(spread))
  for (let n = 0; n < 8; n++) {
    if (n === 1) uplink.freeze()
    // A datagram repeats only the inputs of the last 12 ticks.
    if (n === (ordered ? 5 : 4)) uplink.thaw()
    if (button === 'lob') room.press(button, { power: n })
    else room.press(button)
    await lab.run(50)
  }
  await lab.run(300)
  room.press('scan')
  await lab.run(500)
  const served = lab.host.rooms.get('main')
  served?.call(() => served.close())
  await lab.run(100)
  return { judged, played, drawn: [...drawn].filter(Boolean), recording: new Uint8Array(Buffer.concat(parts)) }
}
