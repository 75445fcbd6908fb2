/**
 * A gun that rolls in every tick, before it reads its press. early-roll-N.tickmesh is the `recording` of edition N in
 * the release 0.6.0.
 */
import { defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { Lab } from '../../bench/src/lab/lab.ts'
import { FrozenLink } from './frozen-link.ts'

const MAX = 2 ** 30
const number = int(0, MAX)

export const game = defineGame({
  id: 'early-roll',
  input: { fire: press() },
  events: { shot: { spread: number } },
  commands: { shot: { spread: number } },
  entities: {
    gun: {
      fields: { spread: number, shots: number },
      step(gun, input, ctx) {
        gun.spread = Math.floor(ctx.random() * MAX)
        if (!input.fire) return
        gun.shots++
        ctx.emit('shot', gun)
        ctx.command('shot', gun)
      },
    },
  },
})

/** Fires eight times, four of them while the uplink is stalled. */
export async function fireEarlyRolls(options: { maxInputWaitMs?: number } = {}) {
  const judged: number[] = []
  const shown: number[] = []
  const parts: Uint8Array[] = []
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    rules: {
      onJoin: (room, { seat }) => void room.spawn('gun', { owner: seat }),
      commands: { shot: (_room, { spread }) => void judged.push(spread) },
    },
    seed: 1,
    ...options,
    record: () => ({ sink: { write: (bytes) => void parts.push(bytes), end() {} }, startedAt: '' }),
  })
  const uplink = new FrozenLink(false)
  const room = await lab.join({
    path: { rttMs: 60, ordered: true },
    displayHz: 0,
    tapClient: (link) => uplink.tap(link),
  })
  room.onEvent('shot', ({ spread }) => void shown.push(spread))
  await lab.run(500)
  for (let n = 0; n < 8; n++) {
    if (n === 1) uplink.freeze()
    if (n === 5) uplink.thaw()
    room.press('fire')
    await lab.run(50)
  }
  await lab.run(300)
  const served = lab.host.rooms.get('main')
  served?.call(() => served.close())
  await lab.run(100)
  return { judged, shown, recording: new Uint8Array(Buffer.concat(parts)) }
}
