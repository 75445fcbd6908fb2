/**
 * Loads the characters of a world's saved seats before it wakes. A game that has gained characters keeps no seats, so they
 * leave in the first tick. What their `onLeave` gives to a character is then saved together with the world.
 */
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { SavedSeat } from '../../room/seats/saved-seats-state.ts'
import { accountOf } from '../../store/account.ts'
import type { Hold } from '../../store/store-api.ts'
import type { SaveRowLoader } from '../saves/save-row-loader.ts'
import type { SaveSession } from '../saves/save-session.ts'
import { type CharacterData, CharacterRefusal, type Definition, unpackCharacter } from './character-data.ts'
import type { SavedField } from './saved-fields.ts'

interface SeatCharactersParts {
  readonly characters: {
    readonly definition: Definition
    keyOf(identity: unknown): string | undefined
    holderOf(key: string): { readonly data: CharacterData } | undefined
    give(player: ServerPlayer, key?: string, saved?: CharacterData): unknown
    beforeJoin(player: ServerPlayer): void
  }
  readonly fields: readonly SavedField[]
  readonly run: SaveSession
  readonly loads: SaveRowLoader
}

export class SeatCharacters {
  readonly #parts: SeatCharactersParts
  /** Maps each row key to a loaded character, until `give` hands it to its player. */
  readonly #loaded = new Map<string, { readonly hold: Hold; readonly data: CharacterData }>()
  #failure: NetError | undefined

  constructor(parts: SeatCharactersParts) {
    this.#parts = parts
  }

  /** Call this until it returns true. Throws NOT_READY, or JOIN_REFUSED if a character cannot be read. */
  load(seats: readonly SavedSeat[]): boolean {
    const { characters, run, loads } = this.#parts
    if (this.#failure !== undefined) throw this.#failure
    let isComplete = true
    for (const seat of seats) {
      const key = this.#keyOf(seat)
      if (key === undefined || this.#loaded.has(key)) continue
      // A client that waits for the world may have loaded the character, or be loading it.
      const [hold, data] = [run.rows.get(key), characters.holderOf(key)?.data]
      if (hold !== undefined && data !== undefined) this.#loaded.set(key, { hold, data })
      else if (!loads.has(key)) this.#start(key, accountOf(seat.who.identity))
      isComplete &&= this.#loaded.has(key)
    }
    return isComplete
  }

  #start(key: string, account: string | undefined): void {
    const { characters, fields, run, loads } = this.#parts
    const failed = (error: unknown): void => {
      if (error instanceof NetError && error.code === 'NOT_READY') this.#failure = error
      else this.#failure = unreadable(key, error instanceof CharacterRefusal ? error.why : messageOf(error))
    }
    loads.start({
      key,
      account,
      failed,
      taken: ({ hold, version, data: text }) => {
        try {
          const data = unpackCharacter(characters.definition, version, text, fields)
          run.add({ key, hold }, data.content)
          this.#loaded.set(key, { hold: { key, hold }, data })
        } catch (error) {
          run.add({ key, hold })
          failed(error)
        }
      },
    })
  }

  /** Undefined if the seat has no account, or no longer has one. */
  #keyOf({ who, isErased }: SavedSeat): string | undefined {
    return isErased === true ? undefined : this.#parts.characters.keyOf(who.identity)
  }

  /** Whether the seat's character is not here, because another shard has woken the world. */
  lacks(seat: SavedSeat): boolean {
    const key = this.#keyOf(seat)
    return key !== undefined && !this.#loaded.has(key)
  }

  /** Call this after the waiting clients have left. The player frees the character when it leaves. */
  give(player: ServerPlayer, seat: SavedSeat): void {
    const { characters, run } = this.#parts
    const loaded = this.#loaded.get(this.#keyOf(seat) ?? '')
    if (loaded !== undefined) {
      this.#loaded.delete(loaded.hold.key)
      // A waiting client may have released the row. No save has begun since, because that needs a tick.
      run.add(loaded.hold, loaded.data.content)
    }
    characters.give(player, loaded?.hold.key, loaded?.data)
    characters.beforeJoin(player)
  }
}

function unreadable(key: string, why: string): NetError {
  return new NetError(
    'JOIN_REFUSED',
    `the room's saved world cannot be loaded: the \`onLeave\` of a saved seat needs the character "${key}", but ${why}.`,
    'Both stay as they are. Run a version that reads the character, restore an earlier save of it, or delete its account.',
  )
}
