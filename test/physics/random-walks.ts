/**
 * Walkers drop into closed rooms that are full of overlapping obstacles, and run, jump and crouch at random for four
 * seconds, with knock-backs of up to 40 m/s. Their positions are rounded to 1/64, 1/256 or 1/1024. `three-mesh-bvh` is the
 * judge: a walk fails if the middle of the body crosses a fixed triangle in a tick, or if the feet are below the floor.
 */
import { type LevelMesh, SeededRandom, solidMesh, walk } from '@tickmesh/shared'
import { BufferGeometry, DoubleSide, Float32BufferAttribute, Ray, Vector3 } from 'three'
import { MeshBVH, SAH } from 'three-mesh-bvh'
import { CROUCHING, playground, roundWalker, STANDING, walkerAt } from '../../shared/test/mesh/shapes.ts'

const WALKS_IN_A_ROOM = 100
const TICKS = 240
/** Half-way between the highest step and the head of a crouching walker. */
const MIDDLE = 0.8

function peerTreeOf({ points, triangles }: LevelMesh): MeshBVH {
  const geometry = new BufferGeometry().setAttribute('position', new Float32BufferAttribute([...points], 3))
  return new MeshBVH(geometry.setIndex([...triangles]), { strategy: SAH })
}

function staysInside(mesh: LevelMesh, judge: MeshBVH, random: SeededRandom, step: number): boolean {
  const within = (max: number) => (2 * random.next() - 1) * max
  const walker = { ...walkerAt(within(11), 5, within(11)), height: 1.8, tick: random.uint32() % 1000 }
  const [ray, to] = [new Ray(), new Vector3()]
  let [wishX, wishZ, options] = [0, 0, STANDING]
  for (let tick = 0; tick < TICKS; tick++) {
    if (random.next() < 0.04)
      [wishX, wishZ, options] = [within(10), within(10), random.next() < 0.3 ? CROUCHING : STANDING]
    if (random.next() < 0.03 && walker.grounded) walker.vy = 7
    if (random.next() < 0.01) Object.assign(walker, { vx: within(23), vy: within(23), vz: within(23) })
    walker.vx += (wishX - walker.vx) * (walker.grounded ? 0.2 : 0.03)
    walker.vz += (wishZ - walker.vz) * (walker.grounded ? 0.2 : 0.03)
    ray.origin.set(walker.x, walker.y + MIDDLE, walker.z)
    walk(walker, 1 / 60, solidMesh(mesh), options)
    roundWalker(walker, step)
    const way = to.set(walker.x, walker.y + MIDDLE, walker.z).distanceTo(ray.origin)
    if (!(walker.y >= 0) || (way > 0 && judge.raycastFirst(ray.lookAt(to), DoubleSide, 0, way))) return false
  }
  return true
}

export function countFailedWalks(walks: number, seed: number): number {
  const random = new SeededRandom(seed)
  let failed = 0
  for (let done = 0; done < walks;) {
    const mesh = playground(random)
    const judge = peerTreeOf(mesh)
    for (const end = Math.min(walks, done + WALKS_IN_A_ROOM); done < end; done++)
      if (!staysInside(mesh, judge, random, 1 / (64 << (2 * (done % 3))))) failed++
  }
  return failed
}
