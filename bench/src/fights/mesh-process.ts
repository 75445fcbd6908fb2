/** Takes the figures of mesh.ts, and prints them as one line of JSON. Its arguments are the seed and the number of rounds. */
import { type LevelMesh, SeededRandom, solidMesh } from '@tickmesh/shared'
import { DoubleSide, Ray, Vector3 } from 'three'
import { box, merged, obstacle, placed } from '../../../shared/test/mesh/shapes.ts'
import { cpuMs } from '../cpu-time.ts'
import { median, medianRatio } from '../figures.ts'
import { ServerRoom } from '../rollback/server-room.ts'
import { peerTreeOf } from './random-walks.ts'
import { walkingGame } from './walking-game.ts'

export interface MeshFigures {
  readonly triangles: number
  readonly buildMs: number
  readonly rooms: Record<'WebSocket' | 'WebRTC', { readonly cores: number; readonly framesPerSecond: number }>
  readonly rayMicros: number
  readonly rayRatio: number
  /** Rays for which the two libraries find different distances. */
  readonly differences: number
}

const TRIANGLES = 100_000
const CELLS = 180
const PLAYERS = 16
const RAYS = 20_000

const [seed = 1, rounds = 1] = process.argv.slice(2).map(Number)
const random = new SeededRandom(seed)
const within = (max: number) => (2 * random.next() - 1) * max
const groundAt = (x: number, z: number) => 2 * Math.sin(x / 9) * Math.cos(z / 7)

/** Hills of 180 × 180 m, with obstacles and eight lifts on them. */
function largeLevel(): LevelMesh {
  const hills = { points: [] as number[], triangles: [] as number[] }
  for (let at = 0; at < (CELLS + 1) ** 2; at++) {
    const [x, z] = [(at % (CELLS + 1)) - CELLS / 2, Math.floor(at / (CELLS + 1)) - CELLS / 2]
    hills.points.push(x, groundAt(x, z), z)
    if (Math.max(x, z) < CELLS / 2)
      hills.triangles.push(at, at + CELLS + 1, at + 1, at + 1, at + CELLS + 1, at + CELLS + 2)
  }
  const onGround = (mesh: LevelMesh, x = within(88), z = within(88)) =>
    placed(mesh, within(4), [x, groundAt(x, z) - 0.2, z])
  const parts: LevelMesh[] = [hills]
  for (let count = hills.triangles.length / 3; count < TRIANGLES;) {
    const part = onGround(obstacle(random))
    parts.push(part)
    count += part.triangles.length / 3
  }
  const path = [0, 0, 0, 0, 3, 0, 6, 0, 6, 0, 0, 0]
  const platforms = Array.from({ length: 8 }, () => ({ ...onGround(box([0, 0, 0], [3, 0.3, 3])), path }))
  return { ...merged(...parts), platforms }
}

function measureRoom(mesh: LevelMesh, isOrdered: boolean) {
  const rules = {
    onCreate: (room: { setLevel(level: object): void }) => room.setLevel(mesh),
    onJoin: (room: { spawn(type: string, fields: object): void }, { seat }: { seat: number }) =>
      room.spawn('player', { owner: seat, x: within(60), y: 8, z: within(60) }),
  }
  const room = new ServerRoom(
    walkingGame,
    PLAYERS,
    1,
    1,
    rules,
    {},
    {
      level: walkingGame.level?.pack(mesh),
      ...(!isOrdered && { roundTripMs: (player: number) => 20 + (180 * player) / (PLAYERS - 1) }),
    },
  )
  room.run(600 * Math.min(rounds, 3))
  const framesBefore = room.framesSent
  const cores = median(Array.from({ length: rounds }, () => cpuMs(() => room.run(300)) / 5000))
  const framesPerSecond = (room.framesSent - framesBefore) / (5 * rounds * PLAYERS)
  return { cores, framesPerSecond }
}

/** The rays begin at the height of an eye, and go up to 17° up or down. */
function measureRays(mesh: LevelMesh) {
  const [solid, peer] = [solidMesh(mesh), peerTreeOf(mesh)]
  const rays = Array.from({ length: RAYS }, () => {
    const [x, z, yaw] = [within(80), within(80), within(Math.PI)]
    const direction = new Vector3(Math.cos(yaw), within(0.3), Math.sin(yaw)).normalize()
    return new Ray(new Vector3(x, groundAt(x, z) + 1.6, z), direction)
  })
  const [ours, theirs] = [new Float64Array(RAYS), new Float64Array(RAYS)]
  const castOurs = ({ origin: { x, y, z }, direction }: Ray, at: number) => {
    ours[at] = solid.ray(x, y, z, direction.x, direction.y, direction.z, 200)
  }
  const castTheirs = (ray: Ray, at: number) => {
    theirs[at] = peer.raycastFirst(ray, DoubleSide, 0, 200)?.distance ?? -1
  }
  const times = Array.from({ length: rounds }, () =>
    [castOurs, castTheirs].map((cast) => cpuMs(() => rays.forEach(cast))),
  )
  const [ourMs = [], theirMs = []] = [0, 1].map((side) => times.map((pair) => pair[side] ?? Number.NaN))
  return {
    rayMicros: (1000 * median(ourMs)) / RAYS,
    rayRatio: medianRatio(ourMs, theirMs),
    differences: ours.filter((distance, at) => !(Math.abs(distance - (theirs[at] ?? 0)) < 1e-6)).length,
  }
}

const mesh = largeLevel()
const figures: MeshFigures = {
  triangles: mesh.triangles.length / 3,
  buildMs: cpuMs(() => solidMesh(mesh)),
  rooms: { WebSocket: measureRoom(mesh, true), WebRTC: measureRoom(mesh, false) },
  ...measureRays(mesh),
}
console.log(JSON.stringify(figures))
