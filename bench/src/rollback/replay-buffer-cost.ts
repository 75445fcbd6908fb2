/** Runs two equal rooms in turns, one of which keeps the console's past, and compares the CPU time of their ticks. */
import { pastOf } from '@tickmesh/server/internal'
import { cpuMs } from '../cpu-time.ts'
import { makeRollbackGame, PLAYERS } from './rollback-game.ts'
import { ServerRoom } from './server-room.ts'

/** A turn has one keyframe. The first turns warm the code up and fill the past. */
const TURN_TICKS = 600
const WARM_TURNS = 4
const MEASURED_ENTITY_TICKS = 2_000_000

export function pastCost(entities: number) {
  const game = makeRollbackGame(entities)
  const plain = new ServerRoom(game, PLAYERS, entities / PLAYERS)
  const keeping = new ServerRoom(game, PLAYERS, entities / PLAYERS)
  const [past] = [...keeping.host.runner.rooms.values()].map(({ backup }) => pastOf(backup))
  past?.keepAlways()
  const turns = Math.min(40, Math.ceil(MEASURED_ENTITY_TICKS / entities / TURN_TICKS))
  let [plainMs, keepingMs] = [0, 0]
  for (let turn = -Math.max(WARM_TURNS, turns); turn < turns; turn++) {
    if (turn === 0) [plainMs, keepingMs] = [0, 0]
    plainMs += cpuMs(() => plain.run(TURN_TICKS))
    keepingMs += cpuMs(() => keeping.run(TURN_TICKS))
  }
  const micros = (ms: number) => (1000 * ms) / (turns * TURN_TICKS)
  const [tickMicros, addedMicros] = [micros(plainMs), micros(keepingMs - plainMs)]
  return {
    entities,
    tickMicros,
    addedMicros,
    addedPercent: (100 * addedMicros) / tickMicros,
    bytes: past?.look().bytes ?? 0,
  }
}
