/**
 * Players trade the numbered coins of the bench in a lasting town and two caves. This must hold:
 *
 * - After every transaction, each coin is in exactly one row.
 * - An act whose answer has reached its player is in the database at the end, unless its run was deleted, its match was
 *   set back, or a backup was restored.
 * - If the answer waited for `room.save()`, only a restored backup may undo the act.
 * - A match keeps its rows while the shard with its journal is down, however long that takes.
 * - The town wakes in a state that it has had. A full character does not end its room. No rival takes a traveller's
 *   seat.
 * - After the faults, each player gets in again, and has one tab and one seat. Characters and the town's ground equal
 *   their rows.
 */
import type { Rules } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { coinsOn, purseIn } from '../../../../restart/coin-census.ts'
import { coinRules, hasAct, OUTCOMES, TOWN } from '../../../../restart/coin-game.ts'
import type { ClientSession } from '../../play/client-session.ts'
import { differs, type Feature, type MakeFeature, merge } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { Fence } from './fence.ts'
import { characterOf } from './inventory.ts'

const ACT_MS = { usual: 400, calm: 3_000 }
const SHARES = { durable: 0.1, pause: 0.03 } as const
/** Without pauses, each save would write all characters of its room, and would hide a lost or late one. */
const PAUSE_ACTS = 10
/** Short, so that the town often falls asleep. */
const ROOM_IDLE_MS = 500

export const saves: MakeFeature = (stage) => {
  const { database } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const counts = { trades: 0, drops: 0, pickUps: 0, durableActs: 0, townSleeps: 0 }
  const fence = new Fence(stage)
  let actsUndone = 0
  const accepted: { readonly account: string; readonly act: number; readonly isDurable: boolean }[] = []
  const lastActs = new Map<string, number>()
  /** Says which run has applied each act. The key is the player's account and the act's number. */
  const runOfAct = new Map<string, string>()

  function act({ room, account }: ClientSession, isDurable: boolean): void {
    const act = (lastActs.get(account) ?? 0) + 1
    lastActs.set(account, act)
    room.request('act', { act, isDurable }).then(
      (answer) => {
        const outcome = OUTCOMES[answer.outcome] ?? 'refusals'
        if (outcome === 'refusals') return
        accepted.push({ account, act, isDurable })
        if (isDurable) counts.durableActs++
        if (outcome !== 'passes') counts[outcome]++
      },
      (error: unknown) => {
        if (!(error instanceof NetError)) throw error
      },
    )
  }

  const feature: Feature = {
    host: (shard) => ({ ...fence.feature.host?.(shard), roomIdleMs: ROOM_IDLE_MS }),
    rules({ machine }) {
      const coins = coinRules(characterOf(machine.build), (room, account, act) =>
        runOfAct.set(`${account} ${act}`, fence.runs.get(room)?.id ?? ''),
      )
      return {
        ...(coins as unknown as Rules<Sim>),
        ...(stage.has('interest') && { interest: { always: ['coin'] } }),
        onDispose(room) {
          const run = fence.runs.get(room)
          if (room.id === TOWN && run?.id !== undefined && run.state !== 'lost') counts.townSleeps++
        },
      }
    },
    play(page) {
      let pause = 0
      if (page.isSpectator) return
      page.every(ACT_MS[stage.has('rest') ? 'calm' : 'usual'], () => {
        if (page.random.next() < SHARES.pause) pause = PAUSE_ACTS
        if (pause-- <= 0) act(page, page.random.next() < SHARES.durable)
      })
    },
    whatIsWrong() {
      database.forgetShardsBut(stage.machines.map(({ self }) => self.name))
      fence.excuseRefused()
      const [{ rows }, rooms, purse] = [database, stage.running(), characterOf(stage.machines[0]?.build)]
      const seated = rooms.flatMap(({ players }) => [...players.values()])
      const ground = rows.filter(({ key }) => key.startsWith('room:')).flatMap((row) => database.census.coinsIn(row))
      return [
        ...seated.flatMap((one) => differs(`${one.identity}`, purse.of(one), purseIn(rows, `${one.identity}`))),
        ...rooms.flatMap(({ id, world }) => (id === TOWN ? differs('the ground', coinsOn(world), ground) : [])),
        ...differs('the list of seats', seated.map(({ identity }) => identity).sort(), database.census.accounts),
      ]
    },
    finish() {
      for (const { account, act, isDurable } of accepted) {
        if (hasAct(purseIn(database.rows, account), act)) continue
        const run = runOfAct.get(`${account} ${act}`) ?? ''
        if (isDurable ? database.undone.has(run) : fence.mayGoBack(run)) actsUndone++
        else stage.accuse(`${isDurable ? 'durable' : 'accepted'} act lost`, `${act} of ${account} in ${run}`)
      }
    },
    counts: () => ({
      ...counts,
      ...database.counts,
      roomsFenced: fence.roomsFenced,
      actsUndone,
      actsAccepted: accepted.length,
    }),
  }
  return merge([fence.feature, feature]) as Feature
}
