/**
 * Remembers the versions of the game that edits have replaced. A client of such a version often reconnects just before
 * its page reloads. The server refuses it, which is no problem of the game.
 */
import type { LogLine } from '@tickmesh/server'
import { mismatchOf } from '@tickmesh/server/internal'
import { NEW_LEVEL, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { type GameModule, gamesOf } from '../project/game-module.ts'

/** Beyond this, the oldest is forgotten, and the terminal shows the refusals of its clients again. */
const MAX_VERSIONS = 50

export class ReplacedVersions {
  #hellos: Parameters<typeof mismatchOf>[0][] = []

  add(module: GameModule): void {
    const hellos = gamesOf(module).map(({ game: { id, schemaHash, build } }) => ({
      protocol: PROTOCOL_VERSION,
      game: id,
      schema: schemaHash,
      build: build ?? '',
    }))
    this.#hellos = [...this.#hellos, ...hellos].slice(-MAX_VERSIONS)
  }

  /** True if the line says that the server of `running` has refused a client of a replaced version or level. */
  explains({ event, message }: LogLine, running: GameModule): boolean {
    if (event !== 'peer-dropped') return false
    if (message.endsWith(NEW_LEVEL)) return true
    const refusals = gamesOf(running).flatMap(({ game }) =>
      this.#hellos.flatMap((hello) => mismatchOf(hello, game) ?? []),
    )
    return refusals.some((refusal) => message.endsWith(refusal.message))
  }
}
