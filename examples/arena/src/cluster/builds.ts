/** Finds the program of a shard in a build of the arena: a checkout of this repository, or a built image. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The shard of the build that runs `npm run cluster`. */
export const OWN_PROGRAM = fileURLToPath(new URL('shard.ts', import.meta.url))

/** In a checkout, in `dist/image`, and in the folder of the Docker image. */
const PROGRAMS = ['examples/arena/src/cluster/shard.ts', 'server/cluster/shard.js', 'arena/server/cluster/shard.js']

/** Undefined if the folder has no build. npm sets INIT_CWD to the folder in which the user typed the command. */
export function programIn(folder: string): string | undefined {
  return PROGRAMS.map((program) => resolve(process.env.INIT_CWD ?? '', folder, program)).find(existsSync)
}
