/**
 * `onLeave` and `onDispose` pay by effects, to a slow backend. Players leave, and the rules close matches. This must hold:
 *
 * - No leave or end is paid under two ids, and no two share an id.
 * - Each welcomed player who has left is paid, and so is the end of each match that had a player, unless that hook throws.
 * - Once a match's end has reached the backend, none of its hooks runs again.
 *
 * play/excuses.ts lists the exceptions to the last two.
 */
import type { Room } from '@tickmesh/server'
import { matchKey } from '../../play/excuses.ts'
import { ExternalService } from '../../play/external-service.ts'
import { ownerOf } from '../../play/owners.ts'
import { PayoutLedger } from '../../play/payout-ledger.ts'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { isRanked } from './ranked.ts'

/** Long, so that many faults strike while a payout is under way. */
const BACKEND_MS = 600
const LEAVE_MS = 20_000
const CLOSE_MS = 14_000

const endOf = (match: string) => `the end of ${match}`
const leaveOf = (player: string) => `the leave of ${player}`

export const payouts: MakeFeature = (stage) => {
  const { time, matches } = stage
  const random = stage.fork()
  // A backup brings back saved seats that have left since, and their world wakes as a new match.
  const mayPayAgain = () => stage.has('saved-seats') && (stage.database?.counts.restores ?? 0) > 0
  const ledger = new PayoutLedger((rule, what) => {
    if (rule !== 'paid twice' || !mayPayAgain()) stage.accuse(rule, what)
  })
  const backend = new ExternalService(stage.fork(), ({ id, data }) => ledger.book(id, String(data)), BACKEND_MS)
  const keys = new WeakMap<object, string>()
  /** Maps each player to its match, once `onJoin` has run. */
  const joined = new Map<string, string>()
  /** The match of each payout that is due now or later. */
  const promised = new Map<string, string>()
  const keyOf = (room: Room<Sim>) => keys.get(room) ?? ''
  const isOwned = (room: string) => ownerOf(stage.machines, room) !== undefined
  const drawCloseMs = () => time.now() + CLOSE_MS * (0.5 + random.next())
  let closeMs = drawCloseMs()

  function runs(hook: string, room: Room<Sim>): void {
    const match = keyOf(room)
    if (ledger.has(endOf(match)) && matches.excuses.for(match, 'ticks') === undefined)
      stage.accuse('hook ran after the end', `${hook} of ${match}`)
  }

  function unpaid() {
    const notDue = stage
      .running()
      .flatMap((room) => [endOf(keyOf(room)), ...[...room.players.values()].map(({ id }) => leaveOf(id))])
    const undone = [...stage.failures.unpaid].flatMap((id) => [leaveOf(id), endOf(id)])
    return [...promised]
      .filter(([occasion]) => !ledger.has(occasion) && !notDue.includes(occasion) && !undone.includes(occasion))
      .map(([occasion, match]) => ({ occasion, match, excuse: matches.excuseForPayouts(match, isOwned) }))
  }

  return {
    began: ({ id, match, forRules }) => void keys.set(forRules, matchKey(id, match.seeds.publicSeed)),
    rules: ({ options, machine }) => ({
      onJoin: (room, { id }) => void joined.set(id, keyOf(room)),
      onRestore(room) {
        // A displaced match is never registered, so it has not `began`.
        if (!keys.has(room)) keys.set(room, stage.failures.displaced.at(-1) ?? '')
        runs('onRestore', room)
      },
      onTick(room) {
        runs('onTick', room)
        if (time.now() < closeMs || stage.isResting || stage.isGentle || isRanked(room.id)) return
        closeMs = drawCloseMs()
        room.close()
      },
      onLeave(room, { id }, { code }) {
        runs('onLeave', room)
        if (code === 'ROOM_CLOSED') stage.dismissed.add(id)
        room.effect('pay', leaveOf(id))
      },
      onDispose(room) {
        runs('onDispose', room)
        if (room.tick > 0) room.effect('pay', endOf(keyOf(room)))
      },
      effects: {
        pay(effect) {
          stage.failures.onPayout(machine.index)
          return backend.carryOut(effect, options.timer)
        },
      },
    }),
    play(page) {
      const { id, player, room, isSpectator } = page
      const match = joined.get(id)
      if (isSpectator || match === undefined) return
      promised.set(leaveOf(id), match).set(endOf(match), match)
      // With these features, players change rooms anyway.
      if (stage.has('saves') || stage.has('ranked')) return
      page.every(LEAVE_MS, () => player.page === page && player.goTo(room.id))
    },
    whatIsWrong: () =>
      unpaid().flatMap(({ occasion, match, excuse }) => (excuse ? [] : `${occasion} in ${match} was never paid`)),
    counts: () => ({
      paid: ledger.count,
      repeated: ledger.repeated,
      excused: unpaid().length,
      displaced: stage.failures.displaced.length,
    }),
  }
}
