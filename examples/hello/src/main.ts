/** `npm run hello`: `tickmesh build` and `tickmesh start` in one command. */
import { fileURLToPath } from 'node:url'
import { builtFolders, startOptions } from '../../../tickmesh/src/project/load-built-game.ts'
import { startBuilt } from '../../../tickmesh/src/project/start-built-game.ts'
import { builtExample } from '../../build-example.ts'

const build = builtFolders(await builtExample(fileURLToPath(new URL('..', import.meta.url))))
process.env.NODE_ENV ??= 'development'
const server = await startBuilt(build, ({ options: own }) => startOptions(own, process.argv.slice(2), process.env))
console.log(`Hello: http://localhost:${server.port}`)
