/**
 * The game has ordinary bugs that repeat, because the match's state causes them. Every few seconds, the rules set one up:
 *
 * - a timer's target despawns before the timer is due;
 * - a totem sends a command about a player who has left;
 * - a player's slot is empty for a moment, so its presses throw.
 *
 * Each first gives away gold, so `belongings` notices a tick that is not undone. With `interest`, those functions throw, too.
 * None of this excuses anything: no match may end, and the server must log each drop, with the right culprit.
 */
import type { Room } from '@tickmesh/server'
import { BUG } from '../../play/room-failures.ts'
import type { MakeFeature } from '../feature.ts'
import { FUSE, type Sim, TICK_RATE, TOTEMS } from '../schema.ts'

/** After a deploy, this many drops in a room, or rooms with drops, point to the release. */
const MANY = { drops: 20, rooms: 3 }
const GAP_TICKS = 5 * TICK_RATE
const EMPTY_TICKS = 2.5 * TICK_RATE
const TIMER_MS = { sweep: 100, burn: 400 }
/** Interest functions throw about heroes in the first ticks of each period. */
const BLIND = { ticks: 7, period: 60 }

/** What the line `culprit-dropped` must say about each bug. */
const DROPS = {
  timers: 'drops the timer "burn"',
  commands: 'with its command "reward"',
  presses: 'press of "fire", with its command "pressed"',
}
type Bug = keyof typeof DROPS

function setUpBug(room: Room<Sim>): void {
  const table = room.world.table.at(0)
  if (table === undefined || room.world.hero.count === 0 || Math.abs(room.tick - table.bugTick) < GAP_TICKS) return
  table.bugTick = room.tick
  const kind = Math.floor(3 * room.random())
  const hero = room.world.hero.at(Math.floor(room.world.hero.count * room.random()))
  const hasSpace = room.world.totem.count < TOTEMS
  if (kind === 0 && hasSpace) {
    const { id } = room.spawn('totem', {})
    for (const name of ['sweep', 'burn'] as const) room.schedule(name, TIMER_MS[name], id)
  } else if (kind === 1 && hasSpace) room.spawn('totem', { fuse: FUSE, friend: table.leftSeat })
  else if (hero !== undefined) hero.emptyUntil = room.tick + EMPTY_TICKS
}

export const culprits: MakeFeature = (stage) => {
  const counts = { timers: 0, commands: 0, presses: 0, drops: 0, interestThrows: 0 }
  /** For each machine and room, the bug that has thrown, and that the log has yet to explain. */
  const unlogged = new Map<string, Bug>()
  /** Likewise, the tick in which a timer has thrown. The log reports a timer only when the retry has completed that tick. */
  const unloggedTimers = new Map<string, number>()

  function inInterest(isBuggy: boolean): undefined {
    if (!isBuggy) return
    counts.interestThrows++
    throw new Error(`${BUG} in interest`)
  }
  const isBlind = ({ tick }: Room<Sim>) => tick % BLIND.period < BLIND.ticks && !stage.isResting && !stage.isGentle

  return {
    steps: {
      totem: {
        step(totem, _input, ctx) {
          if (totem.fuse === 0) return
          totem.fuse -= 1
          if (totem.fuse > 0) return
          ctx.command('reward', { seat: totem.friend })
          ctx.despawn(totem)
        },
      },
    },
    host: ({ machine, options }) => {
      /** The room of each throw in this process. */
      const failed: string[] = []
      /** Those rooms, and the ones whose interest functions have thrown. */
      const buggy = new Set<string>()
      /** A held room drops its culprit only when it resumes. */
      const heldFor = new Map<string, Bug | undefined>()
      return {
        log(line) {
          const { event, room = '', message } = line
          if (event === 'room-failed') failed.push(room)
          if (event === 'room-failed' || event === 'interest-failed') buggy.add(room)
          const isMuch = buggy.size >= MANY.rooms || failed.filter((id) => id === room).length > MANY.drops
          if (event === 'room-failed' && isMuch) stage.failures.dropsMuch(room)
          options.log?.(line)
          const bug = unlogged.get(`${machine.index} ${room}`) ?? heldFor.get(room)
          if (event !== 'culprit-dropped' && event !== 'room-held') return
          unlogged.delete(`${machine.index} ${room}`)
          heldFor.set(room, event === 'room-held' ? bug : undefined)
          if (event === 'room-held') return
          counts.drops++
          if (message.includes(DROPS.timers) && unloggedTimers.delete(`${machine.index} ${room}`)) return
          if (bug === undefined ? !stage.has('throws') : !message.includes(DROPS[bug]))
            stage.accuse('wrong culprit dropped', `${message} The bug was in: ${bug}`)
        },
      }
    },
    rules({ machine }) {
      for (const bugs of [unlogged, unloggedTimers])
        for (const key of bugs.keys()) if (key.startsWith(`${machine.index} `)) bugs.delete(key)
      function fail(room: Room<Sim>, bug: Bug): never {
        if (stage.has('saves')) for (const hero of room.world.hero) hero.gold += 1
        counts[bug]++
        stage.failures.inStep = undefined
        if (bug === 'timers') unloggedTimers.set(`${machine.index} ${room.id}`, room.tick)
        else unlogged.set(`${machine.index} ${room.id}`, bug)
        throw new Error(`${BUG} in ${bug}`)
      }
      const totemOf = (room: Room<Sim>, id: unknown) => [...room.world.totem].find((totem) => totem.id === id)
      return {
        onTick(room) {
          const { id } = room
          const isTimerDue = unloggedTimers.get(`${machine.index} ${id}`) === room.tick - 1
          const bug = unlogged.get(`${machine.index} ${id}`) ?? (isTimerDue ? 'timers' : undefined)
          unlogged.delete(`${machine.index} ${id}`)
          if (bug !== undefined && !stage.failures.keepsFailing(id)) stage.accuse('drop not logged', `${id}: ${bug}`)
          if (!stage.isGentle && !stage.isResting) setUpBug(room)
        },
        onLeave(room, { seat }) {
          for (const table of room.world.table) table.leftSeat = seat
        },
        timers: {
          sweep(room, id) {
            const totem = totemOf(room, id)
            if (totem !== undefined) room.despawn(totem)
          },
          burn: (room, id) => void (totemOf(room, id) ?? fail(room, 'timers')),
        },
        commands: {
          reward: (room, { seat }) => void (room.players.get(seat) ?? fail(room, 'commands')),
          pressed(room, { by }) {
            if (room.tick < (room.world.hero.ownedBy(by)?.emptyUntil ?? 0)) fail(room, 'presses')
          },
        },
        ...(stage.has('interest') && {
          interest: {
            always: ['totem'],
            // A function that throws about the ghost must not show it.
            visible: (room, _viewer, { type }) =>
              inInterest(type === 'ghost' ? room.tick % 2 === 0 : type === 'hero' && isBlind(room)) ?? type !== 'ghost',
            priority: (room) => inInterest(isBlind(room)) ?? 1,
            hears: (room, { seat }, _name, fields) => inInterest(fields.seat !== seat && isBlind(room)) ?? true,
          },
        }),
      }
    },
    expectedErrors: ['culprit-dropped'],
    counts: () => counts,
  }
}
