/** The child process that runs the dice game on Tickmesh. */
import { answerOrders } from '../../harness/measured-process.ts'
import { serveTickmesh } from '../../harness/serve-tickmesh.ts'
import type { ServerSetup } from '../../harness/server-setup.ts'
import { setupFromParent } from '../../parent.ts'
import { makeDiceGame } from './dice-game.ts'
import { makeDiceRules } from './dice-rules.ts'

const setup = setupFromParent<ServerSetup>()
answerOrders(await serveTickmesh(makeDiceGame(setup.hz), makeDiceRules(setup.hz), setup))
