/** The cones beside the ideal line, which stand or lie on the road. */
import { ConeGeometry, Mesh, MeshLambertMaterial, type Scene } from 'three'
import { type EntityOf, entityObjects } from 'tickmesh/client'
import type { game } from './game.ts'
import { heightAt } from './scenery.ts'

const shape = new ConeGeometry(0.45, 1.2, 10)
const orange = new MeshLambertMaterial({ color: '#ff7a1a' })

export function coneModels(scene: Scene) {
  return entityObjects({
    create(_cone: EntityOf<typeof game, 'cone'>) {
      const mesh = new Mesh(shape, orange)
      mesh.castShadow = true
      scene.add(mesh)
      return mesh
    },
    update(mesh, { x, y, angle, fallen }) {
      mesh.position.set(x, heightAt(x, y) + (fallen ? 0.4 : 0.75), y)
      mesh.rotation.set(0, -angle, fallen ? 1.9 : 0)
    },
    remove: (mesh) => void scene.remove(mesh),
  })
}
