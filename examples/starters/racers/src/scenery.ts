/** The island: hills, sea, road, trees. All of it follows from the road in `track.ts`. */
import {
  BufferAttribute,
  BufferGeometry,
  CircleGeometry,
  Color,
  ConeGeometry,
  CylinderGeometry,
  DodecahedronGeometry,
  Group,
  InstancedMesh,
  Mesh,
  MeshBasicMaterial,
  MeshLambertMaterial,
  Object3D,
  PlaneGeometry,
} from 'three'
import { type Box, boxes } from './boxes.ts'
import { boosts } from './game.ts'
import { PIECES, pieceAt, ROAD, road } from './track.ts'

const ISLAND = 175
const painted = new MeshLambertMaterial({ vertexColors: true, flatShading: true })

/** How high the ground is. Only the page knows of hills: for the rules, the world is flat. */
export function heightAt(x: number, y: number): number {
  const hills = 3.2 * Math.sin(x / 31) * Math.cos(y / 27) + 2.4 * Math.sin((x + y) / 47)
  const beach = Math.max(0, Math.hypot(x, y) - ISLAND + 15)
  return hills + 6 - beach * 0.45
}

/** Whether a place is at least this far from the middle of the road. */
function isFree(x: number, y: number, distance: number): boolean {
  return road.every((piece) => (piece.x - x) ** 2 + (piece.y - y) ** 2 > distance ** 2)
}

/** A ribbon along the road, from `left` to `right` metres beside its middle, coloured piece by piece. */
function ribbon(left: number, right: number, lift: number, colorOf: (index: number) => string): Mesh {
  const [places, colors, color] = [[] as number[], [] as number[], new Color()]
  const corner = (index: number, side: number) => {
    const { x, y, dirX, dirY } = pieceAt(index)
    const [atX, atY] = [x - dirY * side, y + dirX * side]
    return [atX, heightAt(atX, atY) + lift, atY]
  }
  for (let index = 0; index < PIECES; index++) {
    const [a, b] = [corner(index, left), corner(index, right)]
    const [c, d] = [corner(index + 1, left), corner(index + 1, right)]
    places.push(...a, ...b, ...c, ...b, ...d, ...c)
    color.set(colorOf(index))
    for (let vertex = 0; vertex < 6; vertex++) colors.push(color.r, color.g, color.b)
  }
  const geometry = new BufferGeometry()
  geometry.setAttribute('position', new BufferAttribute(new Float32Array(places), 3))
  geometry.setAttribute('color', new BufferAttribute(new Float32Array(colors), 3))
  geometry.computeVertexNormals()
  const mesh = new Mesh(geometry, painted)
  mesh.receiveShadow = true
  return mesh
}

function ground(): Mesh {
  const plane = new PlaneGeometry(460, 460, 100, 100).rotateX(-Math.PI / 2)
  const heights = plane.getAttribute('position')
  for (let vertex = 0; vertex < heights.count; vertex++) {
    const [x, y] = [heights.getX(vertex), heights.getZ(vertex)]
    // A little lower below the road, so that no grass shows through it.
    heights.setY(vertex, heightAt(x, y) - (isFree(x, y, ROAD - 1) ? 0 : 0.4))
  }
  const geometry = plane.toNonIndexed()
  const places = geometry.getAttribute('position')
  const [colors, color] = [new Float32Array(places.count * 3), new Color()]
  for (let vertex = 0; vertex < places.count; vertex++) {
    const [x, y] = [places.getX(vertex), places.getZ(vertex)]
    // All three corners of a triangle have one colour.
    if (vertex % 3 === 0) {
      const isSand = Math.hypot(x, y) > ISLAND - 4
      color.set(isSand ? '#f2dca0' : '#7cc45c').offsetHSL(0.015 * Math.random(), 0, 0.035 * (Math.random() - 0.5))
    }
    colors.set([color.r, color.g, color.b], vertex * 3)
  }
  geometry.setAttribute('color', new BufferAttribute(colors, 3))
  geometry.computeVertexNormals()
  const mesh = new Mesh(geometry, painted)
  mesh.receiveShadow = true
  return mesh
}

