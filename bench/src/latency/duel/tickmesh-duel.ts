/** The duel on Tickmesh, with its default settings, on a WebSocket. */
import { connectWebSocket, joinOver } from '@tickmesh/client'
import { angle, axis, circle, defineGame, fixed, int, press, SeededRandom } from '@tickmesh/shared'
import { hostWithDisplay, serveOnWebSocket } from '../real-hosts.ts'
import {
  aimAt,
  DISTANCE,
  type Duellist,
  HEAD_RADIUS,
  keysAfter,
  MAX_TURNS,
  MAX_Y,
  type Referee,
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

function makeGame(referee: Referee) {
  const place = fixed(-MAX_Y, MAX_Y, 1)
  return defineGame({
    id: 'duel',
    tickRate: TICK_RATE,
    snapshotRate: SNAPSHOT_RATE,
    input: { direction: axis(), turns: int(0, MAX_TURNS), aim: angle(16), fire: press({ aim: angle(16) }) },
    entities: {
      player: {
        fields: { x: place, y: place, aim: angle(16), turns: fixed(0, MAX_TURNS, 1 / 64) },
        hitbox: circle(HEAD_RADIUS),
        motion: strafe,
        step(player, { aim, fire }, ctx) {
          // The tick before may have been a guess, which runs no step.
          if (!ctx.predicting) referee.onStep(player.owner, ctx.tick - 1, player)
          ctx.move(player)
          if (!ctx.predicting) referee.onStep(player.owner, ctx.tick, player)
          player.aim = aim
          if (!fire) return
          const seen = ctx.seenBy(player)
          const hit = seen.raycast(player, player.owner === 1 ? fire.aim : Math.PI - fire.aim)
          if (ctx.predicting) return
          const victim = hit && seen.world.player.ownedBy(3 - player.owner)
          referee.onShot(victim && { victim: victim.owner, y: victim.y, turns: victim.turns, step: seen.tick })
        },
      },
    },
  })
}

export const start: StartDuel = async (referee, { isVirtual, hasOnTick, seed }) => {
  const game = makeGame(referee)
  const { port } = await serveOnWebSocket(
    game,
    {
      onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: DISTANCE * seat }),
      ...(hasOnTick && { onTick() {} }),
    },
    { timer: isVirtual ? PLAIN_TIMER : undefined },
  )
  const random = new SeededRandom(seed)
  return { port, join: (port, screen) => join(game, port, screen, random) }
}

async function join(
  game: ReturnType<typeof makeGame>,
  port: number,
  screen: Screen,
  random: SeededRandom,
): Promise<Duellist> {
  let [turns, ownY, rivalY, redials] = [0, 0, 0, 0]
  const host = { ...hostWithDisplay(screen.displayHz), random: () => random.next() }
  const url = `ws://127.0.0.1:${port}/`
  const room = await joinOver(game, await connectWebSocket(url, { scheduler: host }), host, {
    development: false,
    redial: ({ signal }) => connectWebSocket(url, { scheduler: host, signal }),
    sample: () => ({ ...keysAfter(turns), aim: aimAt(ownY, rivalY) }),
  })
  room.onConnection(({ attempt }) => {
    if (attempt === 1) redials++
  })
  room.onFrame(({ player }) => {
    ownY = player.ownedBy(room.seat)?.y ?? 0
    screen.drawSelf(ownY)
    const rival = player.ownedBy(3 - room.seat)
    if (rival === undefined) return
    rivalY = rival.y
    screen.drawRival(rival.y, rival.turns)
  })
  return {
    id: room.seat,
    turn: () => void turns++,
    fire: (offset) => room.press('fire', { aim: aimAt(ownY, rivalY, offset) }),
    corrections: () => room.stats.ownCorrections,
    redials: () => redials,
    isConnected: () => room.open,
  }
}
