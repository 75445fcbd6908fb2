/** Prints how many bytes a server's tick allocates for each of 16 players who walk in a mesh and cast a ray. */
import { defineGame, type LevelMesh, level, SeededRandom, solidMesh, stick, walk } from '@tickmesh/shared'
import { CROUCHING, playground, STANDING } from '../../shared/test/mesh/shapes.ts'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { WALKER_FIELDS } from '../physics/walking-game.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const PLAYERS = 16

// It has no `sin` and `cos`, whose results V8 may allocate.
const game = defineGame({
  id: 'walk-garbage',
  level: level<LevelMesh>(),
  input: { move: stick() },
  entities: {
    player: {
      fields: WALKER_FIELDS,
      motion(player, { move }, dt, mesh) {
        player.vx = 9 * move.x
        player.vz = 7 * move.y
        walk(player, dt, solidMesh(mesh), move.x > 0 ? CROUCHING : STANDING)
      },
      step(player, _input, ctx) {
        ctx.move(player)
        player.range = solidMesh(ctx.level).ray(player.x, player.y + 1, player.z, 0.6, 0, 0.8, 50, ctx.tick * ctx.dt)
      },
    },
  },
})

const mesh = playground(new SeededRandom(1))
const rules = {
  onCreate: (room: { setLevel(level: object): void }) => room.setLevel(mesh),
  onJoin: (room: { spawn(type: string, fields: object): void }, { seat }: { seat: number }) =>
    room.spawn('player', { owner: seat, x: seat - 9, y: 5, z: seat - 9 }),
}
const room = new ServerRoom(game, PLAYERS, 1, 1, rules, {}, { level: game.level?.pack(mesh) })
room.run(9_000)
const bytes = Array.from({ length: 101 }, () => bytesOfStretch(room)?.ticks ?? []).flat()
process.stdout.write(`${median(bytes) / STRETCH_TICKS / PLAYERS}\n`)
