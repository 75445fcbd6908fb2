/**
 * The game has ordinary bugs. Its hooks, handlers, timers, steps and commands throw after the other features have done
 * their work, and at a random point of a crime (crimes.ts). Some bugs repeat, because the match's state causes them:
 *
 * - a timer's target is missing for a while;
 * - a totem sends a command about a player who has left;
 * - a player's slot is empty for a moment, so its presses throw.
 *
 * With `interest`, those functions throw, too. No throw costs gold, a seat or its room, and each timer runs once in the end.
 * A hook that has thrown does not pay. A gentle run has only the bugs that a player cannot notice.
 */
import type { Room } from '@tickmesh/server'
import { NetError, type SeededRandom } from '@tickmesh/shared'
import { sleep } from '../../pass-time.ts'
import type { HostGround } from '../../play/gameplay-api.ts'
import type { ThrowPlace } from '../../play/room-failures.ts'
import { crimesOfRules, crimesOfStep, tracesIn } from '../crimes.ts'
import type { Feature, MakeFeature } from '../feature.ts'
import type { FeatureContext } from '../feature-context.ts'
import { FUSE, type Sim, TICK_RATE, TOTEMS } from '../schema.ts'
import { characterOf } from './inventory.ts'
import { isRanked } from './ranked.ts'

const GAP_TICKS = 5 * TICK_RATE
const EMPTY_TICKS = 2.5 * TICK_RATE
const BURN_MS = 400
/** Interest functions throw about heroes in the first ticks of each period. */
const BLIND = { ticks: 7, period: 60 }
/** The share of the calls that throw. */
const SHARES = { onTick: 0.004, steps: 0.004, commands: 0.02, joins: 0.05, leaves: 0.1 }
const CHEAT_MS = { usual: 2_000, calm: 12_000 }
const AWAIT_MS = 60

function setUpBug(room: Room<Sim>): void {
  const table = room.world.table.at(0)
  if (room.world.hero.count === 0 || Math.abs(room.tick - table.bugTick) < GAP_TICKS) return
  table.bugTick = room.tick
  const kind = Math.floor(3 * room.random())
  const hero = room.world.hero.at(Math.floor(room.world.hero.count * room.random()))
  if (kind === 0) {
    room.attributes.burns.push(room.tick)
    room.schedule('burn', BURN_MS, room.tick)
  } else if (kind === 1 && room.world.totem.count < TOTEMS) room.spawn('totem', { fuse: FUSE, friend: table.leftSeat })
  else if (hero.alive) hero.emptyUntil = room.tick + EMPTY_TICKS
}

export const culprits: MakeFeature = (stage) => {
  const { failures } = stage
  const random = stage.fork()
  const counts = { burns: 0 }
  return {
    steps: {
      totem: {
        step(totem, _input, ctx) {
          totem.fuse -= 1
          if (totem.fuse > 0) return
          ctx.command('reward', { seat: totem.friend })
          ctx.despawn(totem)
        },
      },
    },
    // An `async` function that throws returns a promise, so the server reports its writes instead of its error.
    expects: (line) => /messages\.haggle .*changed the room and returned a promise/s.test(JSON.stringify(line)),
    rules: (shard) => buggyRules(stage, random, counts, shard),
    play(page) {
      const { room } = page
      room.onMessage('boast', () => page.accuse('throw left a trace', 'a message'))
      room.onEvent('boasted', () => page.accuse('throw left a trace', 'an event'))
      room.onClose(({ message }) => message.includes('loot') && page.accuse('throw left a trace', message))
      if (page.isSpectator) return
      page.every(CHEAT_MS[stage.has('rest') ? 'calm' : 'usual'], () => {
        if (page.random.next() < 0.3) return room.send('cheat', {})
        room.request('haggle', { awaits: page.random.next() < 0.5 }).then(
          () => page.accuse('throw left a trace', 'an answer'),
          (error: unknown) => {
            if (!(error instanceof NetError)) throw error
          },
        )
      })
    },
    checkWorld: (world, page) => tracesIn(world, page?.room.attributes),
    whatIsWrong: () =>
      stage
        .running()
        .flatMap(({ id, attributes }) => attributes.burns.map((tick) => `${id} has lost the timer of tick ${tick}`)),
    counts: () => ({ ...counts, ...failures.undoneCounts }),
  }
}

