/** Reads the level when the server starts. Pages get its triangles from the room, and draw the same file. */
import { readFileSync } from 'node:fs'
import { readGltf } from 'tickmesh/gltf'
import { REACH } from './game.ts'

export const arena = await readGltf(readFileSync(new URL('../level/arena.glb', import.meta.url)))

/** Blender adds a number to equal names, as in `start-red.001`, so only the beginning counts. */
export const marks = (name: string) => arena.objects.filter((object) => object.name.startsWith(name))

for (const name of ['start-blue', 'start-red']) {
  if (marks(name).length === 0) throw new Error(`level/arena.glb has no object "${name}". Add an empty of that name.`)
}

const limit = `more than ${REACH} m from the origin, where soldiers cannot go. To allow that, raise REACH in src/game.ts.`
for (const { name, x, y, z } of [...marks('start'), ...marks('post')]) {
  if (Math.max(...[x, y, z].map(Math.abs)) > REACH) throw new Error(`"${name}" in level/arena.glb is ${limit}`)
}
if (arena.points.some((value) => Math.abs(value) > REACH)) console.warn(`Parts of level/arena.glb are ${limit}`)
