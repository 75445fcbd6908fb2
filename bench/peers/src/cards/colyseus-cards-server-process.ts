/** The child process that runs Werewolf on Colyseus. */
import { answerOrders } from '../../../src/load/measured-process.ts'
import { TickMeter } from '../../../src/load/tick-meter.ts'
import { serveRoom } from '../colyseus-listen.ts'
import { WerewolfRoom } from './colyseus-cards-rules.ts'

answerOrders(await serveRoom(WerewolfRoom), new TickMeter(0))
