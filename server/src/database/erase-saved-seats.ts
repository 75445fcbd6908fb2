/** Takes an erased account out of the seats and kicks that worlds have saved, also in their earlier states. It reads all worlds. */
import { runToCompletion } from '@tickmesh/shared/internal'
import { withErasedSeats } from '../features/worlds/erased-seats.ts'
import type { Requests } from '../store/database.ts'
import { WORLD_PREFIX } from '../store/row-key.ts'
import type { Given, Operation, Result, WorldState } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { withPieces } from './read-all-saves.ts'
import { runInSlices, textOf } from './read-stored-world.ts'
import type { SqliteStore } from './sqlite-store.ts'

/**
 * Call this after `deleteAccount`, from when on no save adds such a seat. It also rewrites the worlds of rooms that are
 * awake, in case those crash before their next save. Returns whether any world had a seat or a kick.
 */
export async function eraseSavedSeats(database: Requests, timer: TickTimer, account: string): Promise<boolean> {
  let hadSeat = false
  for (let after: string | undefined = WORLD_PREFIX; after !== undefined;) {
    const states: readonly WorldState[] = await database.request('worldStates', { after })
    let hasMoved = false
    for (const state of states) {
      const work = withErasedSeats(await textOf(database, state), (one) => one === account)
      const content = await runInSlices(timer, work)
      if (content === undefined) continue
      hadSeat = true
      if (!(await database.request('replaceWorld', { ...state, content }))) hasMoved = true
    }
    // A save may have moved a state with the seat into the world's history. That happens to each state only once.
    if (!hasMoved) after = states.at(-1)?.key
  }
  return hadSeat
}

/** The same in the copy of a backup, whose rooms do not run. */
export function eraseSavedSeatsInCopy(store: SqliteStore, isErased: (account: string) => boolean): void {
  for (let after: string | undefined = WORLD_PREFIX; after !== undefined;) {
    const states: readonly WorldState[] = askNow(store, 'worldStates', { after })
    for (const state of states) {
      const content = runToCompletion(withErasedSeats(withPieces(store, state).data, isErased))
      if (content !== undefined) askNow(store, 'replaceWorld', { ...state, content })
    }
    after = states.at(-1)?.key
  }
}

function askNow<Name extends Operation>(store: SqliteStore, name: Name, given: Given<Name>): Result<Name> {
  let result: Result<Name> | undefined
  store.ask(name, given, (answer) => {
    if (!answer.ok) throw new Error(answer.problem)
    result = answer.result
  })
  return result as Result<Name>
}
