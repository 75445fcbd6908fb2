/**
 * Sends a client the public inputs of other players that it has asked for, because the steps that it predicts read them.
 * They travel beside the snapshots, whose layout is part of a game's version.
 */
import {
  ByteWriter,
  type CompiledGame,
  type CompiledLevel,
  HELD_INPUTS,
  heldInputOffset,
  isRequestable,
  type Link,
} from '@tickmesh/shared/internal'

/** More changes than fit into this go into further messages. */
const bytes = new Uint8Array(1024)
const HEAD_BYTES = 2
const MAX_CHANGE_BYTES = 8
/** Links read the bytes only during `send`, so all clients share the buffer, and one view for each length. */
const views: Uint8Array[] = []
const writer = new ByteWriter()

/** With `predict: 'own'`, a client runs no step for another player, so it may not ask. */
export function offersInputs({ predict, levels }: CompiledGame): boolean {
  return predict !== 'own' && levels.some(isRequestable)
}

export class RemoteInputSender {
  private readonly game: CompiledGame
  private readonly seat: number
  private readonly levels: readonly CompiledLevel[]
  /** For each of `levels` and each seat, the value that the client has. */
  private readonly known: Int32Array
  private isFirst = true

  /** `inputs` has one bit for each input of the game. A request can only choose among the public ones. */
  constructor(game: CompiledGame, seat: number, inputs: number) {
    this.game = game
    this.seat = seat
    this.levels = game.levels.filter((level) => isRequestable(level) && ((inputs >>> level.index) & 1) === 1)
    this.known = new Int32Array(this.levels.length * game.seatRows)
    for (const [n, { field }] of this.levels.entries()) this.known.fill(field.initial, n * game.seatRows)
  }

  /**
   * Sends what has changed, and returns the number of bytes. Call this before the packet of `snapshot`. With interest
   * management, `seenSince` is negative for the players that the client does not see. Their inputs count as neutral.
   */
  send(link: Pick<Link, 'send'>, snapshot: Int32Array, seenSince: Int32Array | undefined): number {
    const { game, known } = this
    let sent = 0
    this.begin()
    for (let n = 0; n < this.levels.length; n++) {
      const { index, field } = this.levels[n] as CompiledLevel
      const offset = heldInputOffset(game, index)
      for (let seat = 1; seat < game.seatRows; seat++) {
        const isShown = seat !== this.seat && (seenSince === undefined || (seenSince[seat] ?? -1) >= 0)
        const value = isShown ? (snapshot[offset + seat] ?? 0) : field.initial
        if (value === known[n * game.seatRows + seat]) continue
        known[n * game.seatRows + seat] = value
        if (writer.position + MAX_CHANGE_BYTES > bytes.length) sent += this.flush(link)
        writer.varint(seat)
        writer.u8(index)
        writer.signedVarint(value)
      }
    }
    return this.isFirst || writer.position > HEAD_BYTES ? sent + this.flush(link) : sent
  }

  private begin(): void {
    writer.start(bytes)
    writer.u8(HELD_INPUTS)
    writer.u8(this.isFirst ? 1 : 0)
  }

  private flush(link: Pick<Link, 'send'>): number {
    const length = writer.position
    const message = views[length] ?? bytes.subarray(0, length)
    views[length] = message
    link.send('reliable', message)
    this.isFirst = false
    this.begin()
    return length
  }
}