function buggyRules(
  stage: FeatureContext,
  random: SeededRandom,
  counts: { burns: number },
  { machine, options: { timer } }: HostGround,
): ReturnType<NonNullable<Feature['rules']>> {
  const { failures } = stage
  const mayThrow = () => !stage.isResting && !stage.isGentle
  const happens = (share: number) => mayThrow() && random.next() < share
  const isBlind = ({ tick }: Room<Sim>) => tick % BLIND.period < BLIND.ticks && mayThrow()
  const character = stage.has('saves') ? characterOf(machine.build) : undefined
  function fail(room: Room<Sim>, place: ThrowPlace, crimes = crimesOfRules(room, stage, character)): never {
    const error = failures.undone(machine, room.id, place)
    for (const commit of crimes) if (random.next() < 0.5) commit()
    throw error
  }
  const mayFail = (place: keyof typeof SHARES) => (room: Room<Sim>) => happens(SHARES[place]) && fail(room, place)
  function inInterest(room: Room<Sim>, isBuggy: boolean): undefined {
    if (isBuggy) throw failures.undone(machine, room.id, 'interest')
  }
  return {
    onTick(room) {
      for (const trace of tracesIn(room.world, room.attributes)) stage.accuse('throw left a trace', trace)
      if (mayThrow()) setUpBug(room)
      mayFail('onTick')(room)
      if (!happens(SHARES.steps)) return
      const presentTick = room.tick
      let hasThrown = false
      failures.inStep = (hero, ctx) => {
        // A late step that throws runs again on the present. Steps are deterministic, so this bug is there, too.
        if (hasThrown || ctx.tick === presentTick) failures.inStep = undefined
        hasThrown = true
        fail(room, 'steps', crimesOfStep(hero, ctx, stage))
      }
    },
    onJoin: (room) => void (isRanked(room.id) || mayFail('joins')(room)),
    onDisconnect: mayFail('leaves'),
    onReconnect: mayFail('leaves'),
    onLeave(room, { id, seat }) {
      for (const table of room.world.table) table.leftSeat = seat
      if (!happens(SHARES.leaves)) return
      failures.unpaid.add(id)
      fail(room, 'leaves')
    },
    onDispose(room) {
      if (!happens(SHARES.leaves)) return
      failures.unpaid.add(stage.matches.of(room.id)?.key ?? '')
      fail(room, 'leaves')
    },
    messages: {
      cheat: (room) => fail(room, 'messages'),
      async haggle(room, _player, { awaits }) {
        if (!awaits) fail(room, 'messages')
        await sleep(timer, AWAIT_MS)
        return () => fail(room, 'messages')
      },
    },
    timers: {
      burn(room, tick) {
        const { burns } = room.attributes
        if (!burns.includes(Number(tick))) return stage.accuse('timer ran twice', `${room.id}: that of tick ${tick}`)
        burns.splice(burns.indexOf(Number(tick)), 1)
        if (room.tick < Number(tick) + EMPTY_TICKS && mayThrow()) fail(room, 'timers')
        counts.burns++
      },
      loot: ({ id }) => stage.accuse('throw left a trace', `a timer runs in ${id}`),
    },
    effects: { loot: ({ id }) => stage.accuse('throw left a trace', `the effect ${id} runs`) },
    commands: {
      reward: (room, { seat }) => void (room.players.has(seat) || !mayThrow() || fail(room, 'commands')),
      pressed(room, { by }) {
        if (room.tick < (room.world.hero.ownedBy(by)?.emptyUntil ?? 0)) fail(room, 'commands')
        mayFail('commands')(room)
      },
    },
    ...(stage.has('interest') && {
      interest: {
        always: ['totem'],
        // A function that throws about the ghost must not show it.
        visible(room, viewer, { type }) {
          // A throw for spectators is no failure of the room, so `failures` does not expect one.
          if (viewer === undefined && type === 'ghost') throw new TypeError('the viewer has no seat')
          const isBuggy = type === 'ghost' ? room.tick % 2 === 0 : type === 'hero' && isBlind(room)
          return inInterest(room, viewer !== undefined && isBuggy) ?? type !== 'ghost'
        },
        priority: (room) => inInterest(room, isBlind(room)) ?? 1,
        hears: (room, viewer, _name, fields) =>
          inInterest(room, viewer !== undefined && fields.seat !== viewer.seat && isBlind(room)) ?? true,
      },
    }),
  }
}
