/**
 * Which held inputs of other players this client has. It notes when its steps read one that it lacks. If that one is
 * public, it asks the server for it, and writes the answers into each snapshot.
 */
import {
  ByteReader,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  type CompiledLevel,
  HEADER_COUNTS,
  heldInputOffset,
  isRequestable,
  SEAT_PRESENT,
  type Simulation,
  type World,
} from '@tickmesh/shared/internal'
import { InputTrials } from './input-trials.ts'

type InputView = ReturnType<World['inputView']>

/** One of a world's lists of input views, with both views of each seat. */
interface ViewList {
  readonly used: InputView[]
  readonly plain: readonly InputView[]
  readonly observed: readonly InputView[]
}

interface ObservedView {
  readonly _view: InputView
}

/** As in field-accessors.ts, a tiny getter and a bound `note` let V8 inline it. Only then does it allocate no fraction. */
function after(note: (observed: ObservedView) => InputView, get: () => unknown): () => unknown {
  return function (this: ObservedView) {
    return get.call(note(this))
  }
}

function bitsOf(levels: readonly CompiledLevel[]): number {
  return levels.reduce((bits, { index }) => bits | (1 << index), 0)
}

export class RemoteInputs {
  readonly trials: InputTrials
  readonly #game: CompiledGame
  readonly #seat: number
  readonly #heldInputs: readonly CompiledLevel[]
  /** For each input of the game, the value of each seat. */
  readonly #values: Int32Array[]
  readonly #reader = new ByteReader()
  // These have one bit for each input.
  readonly #allMask: number
  readonly #requestableMask: number
  /** The inputs that arrive, in snapshots or beside them. */
  #knownMask: number
  /** The requestable inputs that steps have read, and those that the server on this link was asked for. */
  #readMask = 0
  #requestedMask = 0
  /** For each seat, the inputs that this client lacks. */
  readonly #lacking: Int32Array
  readonly #ownsEntity: Uint8Array
  readonly #viewLists: ViewList[]
  #awaitsAnswer = false
  #hasInterest = false

  /** `sims` are those in which the steps of the player in `seat` run. */
  constructor(game: CompiledGame, seat: number, sims: readonly Simulation[]) {
    this.#game = game
    this.#seat = seat
    this.trials = new InputTrials(game, sims)
    this.#heldInputs = game.levels.filter(isRequestable)
    this.#values = game.levels.map(() => new Int32Array(game.seatRows))
    this.#reset()
    this.#allMask = bitsOf(game.levels)
    this.#requestableMask = bitsOf(this.#heldInputs)
    this.#knownMask = bitsOf(game.levels.filter(({ shared, isPublic }) => shared && isPublic))
    this.#lacking = new Int32Array(game.seatRows)
    this.#ownsEntity = new Uint8Array(game.seatRows)
    this.#viewLists = (['inputViews', 'heldViews'] as const).flatMap((list) => {
      const getters = this.#gettersLike(sims[0]?.world[list][0] as InputView)
      // With a common prototype, V8 would make dictionaries of objects that have the same names, but other getters.
      const prototype = {}
      const observe = (value: InputView) => Object.create(prototype, { _view: { value }, ...getters })
      return sims.map(({ world: { [list]: used } }) => ({ used, plain: [...used], observed: used.map(observe) }))
    })
  }

  /** Getters that read the inputs in `_view`, and note it. All seats share them, so that V8 sees one shape. */
  #gettersLike(view: InputView): PropertyDescriptorMap {
    const getters = Object.getOwnPropertyDescriptors<object>(Object.getPrototypeOf(view)) as PropertyDescriptorMap
    for (const [name, getter] of Object.entries(getters)) {
      const bits = bitsOf(this.#game.levels.filter((level) => level.name === name))
      if (getter.get) getter.get = after(this.#note.bind(this, bits), getter.get)
    }
    return getters
  }

  #note(bits: number, { _view }: ObservedView): InputView {
    const lacking = bits & (this.#lacking[_view.row] as number)
    this.#readMask |= lacking & this.#requestableMask
    if (lacking !== 0) this.trials.noteRead(_view.row, lacking)
    return _view
  }

  /** Call this for each new link. The values stay until its server has answered, so that a held block does not flicker. */
  linkReplaced(hasInterest: boolean): void {
    this.#requestedMask = 0
    this.#awaitsAnswer = false
    this.#hasInterest = hasInterest
  }

  /** Returns the message to send, if steps have read an input that the server was not asked for. */
  request(): object | undefined {
    // An answer does not name its request.
    if (this.#awaitsAnswer || this.#requestedMask === this.#readMask) return undefined
    this.#requestedMask = this.#readMask
    this.#awaitsAnswer = true
    return { t: 'held', inputs: this.#readMask >>> 0 }
  }

  /** Takes a message of the kind HELD_INPUTS. Returns false if it is malformed. */
  receive(bytes: Uint8Array): boolean {
    const reader = this.#reader.start(bytes, 1)
    if (reader.u8() === 1) {
      this.#reset()
      this.#knownMask |= this.#requestedMask
      this.#awaitsAnswer = false
    }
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
    this.#findLacking(snapshot)
  }

  #findLacking(snapshot: Int32Array): void {
    const { seatBase, seatRows } = this.#game
    if (this.#hasInterest) this.#findOwners(snapshot)
    for (let seat = 1; seat < seatRows; seat++) {
      // An empty seat holds nothing.
      const isRival = seat !== this.#seat && snapshot[seatBase + SEAT_PRESENT * seatRows + seat] === 1
      const isHidden = this.#hasInterest && this.#ownsEntity[seat] === 0
      const lacking = isRival ? this.#allMask & ~(isHidden ? 0 : this.#knownMask) : 0
      if (lacking === this.#lacking[seat]) continue
      this.#lacking[seat] = lacking
      this.trials.invalidate()
      for (const { used, plain, observed } of this.#viewLists)
        used[seat] = (lacking ? observed : plain)[seat] as InputView
    }
  }

  /** With interest management, a client gets only the inputs of players who own an entity that it sees. */
  #findOwners(snapshot: Int32Array): void {
    const { entities } = this.#game
    this.#ownsEntity.fill(0)
    for (let index = 0; index < entities.length; index++) {
      const { base, rows } = entities[index] as CompiledEntity
      for (let row = 0; row < (snapshot[HEADER_COUNTS + index] as number); row++)
        this.#ownsEntity[snapshot[base + COLUMN_OWNER * rows + row] as number] = 1
    }
  }

  #reset(): void {
    for (const { index, field } of this.#heldInputs) this.#values[index]?.fill(field.initial)
  }
}
