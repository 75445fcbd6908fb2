/** The duel on Tickmesh, with the default settings of the newest edition, on a WebSocket. */
import { connectWebSocket, joinOver } from '@tickmesh/client'
import { angle, circle, defineGame, fixed, int, press } from '@tickmesh/shared'
import { hostWithDisplay, serveOnWebSocket } from '../real-hosts.ts'
import {
  aimAt,
  DISTANCE,
  type Duellist,
  HEAD_RADIUS,
  MAX_TURNS,
  MAX_Y,
  type Screen,
  SNAPSHOT_RATE,
  type StartDuel,
  strafe,
  TICK_RATE,
} from './duel-rules.ts'

/** The default timer blocks the thread and measures its load, both in real time. */
const PLAIN_TIMER = {
  nowMs: () => performance.now(),
  wakeAt(timeMs: number, run: () => void) {
    const timer = setTimeout(run, Math.ceil(timeMs - performance.now()))
    return () => clearTimeout(timer)
  },
}

function makeGame(onShot: (isHit: boolean) => void) {
  const place = fixed(-MAX_Y, MAX_Y, 1)
  return defineGame({
    id: 'duel',
    edition: 4,
    tickRate: TICK_RATE,
    snapshotRate: SNAPSHOT_RATE,
    input: { turns: int(0, MAX_TURNS), aim: angle(16), fire: press({ aim: angle(16) }) },
    entities: {
      player: {
        fields: { x: place, y: place, aim: angle(16), turns: fixed(0, MAX_TURNS, 1 / 64) },
        hitbox: circle(HEAD_RADIUS),
        motion: (player, { turns }, dt) => strafe(player, turns, dt),
        step(player, { turns, aim, fire }, ctx) {
          ctx.move(player)
          player.turns = turns
          player.aim = aim
          if (!fire) return
          const hit = ctx.seenBy(player).raycast(player, player.owner === 1 ? fire.aim : Math.PI - fire.aim)
          if (!ctx.predicting) onShot(Boolean(hit))
        },
      },
    },
  })
}

export const start: StartDuel = async (onShot, { isVirtual }) => {
  const game = makeGame(onShot)
  const { port } = await serveOnWebSocket(
    game,
    {
      onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: DISTANCE * seat }),
    },
    { timer: isVirtual ? PLAIN_TIMER : undefined },
  )
  return { port, join: (port, screen) => join(game, port, screen) }
}

async function join(game: ReturnType<typeof makeGame>, port: number, screen: Screen): Promise<Duellist> {
  let [turns, ownY, rivalY] = [0, 0, 0]
  const host = hostWithDisplay(screen.displayHz)
  const link = await connectWebSocket(`ws://127.0.0.1:${port}/`, { scheduler: host })
  const room = await joinOver(game, link, host, {
    development: false,
    sample: () => ({ turns, aim: aimAt(ownY, rivalY) }),
  })
  room.onFrame(({ player }) => {
    ownY = player.ownedBy(room.seat)?.y ?? 0
    const rival = player.ownedBy(3 - room.seat)
    if (rival === undefined) return
    rivalY = rival.y
    screen.drawRival(rival.y, rival.turns)
  })
  return {
    turn: () => void turns++,
    fire: (offset) => room.press('fire', { aim: aimAt(ownY, rivalY, offset) }),
    corrections: () => room.stats.ownCorrections,
    isConnected: () => room.open,
  }
}
