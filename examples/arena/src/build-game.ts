/** The last step of `npm run build`. Afterwards, `npm run shard` and `npm run cluster` start without a build. */
import { fileURLToPath } from 'node:url'
import { buildGame } from '@tickmesh/example-page-server'

await buildGame(fileURLToPath(new URL('..', import.meta.url)))
