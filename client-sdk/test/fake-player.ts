/**
 * One player of the fake server: what the server received from this player, and switches with which tests make things
 * go wrong.
 */
import { CONTROL, type CompiledGame, encodeControl, InputRing, type Link } from '@tickmesh/shared/internal'

type Plain = Readonly<Record<string, unknown>>

export interface SeenInput {
  readonly tick: number
  readonly atMs: number
}

export class FakePlayer {
  readonly ring: InputRing
  link: Link
  readonly seat: number
  /** The player's current resume token, which changes at every resume. */
  secret = ''
  /** The token before that. It stays valid, because the client may not have got the newest one. */
  former = ''
  /** True while the client is disconnected. */
  away = false
  resumes = 0
  /** How many game messages the server has received from this player. */
  heard = 0
  readonly applied: Int32Array
  readonly plainTypes: Uint8Array
  /** New inputs, in the order of arrival. */
  readonly inputs: SeenInput[] = []
  readonly messages: Plain[] = []
  readonly pressStamps: (readonly [tick: number, older: number, newer: number, fraction: number])[] = []
  ackTick = -1
  lastFrameTick = -1
  newest = -1
  minMarginMs = Number.NaN
  late = 0
  allLate = 0
  far = 0
  echo = -1
  echoAtMs = 0
  wantsFull = true
  fullRequests = 0
  /** If true, the server sends this player no frames. */
  muted = false
  /** If true, the server drops the player's inputs. */
  deaf = false
  /** If true, the server holds the player's inputs back until `release` is called. */
  slow = false
  readonly held: Uint8Array[] = []
  /** If true, the server drops the player's presses, but counts them as applied. */
  refusing = false
  /** Changes a frame before it is sent. */
  mangle: ((frame: Uint8Array) => Uint8Array) | undefined
  baseline: ((chosen: number) => number) | undefined

  constructor(game: CompiledGame, link: Link, seat: number) {
    this.ring = new InputRing(game, 256)
    this.link = link
    this.seat = seat
    this.applied = new Int32Array(game.presses.length)
    this.plainTypes = new Uint8Array(game.entities.length)
  }

  tell(message: object): void {
    this.link.send('reliable', pack(message))
  }
}

export function pack(message: object): Uint8Array {
  const body = encodeControl(message)
  return Uint8Array.from([CONTROL, ...body])
}
