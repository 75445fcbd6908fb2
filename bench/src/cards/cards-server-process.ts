/** The child process that runs the starter `werewolf`. */
import { game, options, rules } from '../../../examples/starters/werewolf/src/server.ts'
import { answerOrders } from '../harness/measured-process.ts'
import { serveTickmesh } from '../harness/serve-tickmesh.ts'
import type { ServerSetup } from '../harness/server-setup.ts'
import { setupFromParent } from '../parent.ts'

answerOrders(await serveTickmesh(game, rules, setupFromParent<ServerSetup>(), { ...options, maxRooms: 10_000 }))
