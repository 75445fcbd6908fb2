/** What a release has read from a match in its folder `matches`. The recorders run this code on old releases, too. */
import { type Game, openJournal, Replay, type Rules } from 'tickmesh'

/** The build name with which the matches were recorded. */
export const BUILD = 'stored'
export const ROOM = 'main'

export interface Program {
  readonly game: Game
  readonly rules: Rules
}

/**
 * `options` go into `defineGame`. With `hasBug`, a press of `fail` makes a step throw. The import is dynamic, because an old
 * release lacks the features of some games.
 */
export async function loadProgram(name: string, options: object, hasBug = true): Promise<Program> {
  const { programWith } = await import(`./games/${name}.ts`)
  const program: Program = programWith(options, hasBug)
  await program.game.physics?.loading?.()
  return program
}

export interface Moment {
  readonly tick: number
  readonly attributes: object
  readonly players: readonly { readonly seat: number; readonly attributes: object }[]
  readonly world: Readonly<Record<string, readonly object[]>>
}

export interface RecordingFacts {
  readonly events: readonly object[]
  readonly last: Moment
}

export interface MatchFacts {
  readonly recording: RecordingFacts
  /** The last tick of the killed server's journal. */
  readonly killed?: Moment
  /** The last good tick before the crash, and the first line of the error. */
  readonly crashed?: Moment
  readonly cause?: string
}

interface RoomOrReplay {
  readonly tick: number
  readonly attributes: object
  readonly players: ReadonlyMap<number, { readonly seat: number; readonly attributes: object }>
}

export function momentOf(game: Game, { tick, attributes, players }: RoomOrReplay, tables: object): Moment {
  const types = game.entities.map(({ name, fields }) => {
    const names = ['id', 'owner', ...fields.map((field) => field.name)]
    const entities: object[] = [...Reflect.get(tables, name)]
    return [name, entities.map((entity) => Object.fromEntries(names.map((key) => [key, Reflect.get(entity, key)])))]
  })
  const seats = [...players.values()].map(({ seat, attributes }) => ({ seat, attributes }))
  return JSON.parse(JSON.stringify({ tick, attributes, players: seats, world: Object.fromEntries(types) }))
}

/** Computes every tick of a recording, or those up to `lastTick`. */
export function replayRecording(game: Game, bytes: Uint8Array, lastTick = Number.POSITIVE_INFINITY): RecordingFacts {
  const replay = new Replay(openJournal(bytes, game))
  const events: object[] = []
  while (replay.tick < lastTick && replay.step())
    for (const event of replay.events(replay.tick)) events.push({ tick: replay.tick, ...event })
  return { events: JSON.parse(JSON.stringify(events)), last: momentOf(game, replay, replay.world.byName) }
}
