/** Leads a reloaded page back to the room of its last quick match, if `resumeAfterReload` has kept its seat there. */
import type { Game, LobbyPlace } from '@tickmesh/shared'
import { serverUrl } from '../connection/server-url.ts'
import type { ClientPage } from '../platform/client-host.ts'
import { isSeatKept } from '../session/saved-session.ts'

type Version = Pick<Game, 'id' | 'schemaHash' | 'build'>

export class QuickMatchResume {
  readonly #page: ClientPage
  readonly #game: Version
  readonly #key: string
  /**
   * Only the first quick match leads back. If the player cannot get into that room, the next quick match finds another
   * room.
   */
  #mayReturn: boolean

  constructor(page: ClientPage, game: Version, wasReloaded: boolean) {
    this.#page = page
    this.#game = game
    this.#key = `tickmesh match ${game.id}`
    this.#mayReturn = wasReloaded
  }

  /** Returns the place of the kept seat, if the page asks for the same `attributes` as before. Otherwise calls `search`. */
  async find(attributes: object | undefined, search: () => Promise<LobbyPlace>): Promise<LobbyPlace> {
    const { id, schemaHash, build } = this.#game
    // A page of another version could not join that room.
    const wish = JSON.stringify([schemaHash, build, attributes])
    const [lastWish, room = '', url = '', lobby] = this.#page.read(this.#key)?.split('\n') ?? []
    const returns = this.#mayReturn && wish === lastWish && isSeatKept(this.#page, serverUrl(url), id, room)
    this.#mayReturn = false
    if (returns) return { room, url, ...(lobby && { lobby }) }
    const place = await search()
    this.#page.write(this.#key, [wish, place.room, place.url, place.lobby].join('\n'))
    return place
  }
}
