/**
 * The rooms are persistent, have no characters, and keep seats for a week. The attribute `seated` lists the players
 * between their `onJoin` and their `onLeave`, so it is undone, saved and lost together with them. This must hold:
 *
 * - Each seat gets exactly one `onLeave`, or is still in its room at the end. The only exception is an `onLeave` that
 *   throws.
 * - When all players go offline at the end, their rooms sleep. Each player then gets its own seat back, and its hero.
 * - Meanwhile, a timer wakes each room, and runs once and about on time. The room then sleeps again.
 */
import type { Room } from '@tickmesh/server'
import { comesTrue } from '../../pass-time.ts'
import { differs, type Feature, type MakeFeature, merge } from '../feature.ts'
import type { FeatureContext } from '../feature-context.ts'
import type { Sim } from '../schema.ts'
import { Fence } from './fence.ts'
import { isRanked } from './ranked.ts'

export const SAVED_GRACE_MS = 7 * 86_400_000
/** A room sleeps when all its players have been away for two minutes. A migration starts that time again. */
const SLEEP_MS = 150_000
const MAX_MIGRATIONS = 3
const LOOK_MS = 500
/** Long enough for a room to sleep before it. */
const ALARM_MS = 270_000
/** The clocks of machines drift, and an idle shard may need its next look at the database. */
const ALARM_SLACK_MS = { early: 3_000, late: 10_000 }
/** The timers of other features that would keep a room awake. */
const SHORT_TIMERS = [
  ['timers', 'beat'],
  ['timers', 'bomb'],
  ['people', 'judge'],
] as const

const hushed = new WeakSet<FeatureContext>()
/** True once the short timers are stopped, so that the rooms can sleep. */
export const isHushed = (stage: FeatureContext): boolean => hushed.has(stage)

export const savesSeats = (stage: FeatureContext, room: string): boolean => stage.has('saved-seats') && !isRanked(room)

const idsIn = ({ players }: Room<Sim>) => [...players.values()].map(({ id }) => id)

export const savedSeats: MakeFeature = (stage) => {
  const counts = { leaves: 0, wokenSeats: 0, sleptSeats: 0, alarms: 0 }
  const lostMatches = new Map<string, number>()
  const fence = new Fence(stage, setBack)
  let beganMs = 0
  /** Maps each room with a pending alarm to the time when that alarm is due. */
  const alarms = new Map<string, number>()
  const rooms = () => stage.running().filter(({ id }) => savesSeats(stage, id))
  const pages = () => stage.pages().filter(({ room }) => savesSeats(stage, room.id))
  const seats = () =>
    pages().map(({ account, id, room }) => [account, id, room.seat, room.debug.server.hero.ownedBy(room.seat)?.id])

  /** The world goes back to its last save, and its players get their seats as they were then. */
  function setBack(room: string): void {
    const match = stage.matches.of(room)
    if (match !== undefined) match.setBacks++
    for (const player of stage.players) player.setBack(room)
  }

  function setAlarm(room: Room<Sim>): void {
    for (const [feature, name] of SHORT_TIMERS) if (stage.has(feature)) room.unschedule(name)
    room.schedule('alarm', ALARM_MS)
    alarms.set(room.id, stage.time.now() + ALARM_MS)
  }

  function alarm({ id }: Room<Sim>): void {
    const dueMs = alarms.get(id)
    if (dueMs === undefined) return stage.accuse('timer ran twice', `${id}: the alarm`)
    alarms.delete(id)
    counts.alarms++
    const lateMs = stage.time.now() - dueMs
    if (lateMs < -ALARM_SLACK_MS.early || lateMs > ALARM_SLACK_MS.late)
      stage.accuse('timer of a sleeping room not on time', `${id}: ${Math.round(lateMs)} ms late`)
  }

  const feature: Feature = {
    rules: () => ({
      lasting: (id) => savesSeats(stage, id),
      timers: { alarm },
      onCreate(room) {
        if (savesSeats(stage, room.id)) room.setGrace(SAVED_GRACE_MS)
      },
      onJoin(room, { id }) {
        if (room.attributes.seated.includes(id)) stage.accuse('seat joined twice', `${room.id} ${id}`)
        room.attributes.seated.push(id)
      },
      onLeave(room, { id }) {
        const { seated } = room.attributes
        if (!seated.includes(id)) return stage.accuse('seat left twice', `${room.id} ${id}`)
        seated.splice(seated.indexOf(id), 1)
        counts.leaves++
      },
      onDispose({ attributes }) {
        // Their seats are saved, but their pages must join again.
        for (const id of attributes.seated) stage.dismissed.add(id)
      },
      onRestore(room) {
        if (!stage.matches.isWaking(room.id)) return
        counts.wokenSeats += room.players.size
        const lost = stage.matches.all.filter((match) => match.room === room.id && match.over === 'lost').length
        if (lost > (lostMatches.get(room.id) ?? 0)) setBack(room.id)
        lostMatches.set(room.id, lost)
      },
    }),
    // Faults can fail several wakes in a row.
    expectedErrors: ['world-not-woken'],
    began() {
      beganMs = stage.time.now()
    },
    whatIsWrong() {
      fence.excuseRefused()
      return rooms().flatMap((room) => {
        const present = idsIn(room)
        const isExcused = (id: string) => !present.includes(id) && stage.failures.unpaid.has(id)
        const owed = room.attributes.seated.filter((id) => !isExcused(id))
        return differs(`the list of seats without an onLeave in ${room.id}`, owed.sort(), present.sort())
      })
    },
    async tryLast({ recover }) {
      const before = seats()
      hushed.add(stage)
      for (const room of rooms()) if (room.players.size > 0) room.call(() => setAlarm(room))
      // The client gives up its reconnect, and the player joins again.
      for (const { id } of pages()) stage.dismissed.add(id)
      for (const player of stage.players) player.setOffline(true)
      beganMs = stage.time.now()
      const isDecided = () => rooms().length === 0 || stage.time.now() > beganMs + SLEEP_MS
      await comesTrue(stage.time, (1 + MAX_MIGRATIONS) * SLEEP_MS, isDecided, LOOK_MS)
      await comesTrue(stage.time, ALARM_MS, () => alarms.size === 0, LOOK_MS)
      if (alarms.size > 0) return stage.accuse('timer of a sleeping room lost', `${[...alarms.keys()]}`)
      beganMs = stage.time.now()
      await comesTrue(stage.time, (1 + MAX_MIGRATIONS) * SLEEP_MS, isDecided, LOOK_MS)
      if (rooms().length > 0) return stage.accuse('room with saved seats stays awake', `${rooms().map(({ id }) => id)}`)
      for (const player of stage.players) player.setOffline(false)
      await recover()
      counts.sleptSeats += before.length
      const after = seats().filter(([account]) => before.some(([other]) => other === account))
      for (const what of differs('the list of seats after the sleep', after, before))
        stage.accuse('saved seat lost', what)
    },
    counts: () => ({ ...counts }),
  }
  return merge([fence.feature, feature]) as Feature
}
