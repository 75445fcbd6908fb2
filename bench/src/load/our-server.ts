/** The load game on Tickmesh, using only its public API. */
import type { Room, Rules } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { serveTickmesh } from '../harness/serve-tickmesh.ts'
import type { ServerSetup, StartedServer } from '../harness/server-setup.ts'
import { RoomPhase, type TickMeter } from '../harness/tick-meter.ts'
import { FIELD_SIZE } from './drive.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from './load-game.ts'

type LoadShape = ReturnType<typeof makeLoadGame> extends Game<infer S extends Shape> ? S : never

export function startOurs(setup: ServerSetup, meter: TickMeter): Promise<StartedServer> {
  const phases = new Map<string, RoomPhase>()
  const rules: Rules<LoadShape> = {
    onCreate(room: Room<LoadShape>) {
      phases.set(room.id, new RoomPhase())
    },
    onDispose(room) {
      phases.delete(room.id)
    },
    onJoin(room, player) {
      const at = (FIELD_SIZE * (player.seat % 17)) / 17
      room.spawn('player', { owner: player.seat, x: at, y: at })
    },
    onTick(room) {
      const phase = phases.get(room.id)
      if (phase !== undefined) meter.tick(phase, room.tick, room.players.size, performance.now())
    },
  }
  // When players leave, their seats must be free at once, or the next measurement would count them too.
  const options = { keepMatches: false, maxRooms: 100_000, roomIdleMs: 500, graceMs: 0 }
  return serveTickmesh(makeLoadGame(setup.hz, PLAYERS_PER_ROOM, setup.statesHz), rules, setup, options)
}
