/** What `bench -- math` runs in Chromium. */
import { replaceMath } from '@tickmesh/shared/internal'
import Phaser from 'phaser'
import { BoxGeometry, Mesh, MeshNormalMaterial, PerspectiveCamera, Scene, WebGLRenderer } from 'three'
import { CALLS, repeat, type Workload } from './workloads.ts'

const OBJECTS = { length: 1_000 }
const FRAMES = 30

function threeFrame(): Workload {
  const [renderer, camera] = [new WebGLRenderer(), new PerspectiveCamera().translateZ(10)]
  const box = new Mesh(new BoxGeometry(), new MeshNormalMaterial())
  const scene = new Scene().add(...Array.from(OBJECTS, () => box.clone()))
  const frame = (x: number) => {
    for (const { rotation, id } of scene.children) rotation.set(x, 6 * x + id, -x)
    renderer.render(scene, camera)
    return x
  }
  return ['a three.js frame', FRAMES, frame]
}

async function phaserFrame(): Promise<Workload> {
  const { game, add } = await new Promise<Phaser.Scene>((resolve) => {
    function create(this: Phaser.Scene): void {
      resolve(this)
    }
    new Phaser.Game({ type: Phaser.WEBGL, audio: { noAudio: true }, scene: { create } })
  })
  const images = Array.from(OBJECTS, () => add.image(100, 100, '__WHITE'))
  game.loop.sleep()
  const frame = (x: number) => {
    for (const [at, image] of images.entries()) image.rotation = 6 * x + at
    game.step(performance.now(), 16)
    return x
  }
  return ['a Phaser frame', FRAMES, frame]
}

/** Returns the names of the workloads. */
async function setUp(isDeterministic: boolean): Promise<string[]> {
  if (isDeterministic) replaceMath()
  const workloads = [...CALLS, threeFrame(), await phaserFrame()]
  Object.assign(globalThis, { workloads, repeat })
  return workloads.map(([name]) => name)
}

Object.assign(globalThis, { setUp })
