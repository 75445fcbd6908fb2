/** Builds the arena for an image, as `deploy/Dockerfile` does. */
import { fileURLToPath } from 'node:url'
import { buildImage } from '@tickmesh/example-page-server'

await buildImage(fileURLToPath(new URL('..', import.meta.url)), 'src/shard.ts')
