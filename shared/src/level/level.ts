/**
 * A room's level: constant data that the rules set in `onCreate`. `level()` brings all code that only games with a level
 * need, so other pages do not load it.
 */
import { NetError } from '../errors/error.ts'
import { type PackedLevel, packLevel, unpackLevel } from './level-codec.ts'
import { LevelDownload, type LevelListener } from './level-download.ts'

/** What `level<Data>()` returns. */
export interface LevelDeclaration<Data = unknown> {
  /** @internal Never set at run time. TypeScript reads the level's type from it. */
  readonly dataType?: Data
  /** @internal Freezes `data`. Costs nothing for data that it has seen before. Throws BAD_ARGUMENT or TOO_LARGE. */
  pack(data: unknown): PackedLevel
  /** @internal Returns undefined if the bytes are damaged. */
  unpack(bytes: Uint8Array): PackedLevel | undefined
  /** @internal */
  download(listener: LevelListener): LevelDownload
  /**
   * Calls `run` with a stand-in for a level, and stops it when it reads from that. Returns whether it did.
   * @internal
   */
  isReadBy(run: (level: object) => void): boolean
}

/**
 * Declares that each room has a level: a map, a track, a dungeon. `Data` is its type: an object of plain data, as JSON
 * can express it. The rules set it in `onCreate`, and it never changes.
 *
 *     interface Arena { readonly walls: readonly Wall[] }
 *     const game = defineGame({ level: level<Arena>(), … })       // steps read ctx.level
 *     const rules = defineRules(game, { onCreate: (room) => room.setLevel({ walls }) })
 *
 * Let a `motion` read its inputs before it reads the level, as `motion(hero, { move }, dt, level)` does. Other clients get
 * an input that it reads later only if that is a `publicInput`.
 */
export function level<Data extends object>(): LevelDeclaration<Data> {
  return { pack: packLevel, unpack: unpackLevel, download: (listener) => new LevelDownload(listener), isReadBy }
}

function isReadBy(run: (level: object) => void): boolean {
  let isRead = false
  const stop = (): never => {
    isRead = true
    throw new Error('there is no level yet')
  }
  try {
    run(new Proxy({}, { get: stop, has: stop, ownKeys: stop, getOwnPropertyDescriptor: stop }))
  } catch (error) {
    if (!isRead) throw error
  }
  return isRead
}

/**
 * Makes a function that computes something from a level once, and then caches it for as long as the level is in use: an
 * index of walls, a pathfinding graph. It works on the server and on clients. `derive` may depend only on the level,
 * and nothing may change its result, because rooms with the same level share it.
 *
 *     const doorsOf = perLevel((arena: Arena) => new Map(arena.doors.map((door) => [door.name, door])))
 *     const exit = doorsOf(ctx.level).get('exit')
 *
 * @__NO_SIDE_EFFECTS__
 */
export function perLevel<Data extends object, Derived>(derive: (level: Data) => Derived): (level: Data) => Derived {
  const known = new WeakMap<Data, { readonly derived: Derived }>()
  return (data) => {
    let found = known.get(data)
    if (found === undefined) {
      if (typeof data !== 'object' || data === null)
        throw new NetError(
          'BAD_ARGUMENT',
          `a function of perLevel got ${String(data)} instead of a level.`,
          'Declare `level` in defineGame, and pass ctx.level or room.level.',
        )
      found = { derived: derive(data) }
      known.set(data, found)
    }
    return found.derived
  }
}
