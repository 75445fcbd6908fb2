import type { View, World } from '../world/world.ts'

/** Lets a server show a late step the world of its own tick (server/src/room/late-inputs). */
export interface LateWorld {
  /** Called before the entities of a type step in the room's tick. */
  beforeTable(index: number): void
  /** Called when a step reads beyond its own entity and input. Undefined if it reads the present. */
  read(): World | undefined
  /** Called before a step moves or despawns an entity. Undefined unless `read` has given it a copy of that entity. */
  worldToWrite(entity: View): World | undefined
}
