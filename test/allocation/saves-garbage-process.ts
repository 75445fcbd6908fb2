/**
 * Prints how many bytes the median tick of a room allocates. With the argument `saves`, the room
 * lasts, and has characters with a saved field that changes in each tick.
 */
import { MemoryStore, Saves } from '@tickmesh/server/memory-saves'
import { angle, axis2, button, defineCharacter, defineGame, int, press } from 'tickmesh'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const PLAYERS = 4
const ROUNDS = 300

const game = defineGame({
  id: 'garbage',
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  entities: {
    statue: { fields: { x: int(0, 2_000), y: int(0, 2_000) } },
    hero: {
      fields: { gold: int(0, 2_000) },
      step(hero) {
        hero.gold = (hero.gold + 1) % 2_000
      },
    },
  },
})

// Renewals and reading the bans are no part of a tick, so only their first timers run.
const timers: (() => void)[] = []
const wakeAt = (_ms: number, run: () => void) => {
  timers.push(run)
  return () => {}
}
const timer = { nowMs: () => room?.host.runner.loop.nowMs() ?? 0, wakeAt }
let room: ServerRoom | undefined
let serial = 0
const saves = new Saves({ store: new MemoryStore(() => 0), timer, log: () => {}, entropy: () => serial++ })
const saving = process.argv[2] === 'saves' && {
  lasting: true,
  character: defineCharacter({ initial: { gold: 0 } }),
  savedFields: { hero: ['gold'] },
}
room = new ServerRoom(game, PLAYERS, 2, 1, { rests: false, ...saving }, { saves, authenticate: () => serial++ })
for (const run of timers.splice(0)) run()
await new Promise(setImmediate)
room.run(600)
const served = room.host.rooms.get('room-0')
for (let owner = 1; owner <= PLAYERS; owner++) served?.call(() => served.spawn('hero', { owner }))
// The first full collection makes V8 drop optimized code, so it comes before the warm-up.
globalThis.gc?.()
room.run(15_000)

const stretches: number[] = []
for (let round = 0; round < ROUNDS; round++) stretches.push(bytesOfStretch(room)?.ticks ?? 0)
const players = served?.players.size
process.stdout.write(`${JSON.stringify({ bytesPerTick: median(stretches) / STRETCH_TICKS, players })}\n`)
