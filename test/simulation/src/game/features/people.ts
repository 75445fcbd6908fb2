/**
 * Seats belong to people. Players return from new tabs, with or without a database, and no one ever has two seats. Each
 * player keeps the grace period that the rules have set. A kicked player stays out until its pardon, and then gets in.
 */
import type { Player, Room } from '@tickmesh/server'
import { accountOf } from '../../../../../server/src/store/account.ts'
import { GRACE_MS } from '../../play/played-rooms.ts'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { indexOf } from './core.ts'
import { isRanked } from './ranked.ts'
import { SAVED_GRACE_MS, savesSeats } from './saved-seats.ts'

const NEW_TAB_MS = 12_000
const JUDGE_MS = 3_000
const KICK_SHARE = 0.4
const PARDON_MS = 2_000
/** Below the server's, for which the checks of a run wait. */
const ROOM_GRACE_MS = GRACE_MS - 1_000

export const people: MakeFeature = (stage) => {
  const counts = { newTabs: 0, kicks: 0, lifts: 0, refusals: 0 }
  const graceOf = (room: string) => (savesSeats(stage, room) ? SAVED_GRACE_MS : ROOM_GRACE_MS)
  const ownGraceOf = (room: string, player: Player<Sim>) =>
    indexOf(player) % 2 === 1 ? graceOf(room) - 1_000 : undefined

  function judge(room: Room<Sim>): void {
    const player = [...room.players.values()][Math.floor(room.random() * room.players.size)]
    if (player === undefined || stage.isResting || stage.isGentle || room.random() >= KICK_SHARE) return
    counts.kicks++
    stage.dismissed.add(player.id)
    room.kick(player, 'Think it over.')
    // The timer is undone and lost together with the kick, so it tells who is kicked.
    room.schedule('pardon', PARDON_MS, [player.id, accountOf(player.identity) ?? ''])
  }

  function pardon(room: Room<Sim>, data: unknown): void {
    const [id, account] = data as [string, string]
    for (const player of room.players.values())
      if (accountOf(player.identity) === account && player.id !== id)
        stage.accuse('kicked player is back', `${room.id} ${player.id}`)
    const kick = room.kicks.find((one) => one.id === id)
    if (kick?.account !== account) stage.accuse('kick is not listed', `${room.id} ${id}`)
    if (id.charCodeAt(0) % 2 === 0) room.allowReturn(account)
    else if (room.liftKick(id)) counts.lifts++
  }

  return {
    rules: () => ({
      onCreate(room) {
        room.setGrace(graceOf(room.id))
        if (!isRanked(room.id)) room.scheduleEvery('judge', JUDGE_MS)
      },
      onJoin: (room, player) => player.setGrace(ownGraceOf(room.id, player)),
      timers: { judge, pardon },
    }),
    ticked({ id, seats, graces }) {
      const seated = seats.players.filter(({ seated, hasSat }) => seated && hasSat)
      if (new Set(seated.map(({ who }) => accountOf(who.identity))).size < seated.length)
        stage.accuse('account has two seats', id)
      for (const player of seated) {
        const [ms, expected] = [graces.of(player.id), ownGraceOf(id, player.forRules as Player<Sim>) ?? graceOf(id)]
        if (ms !== expected) stage.accuse('grace period lost', `${id} ${player.id}: ${ms} ms, instead of ${expected}`)
      }
    },
    refused(_player, code) {
      if (code === 'KICKED') counts.refusals++
    },
    play(page) {
      const { player, room } = page
      if (page.isSpectator || stage.isGentle || isRanked(room.id)) return
      page.every(NEW_TAB_MS, () => {
        if (player.page !== page) return
        counts.newTabs++
        player.openTab(room.id)
      })
    },
    counts: () => counts,
  }
}
