/**
 * Gives both sides the same secret random numbers, although the last release has another generator. Each side still runs
 * its own function, so the comparison covers what a draw does to a tick, and which draws are made. It does not cover
 * the numbers: test/random does.
 */
import { hashRandom } from '@tickmesh/shared/internal'
import { SeededRandom } from 'tickmesh'
import { RoomFacade } from '../../../server/src/room/room-facade.ts'
import { SimulationContext } from '../../../shared/src/sim/step-context.ts'

const { random } = RoomFacade.prototype
const { secretRandom } = SimulationContext.prototype

/** Call this before each match. */
export function useSameSecrets(seed: number): void {
  const ofRules = new SeededRandom(seed)
  RoomFacade.prototype.random = function () {
    random.call(this)
    return ofRules.next()
  }
  SimulationContext.prototype.secretRandom = function () {
    secretRandom.call(this)
    return hashRandom(seed, this.tick, this.entityId, this.secretDraws)
  }
}
