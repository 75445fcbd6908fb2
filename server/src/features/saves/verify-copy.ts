/** Asks whether the database would accept a stored copy of a room, without changing anything. */
import type { Store } from '../../store/store-api.ts'

/**
 * `known` are the saves that the copy knows. A save of the last owner may arrive meanwhile, so after the likeliest, all
 * are tried in their order. A database that is away refuses nothing: the room's first save decides then.
 */
export function verifyCopy(
  database: Store,
  run: string,
  known: readonly string[],
  done: (isRefused: boolean) => void,
): void {
  const ask = ([id, ...others]: readonly string[]): void => {
    if (id === undefined) return done(true)
    // The fence answers `saved` to a repeat of the last save, and `lost` to any other that knows none.
    database.ask('save', { run, id, known: [], rows: [], reclaims: [] }, (answer) =>
      answer.ok && answer.result === 'lost' ? ask(others) : done(false),
    )
  }
  ask([...known.slice(-1), ...known])
}
