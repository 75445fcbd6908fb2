/** How things look. All is made of simple shapes, so the game loads no pictures. */
import {
  BoxGeometry,
  type BufferGeometry,
  CanvasTexture,
  CapsuleGeometry,
  ConeGeometry,
  Group,
  InstancedMesh,
  Mesh,
  MeshBasicMaterial,
  MeshLambertMaterial,
  SphereGeometry,
  SRGBColorSpace,
} from 'three'
import { DEPTH, PAD, pads, TEAMS, type Team, WIDTH } from './yard.ts'

const COLORS = { blue: '#3d8bff', red: '#ff5a4e' }
const paints = new Map<string, MeshLambertMaterial>()
const ball = new SphereGeometry(0.4, 16, 12)
const trunk = new CapsuleGeometry(0.4, 0.7, 6, 14)

function part(shape: BufferGeometry, color: string, x = 0, y = 0, z = 0): Mesh {
  const paint = paints.get(color) ?? new MeshLambertMaterial({ color })
  paints.set(color, paint)
  const mesh = new Mesh(shape, paint)
  mesh.position.set(x, y, z)
  mesh.castShadow = true
  mesh.receiveShadow = true
  return mesh
}

export const ballModel = (): Mesh => part(ball, '#2b2f3a')

/** A builder who looks along +x, with a helmet. The child named `ball` is the cannon ball on its back. */
export function playerModel(team: Team): Group {
  const round = (size: number, color: string, x: number, y: number, z: number) => {
    const mesh = part(ball, color, x, y, z)
    mesh.scale.setScalar(size)
    return mesh
  }
  const helmet = round(1.08, '#ffd23e', 0, 0.56, 0)
  helmet.scale.y = 0.65
  const eyes = [-0.15, 0.15].flatMap((z) => [round(0.32, '#fff', 0.33, 0.27, z), round(0.15, '#111', 0.43, 0.28, z)])
  const hands = [-0.48, 0.48].map((z) => round(0.35, '#ffd9b0', 0.2, -0.1, z))
  const loaded = Object.assign(round(0.7, '#2b2f3a', -0.5, 0.05, 0), { name: 'ball' })
  return new Group().add(part(trunk, COLORS[team]), helmet, loaded, ...eyes, ...hands)
}

/** Planks, a frame and a brace. */
function wood(): CanvasTexture {
  const canvas = Object.assign(document.createElement('canvas'), { width: 128, height: 128 })
  const pen = canvas.getContext('2d')
  if (pen) {
    pen.fillStyle = '#c98d4b'
    pen.fillRect(0, 0, 128, 128)
    pen.fillStyle = '#a56c33'
    for (let x = 38; x < 110; x += 25) pen.fillRect(x, 0, 2, 128)
    for (const path of ['M10 118L118 10', 'M9 9H119V119H9Z']) {
      Object.assign(pen, { strokeStyle: '#7d4f22', lineWidth: 20 }).stroke(new Path2D(path))
      Object.assign(pen, { strokeStyle: '#e8b672', lineWidth: 15 }).stroke(new Path2D(path))
    }
  }
  return Object.assign(new CanvasTexture(canvas), { colorSpace: SRGBColorSpace })
}

/** One mesh draws all crates. */
export function cratesModel(most: number): InstancedMesh {
  const mesh = new InstancedMesh(new BoxGeometry(), new MeshLambertMaterial({ map: wood() }), most)
  return Object.assign(mesh, { castShadow: true, receiveShadow: true, frustumCulled: false })
}

/** Shows where a crate will be put. */
export function markerModel(): Mesh {
  return new Mesh(new BoxGeometry(), new MeshBasicMaterial({ color: '#fff', transparent: true, opacity: 0.45 }))
}

export function yardModel(): Group {
  const yard = new Group().add(part(new BoxGeometry(WIDTH, 0.1, DEPTH), '#e9d8ae', 0, -0.05, 0))
  for (const team of TEAMS) {
    const { x, z } = pads[team]
    yard.add(part(new BoxGeometry(PAD + 0.4, 0.02, PAD + 0.4), '#fff', x, 0, z))
    yard.add(part(new BoxGeometry(PAD, 0.05, PAD), COLORS[team], x, 0, z))
  }
  for (const side of [-1, 1]) {
    yard.add(part(new BoxGeometry(WIDTH + 1, 0.8, 0.5), '#f4f1ea', 0, 0.4, side * (DEPTH / 2 + 0.25)))
    yard.add(part(new BoxGeometry(0.5, 0.8, DEPTH), '#f4f1ea', side * (WIDTH / 2 + 0.25), 0.4, 0))
  }
  for (let n = 0; n < 21; n++) {
    const [height, color] = [4 + ((n * 7) % 3), n % 2 === 0 ? '#3f9b57' : '#58b060']
    yard.add(part(new ConeGeometry(1.5, height, 7), color, 2.8 * (n - 10), height / 2, -DEPTH / 2 - 3 - ((n * 5) % 4)))
  }
  return yard
}