/** Scatters copies of a shape over the island, but not on the road. */
function scatter(count: number, parts: readonly [BufferGeometry, string, height: number][], nearest: number): Group {
  const group = new Group()
  const meshes = parts.map(([geometry, color]) => {
    const material = new MeshLambertMaterial({ color, flatShading: true })
    const mesh = new InstancedMesh(geometry, material, count)
    mesh.castShadow = true
    group.add(mesh)
    return mesh
  })
  const place = new Object3D()
  for (let index = 0; index < count;) {
    const [x, y] = [(Math.random() - 0.5) * 2 * ISLAND, (Math.random() - 0.5) * 2 * ISLAND]
    if (!isFree(x, y, ROAD + nearest) || Math.hypot(x, y) > ISLAND - 12) continue
    const size = 0.7 + Math.random() * 0.8
    place.rotation.y = Math.random() * 7
    place.scale.setScalar(size)
    for (const [part, mesh] of meshes.entries()) {
      place.position.set(x, heightAt(x, y) + (parts[part]?.[2] ?? 0) * size, y)
      place.updateMatrix()
      mesh.setMatrixAt(index, place.matrix)
    }
    index++
  }
  return group
}

/** The gate over the start, and the line below it, with squares in black and white. */
function gate(): Mesh {
  const post = (side: number): Box => [[0.8, 8, 0.8], [0, 4, side * (ROAD + 1.5)], '#e8443a']
  const squares = [0, 1].flatMap((row) =>
    Array.from({ length: 14 }, (_, index): readonly Box[] => {
      const color = (row + index) % 2 === 0 ? '#ffffff' : '#20242c'
      return [
        [[0.6, 1.1, 1.2], [0, 6.5 + row * 1.1, (index - 6.5) * 1.2], color],
        [[1, 0.02, 1], [row, 0.15, index - 6.5], color],
      ]
    }).flat(),
  )
  return boxes([post(-1), post(1), ...squares])
}

function arrows(): Group {
  const group = new Group()
  const shape = new BufferGeometry()
  const arm = (side: number) => [1.2, 0, 0, -0.2, 0, side, -1.4, 0, side, 1.2, 0, 0, -1.4, 0, side, 0, 0, 0]
  shape.setAttribute('position', new BufferAttribute(new Float32Array([...arm(-2), ...arm(2)]), 3))
  const material = new MeshBasicMaterial({ color: '#ffb52e', side: 2 })
  for (const { piece, side } of boosts) {
    for (const offset of [-1, 0, 1]) {
      const arrow = new Mesh(shape, material)
      group.add(onRoad(arrow, piece + offset, side, 0.16))
    }
  }
  return group
}

function onRoad<Thing extends Object3D>(thing: Thing, index: number, side: number, lift = 0): Thing {
  const { x, y, dirX, dirY, heading } = pieceAt(index)
  const [atX, atY] = [x - dirY * side, y + dirX * side]
  thing.position.set(atX, heightAt(atX, atY) + lift, atY)
  thing.rotation.y = -heading
  return thing
}

export function scenery(): Group {
  const group = new Group()
  const sea = new Mesh(new CircleGeometry(900, 40).rotateX(-Math.PI / 2), new MeshBasicMaterial({ color: '#3fb4dc' }))
  const kerb = (index: number) => (index % 2 === 0 ? '#f4f4f4' : '#e2483d')
  group.add(
    sea,
    ground(),
    ribbon(-ROAD, ROAD, 0.1, (index) => (index % 2 === 0 ? '#555b68' : '#525865')),
    ribbon(-ROAD - 1, -ROAD, 0.1, kerb),
    ribbon(ROAD, ROAD + 1, 0.1, kerb),
    onRoad(gate(), 0, 0),
    arrows(),
    scatter(
      260,
      [
        [new CylinderGeometry(0.35, 0.5, 2.4, 5), '#8a5a3c', 1],
        [new ConeGeometry(2.3, 4, 6), '#3f9a52', 3.6],
        [new ConeGeometry(1.7, 3.2, 6), '#4cab5c', 5.6],
      ],
      5,
    ),
    scatter(60, [[new DodecahedronGeometry(1.1), '#9aa3ad', 0.3]], 3.5),
  )
  return group
}
