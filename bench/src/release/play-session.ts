/** One player's turn in one match: from asking for it, through all reloads, to its end. Records what the player noticed. */

import { placeBeforeReload, type Room } from '@tickmesh/client'
import { type CloseReason, type LobbyPlace, NetError, type SeededRandom } from '@tickmesh/shared'
import { Player } from '../players/player.ts'
import type { OpenPage, Tab } from './tab.ts'
import { MATCH_OVER, type ReleaseShape } from './versions.ts'

/** Even without a release, a join takes some 200 ms. A longer one than this is a wait. */
const SLOW_JOIN_MS = 500
/** Snapshots come every 100 ms. A longer time than this without a new tick is a wait. */
const STANDSTILL_MS = 300
const LOOK_MS = 50
const TAP_EVERY_MS = 500
/** A player who leaves early has pressed nothing for this long, so that all presses can be counted. */
const LAST_TAP_MS = 1_000

export type TurnRecord = Awaited<ReturnType<typeof playTurn>>

interface TurnPlan {
  readonly random: SeededRandom
  /** The player leaves after this time, if the match still runs then. */
  readonly stayMs: number
  /** Resolves when the player's party, if any, is complete. */
  readonly formed: Promise<void>
  findPlace(open: OpenPage): Promise<LobbyPlace>
}

export async function playTurn(tab: Tab, { random, stayMs, formed, findPlace }: TurnPlan) {
  const player = new Player<ReleaseShape>()
  const stallTimes = new StallTimes()
  const leaveMs = performance.now() + stayMs
  const reloadsBefore = tab.reloads
  let seatings = 0

  /** Plays until the match ends or the player leaves. Rejects if the match continues in another version. */
  async function playOn(open: OpenPage): Promise<void> {
    const { page } = open
    const kept = placeBeforeReload(page.host)
    if (kept === undefined && player.room !== undefined) throw new Error('the reloaded page does not know its room.')
    let joined: Room<ReleaseShape> | undefined
    const room = await page.join(kept ?? (await findPlace(open)), { sample: () => sample(joined) })
    joined = room
    const isReload = ({ code }: CloseReason) => code === 'SCHEMA_MISMATCH' || page.isGone
    player.takeSeat(room, (end) => isReload(end) || end.code === 'LEFT' || end.message.includes(MATCH_OVER))
    if (player.failure !== undefined) return room.leave()
    seatings++
    const looking = setInterval(() => {
      if (page.isGone || !room.open) return clearInterval(looking)
      stallTimes.look(room)
      if (performance.now() > leaveMs + LAST_TAP_MS) void room.leave()
    }, LOOK_MS)
    stallTimes.look(room)
    const end = await new Promise<CloseReason>((resolve) => room.onClose(resolve))
    if (isReload(end)) throw new NetError(end.code, end.message, '')
  }

  function sample(room: Room<ReleaseShape> | undefined) {
    const move = { x: Math.sign(Math.sin(performance.now() / 700 + (room?.seat ?? 0))), y: 0 }
    if (room === undefined || room.attributes.isOver || performance.now() > leaveMs) return { move }
    return { move, tap: player.isDue(TAP_EVERY_MS, () => random.next()) ? player.pressUnlessPaused() : 0 }
  }

  try {
    await formed
    await tab.use(playOn)
  } catch (error) {
    const why = error instanceof NetError ? `${error.code}: ${error.message}` : String(error)
    player.failure = { kind: player.room === undefined ? 'refused' : 'seat-lost', why }
    stallTimes.totalMs += performance.now() - stallTimes.tickSeenMs
  }
  return {
    endedMs: performance.now(),
    /** Empty if the player never got in. */
    room: player.rooms[0]?.id ?? '',
    player: player.id,
    presses: player.presses,
    withheld: player.withheld,
    failure: player.failure,
    joinMs: stallTimes.joinMs,
    waitedMs: stallTimes.totalMs,
    reloads: tab.reloads - reloadsBefore,
    /** How often the player was back in its seat after a reload. */
    returns: Math.max(0, seatings - 1),
  }
}

/** Adds up the times without a new tick. The age of the player's runner grows with each tick of the server. */
class StallTimes {
  /** From asking for the match to its first snapshot. */
  joinMs = 0
  totalMs = 0
  tickSeenMs = performance.now()
  #age: number | undefined

  look(room: Room<ReleaseShape>): void {
    const age = room.debug.server.runner.ownedBy(room.seat)?.age
    if (age === undefined || age === this.#age) return
    const stillMs = performance.now() - this.tickSeenMs
    const isJoin = this.#age === undefined
    if (isJoin) this.joinMs = stillMs
    if (stillMs > (isJoin ? SLOW_JOIN_MS : STANDSTILL_MS)) this.totalMs += stillMs
    this.#age = age
    this.tickSeenMs += stillMs
  }
}
