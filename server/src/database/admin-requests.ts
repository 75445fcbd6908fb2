/** Asks a store for an operator. If such a request fails, the rooms must not take their database for away. */
import { NetError } from '@tickmesh/shared'
import { Database, type Requests } from '../store/database.ts'
import type { Store } from '../store/store-api.ts'
import { UNKNOWN_OPERATION } from '../store/unknown-operation.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

export function operatorRequests(store: Store, timer: TickTimer): Requests {
  return {
    request: (name, given) =>
      new Promise((resolve, reject) =>
        new Database(store, timer, () => {}).ask(name, given, (answer) =>
          answer.ok ? resolve(answer.result) : reject(explained(answer.problem)),
        ),
      ),
  }
}

function explained(problem: string): NetError {
  if (problem === UNKNOWN_OPERATION) return new NetError('BAD_STATE', `${problem}.`, 'Restart it.')
  return new NetError('NOT_READY', `the game's database does not answer: ${problem}.`, 'Try again in a moment.')
}
