/**
 * Follows the presses of two players through clients and server. It observes the messages at both ends of each link,
 * the server's ticks, and the display frames. All times must come from one clock.
 */
import type { Room } from '@tickmesh/client'
import { ByteReader, createFrameHead, decodeFrameHead, SNAPSHOT } from '@tickmesh/shared/internal'
import type { Tap } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { InputProbe } from './input-probe.ts'
import { type LatencyGame, type LatencyShape, makeLatencyGame } from './latency-game.ts'
import { PressLog } from './press-log.ts'

export const PLAYERS = 2
/** A client drops presses if too many wait to be sent. While this many wait, the bench makes no new ones. */
const MAX_WAITING = 8

interface Followed {
  readonly log: PressLog
  readonly atClient: InputProbe
  readonly atServer: InputProbe
  room: Room<LatencyShape> | undefined
  newestTick: number
}

export class PressTracer {
  readonly game: LatencyGame
  private readonly now: () => number
  private readonly players: readonly [Followed, Followed]
  private readonly reader = new ByteReader()
  private readonly head = createFrameHead()
  /** The tick of the newest snapshot that the server has sent. */
  private serverTick = 0

  /** `now` returns the time on a clock that clients and server share. */
  constructor(now: () => number) {
    this.now = now
    // Seats are numbered from 1 in the order of joining.
    this.game = makeLatencyGame((seat, newest, count, tick) => {
      // A late press runs in a past tick, but only the snapshots that are still to be sent can show it.
      this.player(seat - 1).log.computed(newest, count, Math.max(tick, this.serverTick + 1), now())
    })
    const followed = (): Followed => ({
      log: new PressLog(),
      atClient: new InputProbe(this.game),
      atServer: new InputProbe(this.game),
      room: undefined,
      newestTick: -1,
    })
    this.players = [followed(), followed()]
  }

  get logs(): readonly PressLog[] {
    return this.players.map(({ log }) => log)
  }

  private player(index: number): Followed {
    return index === 0 ? this.players[0] : this.players[1]
  }

  tapClient(index: number): Tap {
    const { log, atClient } = this.player(index)
    return {
      onSend: (bytes) => log.left(atClient.countIn(bytes, this.tickNear(index)), this.now()),
      afterArrive: (bytes) => {
        if (bytes[0] === SNAPSHOT) this.frameTaken(index)
      },
    }
  }

  tapServer(index: number): Tap {
    const { log, atServer } = this.player(index)
    return {
      onArrive: (bytes) => log.arrived(atServer.countIn(bytes, this.tickNear(index)), this.now()),
      onSend: (bytes) => {
        if (bytes[0] === SNAPSHOT) this.player(1 - index).log.sent(this.tickOf(bytes), this.now())
      },
    }
  }

  /** No snapshots are sent while the players rest, so their newest one may be old. */
  private tickNear(index: number): number {
    return this.player(index).room?.tick ?? this.serverTick
  }

  private tickOf(bytes: Uint8Array): number {
    const { head, reader, serverTick } = this
    const { ticksPerSnapshot } = this.game
    if (!decodeFrameHead(reader.start(bytes, 1), head, ticksPerSnapshot, serverTick))
      throw new Error('an observed frame could not be decoded. Client and server must use the same game definition.')
    this.serverTick = head.tick
    return head.tick
  }

  private frameTaken(index: number): void {
    const player = this.player(index)
    const { room } = player
    const newest = room?.stats.serverTick ?? -1
    if (newest <= player.newestTick) return
    player.newestTick = newest
    this.player(1 - index).log.usable(newest, this.now())
  }

  /** Observes the player's screen from now on. The player who joined first has the index 0. */
  watch(index: number, room: Room<LatencyShape>): void {
    const own = this.player(index)
    const other = this.player(1 - index)
    own.room = room
    room.onFrame((view, frame) => {
      const nowMs = this.now()
      for (const { owner, shots } of view.player) {
        if (owner === room.seat) own.log.ownFrame(shots, nowMs)
        else other.log.otherFrame(shots, frame.viewTick, nowMs)
      }
    })
  }

  press(index: number): void {
    const { room, log } = this.player(index)
    if (room === undefined) throw new Error('press() was called before the player had joined. Call watch() first.')
    if (log.waiting >= MAX_WAITING) return
    log.pressed(this.now())
    room.press('fire')
  }
}
