/** Stands for an error in Tickmesh's own code, which a room cannot undo in place. */
import { Match } from '../../src/room/match/match.ts'

const { store } = Match.prototype

/** Makes the running tick fail after its steps and commands. Call it from a hook, a timer or a step on the server. */
export function failTick(message = 'a mistake'): void {
  const error = new Error(message)
  Match.prototype.store = () => {
    Match.prototype.store = store
    throw error
  }
}
