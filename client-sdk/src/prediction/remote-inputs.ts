/**
 * The public inputs of other players that this client's steps read, but snapshots lack because no motion reads them. The
 * client notes which inputs its steps read, asks the server for them, and writes them into each snapshot.
 */
import {
  ByteReader,
  type CompiledGame,
  type CompiledLevel,
  heldInputOffset,
  isRequestable,
  type World,
} from '@tickmesh/shared/internal'

type InputView = ReturnType<World['inputView']>

export class RemoteInputs {
  readonly #game: CompiledGame
  readonly #heldInputs: readonly CompiledLevel[]
  /** For each input of the game, the value of each seat. */
  readonly #values: Int32Array[]
  readonly #reader = new ByteReader()
  /** One bit for each input: those that steps have read, and those that the server on this link was asked for. */
  #readMask = 0
  #requestedMask = 0
  readonly #worlds: readonly World[]
  /** The bits of all inputs that the server can be asked for. */
  readonly #requestableMask: number

  /** `worlds` are those in which the steps of the player in `seat` run. */
  constructor(game: CompiledGame, seat: number, worlds: readonly World[]) {
    this.#game = game
    this.#heldInputs = game.levels.filter(isRequestable)
    this.#values = game.levels.map(() => new Int32Array(game.seatRows))
    this.#reset()
    this.#worlds = worlds
    this.#requestableMask = this.#heldInputs.reduce((bits, { index }) => bits | (1 << index), 0)
    if (this.#requestableMask === 0) return
    const getters = this.#getters()
    for (const world of worlds) {
      world.observedInputs = Array.from({ length: game.seatRows }, (_, other) => {
        const view = world.inputView(other)
        if (other === 0 || other === seat) return view
        return Object.defineProperties(Object.defineProperty({}, '_view', { value: view }), getters) as InputView
      })
    }
  }

  /** Getters that read the inputs in `_view`, and note it. All seats share them, so that V8 sees one shape. */
  #getters(): PropertyDescriptorMap {
    const getters: PropertyDescriptorMap = {}
    const note = (bits: number) => {
      this.#readMask |= bits
      // Once all inputs have been read, steps get the plain views, which are faster.
      if (this.#readMask === this.#requestableMask) for (const world of this.#worlds) world.observedInputs = undefined
    }
    for (const { name } of [...this.#game.levels, ...this.#game.presses]) {
      let bits = 0
      for (const heldInput of this.#heldInputs) if (heldInput.name === name) bits |= 1 << heldInput.index
      getters[name] = {
        enumerable: true,
        get(this: { readonly _view: Readonly<Record<string, unknown>> }) {
          note(bits)
          return this._view[name]
        },
      }
    }
    return getters
  }

  /** Call this for each new link. The values stay until its server has answered, so that a held block does not flicker. */
  linkReplaced(): void {
    this.#requestedMask = 0
  }

  /** Returns the message to send, if steps have read an input that the server was not asked for. */
  request(): object | undefined {
    if (this.#requestedMask === this.#readMask) return undefined
    this.#requestedMask = this.#readMask
    return { t: 'held', inputs: this.#readMask >>> 0 }
  }

  /** Takes a message of the kind HELD_INPUTS. Returns false if it is malformed. */
  receive(bytes: Uint8Array): boolean {
    const reader = this.#reader.start(bytes, 1)
    if (reader.u8() === 1) this.#reset()
    while (reader.left > 0) {
      const seat = reader.varint()
      const index = reader.u8()
      const value = reader.signedVarint()
      const field = this.#game.levels[index]?.field
      const values = this.#values[index]
      if (!reader.ok || !field || !values || seat >= values.length || value < field.rawMin || value > field.rawMax)
        return false
      values[seat] = value
    }
    return reader.ok
  }

  writeTo(snapshot: Int32Array): void {
    for (let n = 0; n < this.#heldInputs.length; n++) {
      const { index } = this.#heldInputs[n] as CompiledLevel
      snapshot.set(this.#values[index] as Int32Array, heldInputOffset(this.#game, index))
    }
  }

  #reset(): void {
    for (const { index, field } of this.#heldInputs) this.#values[index]?.fill(field.initial)
  }
}
