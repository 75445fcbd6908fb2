/**
 * The same crates in a world of Rapier that lives on, as a game without Tickmesh would have it. It rolls back with
 * Rapier's own snapshots. Those are too large to send, so no client could start from the server's state in this way.
 */
import * as Rapier2 from '@dimforge/rapier2d-deterministic-compat'
import * as Rapier3 from '@dimforge/rapier3d-deterministic-compat'
import { CRATE_MASS, cratePlaces, type Layout } from './crate-game.ts'

interface RapierWorld {
  step(): void
  takeSnapshot(): Uint8Array
  free(): void
}

function world2d(layout: Layout): RapierWorld {
  const { World, ColliderDesc, RigidBodyDesc } = Rapier2
  const world = new World({ x: 0, y: -9.81 })
  world.createCollider(ColliderDesc.cuboid(500, 1).setTranslation(0, -1))
  for (const { x, y } of cratePlaces(layout)) {
    const body = world.createRigidBody(RigidBodyDesc.dynamic().setTranslation(x, y).setCanSleep(false))
    world.createCollider(ColliderDesc.cuboid(0.5, 0.5).setMass(CRATE_MASS), body)
  }
  return world
}

function world3d(layout: Layout): RapierWorld {
  const { World, ColliderDesc, RigidBodyDesc } = Rapier3
  const world = new World({ x: 0, y: -9.81, z: 0 })
  world.createCollider(ColliderDesc.cuboid(500, 1, 500).setTranslation(0, -1, 0))
  for (const { x, y, z } of cratePlaces(layout)) {
    const body = world.createRigidBody(RigidBodyDesc.dynamic().setTranslation(x, y, z).setCanSleep(false))
    world.createCollider(ColliderDesc.cuboid(0.5, 0.5, 0.5).setMass(CRATE_MASS), body)
  }
  return world
}

/** Returns a function that restores a snapshot of all crates, awake, and computes and saves `ticks` ticks. */
export function rapierRollback(layout: Layout, ticks: number): () => void {
  const first = layout.dimensions === 2 ? world2d(layout) : world3d(layout)
  for (let tick = 0; tick < ticks; tick++) first.step()
  const snapshot = first.takeSnapshot()
  first.free()
  return () => {
    const world: RapierWorld = (layout.dimensions === 2 ? Rapier2 : Rapier3).World.restoreSnapshot(snapshot)
    for (let tick = 0; tick < ticks; tick++) {
      world.step()
      world.takeSnapshot()
    }
    world.free()
  }
}
