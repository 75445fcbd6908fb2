/**
 * Prints how many bytes a tick allocates whose steps emit events, and spawn and despawn sparks. With the argument
 * `interest`, the room has interest management.
 */
import {
  angle,
  axis2,
  button,
  defineGame,
  type EntityId,
  entityRef,
  fixed,
  int,
  NO_ENTITY,
  press,
  saturates,
} from '@tickmesh/shared'
import { ServerRoom } from './server-room.ts'
import { tickGarbage, warmUp } from './tick-garbage.ts'

const PLAYERS = 8
const SIDE = 1_000
const ROUNDS = 100
const place = { x: saturates(fixed(0, SIDE, 1 / 16)), y: saturates(fixed(0, SIDE, 1 / 16)) }
/** The steps reuse these, so that only the server's allocations count. */
const shot = { at: NO_ENTITY as EntityId }
const spark = { x: 0, y: 0 }

const game = defineGame({
  id: 'audiences',
  maxPlayers: PLAYERS,
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  events: { shot: { at: entityRef() } },
  entities: {
    unit: { max: PLAYERS, fields: place },
    // They have no owner, because a player's late ticks allocate for their effects.
    turret: {
      max: PLAYERS,
      fields: { ...place, age: int(0, 15) },
      step(turret, _input, ctx) {
        turret.x = (turret.x + 3) % SIDE
        turret.age = (turret.age + 1) & 15
        if ((turret.age & 1) === 0) return
        shot.at = ctx.world.turret.at(turret.age >> 1).id
        ctx.emit('shot', shot)
        spark.x = 50 * turret.age
        if (turret.age === 1) ctx.spawn('spark', spark)
      },
    },
    spark: {
      max: 4 * PLAYERS,
      fields: { ...place, age: int(0, 15) },
      step: (spark, _input, ctx) => void (++spark.age === 15 && ctx.despawn(spark)),
    },
  },
})

const visible = (_room: object, _viewer: unknown, { age = 0 }: { readonly age?: number }) => age < 12
const interest = { grid: { radius: 300, around: ['unit'] }, visible }
function onCreate(room: { spawn(type: string, fields: object): unknown }): void {
  for (let n = 0; n < PLAYERS; n++) room.spawn('turret', { x: 100 * n, age: n })
}
const room = new ServerRoom(game, PLAYERS, 1, 1, { onCreate, ...(process.argv[2] === 'interest' && { interest }) })
warmUp(room, 18_000)
process.stdout.write(`${JSON.stringify(tickGarbage(room, ROUNDS))}\n`)
