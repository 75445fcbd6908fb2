/** One player's turn in one match: from asking for it, through all reloads, to its end. Records what the player noticed. */
import { placeBeforeReload, type Room } from '@tickmesh/client'
import { type LobbyPlace, NetError, type SeededRandom } from '@tickmesh/shared'
import type { OpenPage, Tab } from './tab.ts'
import { MATCH_OVER, type ReleaseShape } from './versions.ts'

/** Even without a release, a join takes some 200 ms. A longer one than this is a wait. */
const SLOW_JOIN_MS = 500
/** Snapshots come every 100 ms. A longer time than this without a new tick is a wait. */
const STANDSTILL_MS = 300
const LOOK_MS = 50
const TAPS_PER_SECOND = 2
/** A player who leaves early has pressed nothing for this long, so that all presses can be counted. */
const LAST_TAP_MS = 1_000

export interface TurnRecord {
  endedMs: number
  /** Empty if the player never got in. */
  room: string
  player: string
  taps: number
  /** Presses that fell into a pause before the reload. They are not made, because the page would drop them. */
  pausedTaps: number
  /** From asking for the match to its first snapshot. */
  joinMs: number
  waitedMs: number
  reloads: number
  /** How often the player was back in its seat after a reload. */
  returns: number
  failure?: { readonly kind: 'refused' | 'match-lost' | 'seat-lost'; readonly why: string }
}

export class Turn {
  readonly record: TurnRecord
  readonly #tab: Tab
  readonly #random: SeededRandom
  /** When the player leaves, if the match still runs then. */
  readonly #leaveMs: number
  readonly #reloadsBefore: number
  #seat = 0
  #age: number | undefined
  #tickSeenMs: number
  #tapMs = 0
  /** The server has said that the match stands still. The page then shows no effect of a press, and drops it. */
  #isPaused = false

  constructor(tab: Tab, random: SeededRandom, askedMs: number, stayMs: number) {
    this.record = {
      endedMs: 0,
      room: '',
      player: '',
      taps: 0,
      pausedTaps: 0,
      joinMs: 0,
      waitedMs: 0,
      reloads: 0,
      returns: 0,
    }
    this.#tab = tab
    this.#random = random
    this.#leaveMs = performance.now() + stayMs
    this.#tickSeenMs = askedMs
    this.#reloadsBefore = tab.reloads
  }

  /** `formed` resolves when the player's party, if any, is complete. */
  async play(formed: Promise<void>, findPlace: (open: OpenPage) => Promise<LobbyPlace>): Promise<TurnRecord> {
    const { record } = this
    try {
      await formed
      await this.#tab.use(async (open) => {
        const kept = placeBeforeReload(open.page.host)
        if (kept === undefined && record.room !== '') throw new Error('the reloaded page does not know its room.')
        const place = kept ?? (await findPlace(open))
        this.#isPaused = false
        let room: Room<ReleaseShape> | undefined
        room = await open.page.join(place, { sample: () => this.#sample(room) })
        if (this.#takeSeat(room)) await this.#stay(room, open)
        else await room.leave()
      })
    } catch (error) {
      const why = error instanceof NetError ? `${error.code}: ${error.message}` : String(error)
      record.failure = { kind: record.room === '' ? 'refused' : 'seat-lost', why }
      record.waitedMs += performance.now() - this.#tickSeenMs
    }
    record.reloads = this.#tab.reloads - this.#reloadsBefore
    record.endedMs = performance.now()
    return record
  }

  /** Returns false if the player has come back as someone else. */
  #takeSeat({ id, seat, players, resumed }: Room<ReleaseShape>): boolean {
    const { record } = this
    const player = players.get(seat)?.id ?? ''
    if (record.room === '') {
      Object.assign(record, { room: id, player })
      this.#seat = seat
    } else if (resumed && id === record.room && seat === this.#seat && player === record.player) record.returns++
    else record.failure = { kind: 'seat-lost', why: 'the player came back as a new one.' }
    return record.failure === undefined
  }

  /** Plays until the match ends or the player leaves. Rejects if the match goes on in another version. */
  async #stay(room: Room<ReleaseShape>, { page }: OpenPage): Promise<void> {
    const looking = setInterval(() => {
      if (page.isGone) return clearInterval(looking)
      this.#look(room)
      if (performance.now() > this.#leaveMs + LAST_TAP_MS && room.open) void room.leave()
    }, LOOK_MS)
    room.onNotice(({ kind }) => {
      if (kind === 'paused' || kind === 'resumed') this.#isPaused = kind === 'paused'
    })
    this.#look(room)
    const { code, message } = await new Promise<Pick<NetError, 'code' | 'message'>>((resolve) => room.onClose(resolve))
    clearInterval(looking)
    if (code === 'SCHEMA_MISMATCH' || page.isGone) throw new NetError(code, message, '')
    if (code !== 'LEFT' && !message.includes(MATCH_OVER))
      this.record.failure = { kind: 'match-lost', why: `${code}: ${message}` }
  }

  /** The age of the player's runner grows with each tick of the server. */
  #look(room: Room<ReleaseShape>): void {
    const age = room.debug.server.runner.ownedBy(room.seat)?.age
    if (age === undefined || age === this.#age) return
    const nowMs = performance.now()
    const stillMs = nowMs - this.#tickSeenMs
    const isJoin = this.#age === undefined
    if (isJoin) this.record.joinMs = stillMs
    if (stillMs > (isJoin ? SLOW_JOIN_MS : STANDSTILL_MS)) this.record.waitedMs += stillMs
    this.#age = age
    this.#tickSeenMs = nowMs
  }

  #sample(room: Room<ReleaseShape> | undefined) {
    const nowMs = performance.now()
    const move = { x: Math.sign(Math.sin(nowMs / 700 + this.#seat)), y: 0 }
    if (room === undefined || room.attributes.isOver || nowMs > this.#leaveMs || nowMs < this.#tapMs) return { move }
    this.#tapMs = nowMs + (this.#random.next() * 2_000) / TAPS_PER_SECOND
    if (this.#isPaused) this.record.pausedTaps++
    else this.record.taps++
    return { move, tap: this.#isPaused ? 0 : 1 }
  }
}
