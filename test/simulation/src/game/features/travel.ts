/**
 * Players travel between the town and the caves, leave, and open second tabs. The last cave has one seat. When a player
 * sets out for it, another tries to get there first.
 */
import { ROOMS, TOWN } from '../../../../restart/coin-game.ts'
import type { ClientSession, Visitor } from '../../play/client-session.ts'
import type { MakeFeature } from '../feature.ts'
import { isRanked } from './ranked.ts'

const ROAM_MS = 4_000
const SHARES = { travel: 0.65, secondTab: 0.25 } as const
const NARROW = 'cave-2'
/** Without faults, the cave's shard has heard of a travel by then. The traveller's page is slower. */
const HEARD_MS = 300
/** The check counts a travel only if no other player has used or wanted the seat this recently. */
const APART_MS = 2_000
const RESERVED_MS = 30_000

export const travel: MakeFeature = (stage) => {
  const { time } = stage
  const counts = { travels: 0, tabsReplaced: 0, seatsContested: 0 }
  let wantedMs = Number.NEGATIVE_INFINITY
  /** The cave must keep its seat for this traveller. If it answers ROOM_FULL, that is a violation. */
  let promised: Visitor | undefined
  const underWay = new Set<Visitor>()
  /** A shard that takes a departure over reserves the seat again, even if the full cave has refused that traveller. */
  let reservedUntilMs = 0

  function setsOut({ player }: ClientSession): void {
    const startMs = time.now()
    const wasFree = startMs - wantedMs > APART_MS
    wantedMs = startMs
    underWay.add(player)
    time.at(startMs + HEARD_MS, () => {
      const cave = stage.roomOf(NARROW)
      const rival = stage.pages().find(({ room }) => !isRanked(room.id))
      if (!wasFree || wantedMs !== startMs || (cave?.players.size ?? 0) > 0 || stage.isResting) return
      const isSure = stage.isGentle && !stage.has('versions') && startMs > reservedUntilMs
      if (isSure && player.page === undefined) promised = player
      counts.seatsContested++
      rival?.player.openTab(NARROW)
    })
  }

  return {
    rules: () => ({
      onCreate(room) {
        if (room.id === NARROW) room.setSeats(1)
      },
    }),
    ticked({ id, seats }) {
      // A player who waits for its character has the seat already, but the rules do not see it yet.
      if (id === NARROW && seats.players.length > 0) wantedMs = time.now()
    },
    refused(player, code) {
      if (player === promised && code === 'ROOM_FULL') stage.accuse('traveller lost its seat', player.account)
      if (underWay.delete(player) && code === 'ROOM_FULL') reservedUntilMs = time.now() + RESERVED_MS
    },
    play(page) {
      const { room, random, player } = page
      if (player === promised) promised = undefined
      underWay.delete(player)
      if (page.isSpectator || isRanked(room.id)) return
      room.onClose(({ code }) => {
        if (code === 'REPLACED') counts.tabsReplaced++
        if (code === 'TRAVEL') counts.travels++
        if (code === 'TRAVEL' && room.destination?.room === NARROW) setsOut(page)
      })
      page.every(ROAM_MS, () => {
        const [choice, to] = [random.next(), random.int(0, ROOMS.length - 1)]
        if (player.page !== page) return
        if (choice < SHARES.travel) room.send(stage.has('bank') ? 'ferry' : 'travel', { to })
        else if (choice < SHARES.travel + SHARES.secondTab) player.openTab(ROOMS[to] ?? TOWN)
        else player.goTo(ROOMS[to] ?? TOWN)
      })
    },
    counts: () => counts,
  }
}
