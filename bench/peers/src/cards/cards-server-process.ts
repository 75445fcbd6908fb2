/** The child process that runs Werewolf on Colyseus. */
import { answerOrders } from '../../../src/harness/measured-process.ts'
import { serveRoom } from '../colyseus-listen.ts'
import { WerewolfRoom } from './colyseus-cards-rules.ts'

answerOrders(await serveRoom(WerewolfRoom))
