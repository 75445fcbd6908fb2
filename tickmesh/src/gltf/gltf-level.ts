/** What `readGltf` returns. All of it is plain data. */
import type { LevelMesh, Platform } from '@tickmesh/shared'

/** An object of the scene, with or without a mesh. */
export interface GltfObject {
  readonly name: string
  /** The position of the object's origin in the level. y is up. */
  readonly x: number
  readonly y: number
  readonly z: number
  /** The rotation around the y axis, in radians, like `rotation.y` in three.js. */
  readonly yaw: number
  /** The object's custom properties. Blender exports them with Include > Custom Properties. */
  readonly properties: { readonly [name: string]: unknown }
}

export interface GltfLevel extends LevelMesh {
  /** Moving platforms: the objects whose position is animated, including their descendants. */
  readonly platforms: readonly (Platform & { readonly name: string })[]
  readonly objects: readonly GltfObject[]
}
