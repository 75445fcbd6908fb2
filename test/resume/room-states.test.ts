/** Takes every state of a room through every way in which a match goes on. */
import { packOrphanedData } from '@tickmesh/shared/internal'
import { defineState } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { idOfEdit } from '../../server/src/features/deliveries/delivery-ids.ts'
import { packEdit } from '../../server/src/features/deliveries/pending-edit.ts'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { ROOM_STATES } from '../../server/src/room/backup/replicated-state-list.ts'
import { PlayerTeams } from '../../server/src/room/players/player-team.ts'
import { purse, ResumeRig, WAYS, yardGame } from './resume-rig.ts'

/** Gives the room the state, and returns the check for afterwards. `isKept`: the state must have gone on. */
type Case = (resumeRig: ResumeRig) => Promise<(isKept: boolean, way: string) => void | Promise<void>>

const LOST = { code: 'CONNECTION_LOST', message: '' } as const
/** Longer than a room waits for pages that reload. */
const SETTLED_MS = 11_000

/** The first three serve a match that cannot resume: see refused-matches.test.ts. interrupted-joins.prove.test.ts covers `UNFINISHED_JOINS`. */
const {
  NEWER_FIELDS: _,
  WORLD_CHECKPOINT: _world,
  FALLBACK: _fallback,
  UNFINISHED_JOINS: _joins,
  // Only a room without characters has these: see test/seats/saved-seats.test.ts.
  SAVED_SEATS: _seats,
  // Only a room with interest management has these: see test/netcode/missed-events.prove.test.ts.
  AUDIENCES: _audiences,
  // No room has these any more.
  JOIN_EFFECTS: _joinEffects,
  JOIN_STAKES: _joinStakes,
  CHARACTER_COPIES: _copies,
  RANDOM: _random,
  ...ADOPTED_STATES
} = ROOM_STATES

const CASES: Record<keyof typeof ADOPTED_STATES, Case> = {
  async LISTING(yard) {
    yard.room.call(() => {
      yard.room.list({ attributes: { mode: 'tag' } })
      yard.room.setSeats(3)
    })
    return () => expect(yard.core.match.listing).toEqual({ attributes: { mode: 'tag' }, seats: 3 })
  },
  async PRIVATE_STATE(yard) {
    yard.room.call(() => {
      yard.room.state.notes.push({ text: 'a' })
      yard.room.state.turns = { ann: 1, bob: 2 }
    })
    yard.rig.run(100)
    yard.room.call(() => {
      yard.room.state.notes[0].text = 'b'
      delete yard.room.state.turns.ann
      yard.room.state.turns.ann = 1
    })
    return () => expect(JSON.stringify(yard.room.state)).toBe('{"notes":[{"text":"b"}],"turns":{"bob":2,"ann":1}}')
  },
  async TIMERS(yard) {
    yard.room.call(() => {
      for (const data of ['a', 'b', 'c']) yard.room.schedule('ring', 5_000, data)
      yard.room.schedule('ring', 5_000, 'never').cancel()
    })
    return () => {
      expect(yard.room.call(() => [yard.room.unschedule('ring', 'b'), yard.room.unschedule('ring', 'b')])).toEqual([
        true,
        false,
      ])
      yard.rig.run(SETTLED_MS + 5_000)
      expect(yard.calls).toEqual(['ring a', 'ring c'])
    }
  },
  async EFFECTS(yard) {
    yard.room.call(() => yard.room.effect('post', 'a'))
    return (_isKept, way) => {
      // A world that sleeps leaves its effects to the outbox.
      expect(yard.core.core.effects.pending).toMatchObject(way === 'waking' ? [] : [{ name: 'post', data: 'a' }])
      yard.isOutsideAway = false
      yard.rig.run(way === 'waking' ? 35_000 : SETTLED_MS + 3_000)
      expect([yard.calls[0], yard.core.core.effects.size]).toEqual(['post a', 0])
    }
  },
  async ASIDE(yard) {
    // A version with the timer `chime` has left this.
    const others = [{ list: 'timers', name: 'chime', value: { id: 1, dueTick: 9, everyTicks: 0, data: null } }]
    const bytes = packOrphanedData({ tables: [], columns: [], grids: [], others })
    const stateTables = new ReplicaStateTables()
    stateTables.apply([ROOM_STATES.ASIDE.noteOf({ at: 0, bytes, keys: [] })])
    const { states, match } = yard.core.core
    states.adopt({ stateTables, match }, 'world')
    yard.core.time.handle.wake()
    return () => expect(yard.core.core.states.notes('world')).toContainEqual(['aside', 0, bytes, []])
  },
  async KICKS(yard) {
    const { player } = await yard.join('bob')
    yard.room.call(() => yard.room.kick(player, 'Go home.'))
    return () => expect(yard.join('bob')).rejects.toThrow('Go home.')
  },
  async ROOM_GRACE(yard) {
    yard.room.call(() => yard.room.setGrace(77_000))
    return () => expect(yard.core.graces.of('anyone')).toBe(77_000)
  },
  async PLAYER_GRACES(yard) {
    const { player } = await yard.join('bob')
    yard.room.call(() => player.setGrace(88_000))
    return (isKept) => expect(yard.core.graces.of(player.id) === 88_000).toBe(isKept)
  },
  async SESSIONS(yard) {
    const { client } = await yard.join('bob')
    client.link.close(LOST)
    return (isKept) => {
      const players = [...yard.room.players.values()].map(({ identity, connected }) => [identity, connected])
      expect(players.slice(1)).toEqual(isKept ? [['bob', false]] : [])
    }
  },
  async TEAMS(yard) {
    const { player } = await yard.join('bob')
    yard.room.call(() => (player.team = 7))
    return (isKept) => expect(yard.room.players.get(player.seat)?.team).toBe(isKept ? 7 : undefined)
  },
  async IDLE_TIMES(yard) {
    yard.rig.run(2_000)
    return (isKept) => expect(yard.room.players.get(1).idleMs > 2_000).toBe(isKept)
  },
  async MISSED_EVENTS(yard) {
    const row = { seat: 1, tick: 9, events: [[9, 0, 2 ** 30 + 2 ** 19, -5]], ownEnd: 99, othersEnd: 0 }
    yard.core.traffic.missed.set(row)
    yard.core.time.handle.wake()
    return (isKept) => expect(yard.core.traffic.missed.get(1)).toEqual(isKept ? row : undefined)
  },
  async RUN(yard) {
    const runOf = () => yard.core.saves?.run.id
    const before = runOf()
    return (isKept) => expect([typeof runOf(), runOf() === before]).toEqual(['string', isKept])
  },
  async SAVED_ROWS(yard) {
    const { player } = await yard.join('bob')
    yard.room.call(() => purse.change(player, (data) => void Object.assign(data, { gold: 5 })))
    return async (isKept) => {
      const again = isKept ? yard.room.players.get(player.seat) : (await yard.join('bob')).player
      expect(again && purse.of(again)).toEqual({ gold: 5 })
    }
  },
  async OWNED_EFFECTS(yard) {
    const { player } = await yard.join('bob')
    yard.room.call(() => yard.room.effect('ask', 'a', { player }))
    // After a sleep, the database has it instead.
    return (isKept) =>
      expect(yard.core.core.states.notes('session').some(([kind]) => kind === 'owned-effect')).toBe(isKept)
  },
  async SETTLED_DELIVERIES(yard) {
    const { player } = await yard.join('bob')
    const [owner, ask] = ['player:main:bob', yard.store.ask.bind(yard.store)]
    const data = JSON.stringify(packEdit('a', 0, [{ path: 'title', to: 'Sir' }]))
    const edit = { id: idOfEdit(owner, 'a'), owner }
    ask('addDelivery', { ...edit, account: 'bob', handler: null, data, fingerprint: '' }, () => {})
    // Only the copy knows that the edit is applied. A second attempt would be refused.
    let oldSave: unknown
    yard.store.ask = (name, given, done) => {
      if (name === 'save') oldSave ??= given
      if (given !== oldSave) ask(name, given, done)
    }
    yard.rig.run(1_500)
    expect(purse.of(player)).toMatchObject({ title: 'Sir' })
    return () => {
      yard.rig.run(SETTLED_MS)
      let status: unknown
      ask('deliveryStatus', edit, (answer) => {
        status = answer
      })
      expect(status).toMatchObject({ result: { state: 'applied' } })
    }
  },
  async RESERVATIONS(yard) {
    const seat = yard.core.seats.free.reserve('ticket', yard.core.time.nowMs() + 60_000)
    yard.core.time.handle.wake()
    return (isKept) => {
      const { untilMs = 0, ticketId } = yard.core.seats.free.reservations.get(seat) ?? {}
      expect([ticketId, untilMs > yard.core.time.nowMs()]).toEqual(isKept ? ['ticket', true] : [undefined, false])
    }
  },
  async CLOSING(yard) {
    // The tick that the next room runs first is the match's last.
    const { closePolicy } = yard.core
    const reason = { code: 'ROOM_CLOSED', message: 'Time is up.' } as const
    closePolicy.endTick = () => {}
    closePolicy.reason = reason
    yard.core.time.handle.wake()
    return (isKept) => {
      yard.rig.run(SETTLED_MS)
      expect(yard.owner === undefined).toBe(isKept)
    }
  },
  async DEPARTURES(yard) {
    const { client, player } = await yard.join('bob')
    expect(yard.room.call(() => yard.room.travel(player, { room: 'cave' }))).toBe(true)
    return (isKept) => {
      const again = yard.owner?.server.connect()
      again?.hello({ room: 'main', resume: client.welcome?.resume, epoch: client.welcome?.epoch })
      yard.rig.run(100)
      expect(JSON.stringify([again?.messages, again?.closed]).includes('cave')).toBe(isKept)
    }
  },
  async DUE_TRAVELS(yard) {
    const { player } = await yard.join('bob', false)
    expect(yard.room.call(() => yard.room.travel(player, { room: 'cave' }))).toBe(true)
    return () => {
      yard.rig.run(SETTLED_MS)
      expect(yard.room.players.has(player.seat)).toBe(false)
    }
  },
  async ANNOUNCEMENT(yard) {
    yard.core.notifier.announcement.set('Maintenance at noon.', 600_000)
    return (isKept) =>
      expect(yard.core.notifier.announcement.now?.message).toBe(isKept ? 'Maintenance at noon.' : undefined)
  },
  async WATCHES(yard) {
    const { player } = await yard.join('bob')
    const ann = yard.room.players.get(1)
    yard.room.call(() => {
      ann.watch(player)
      player.watch(ann)
    })
    yard.rig.run(100)
    yard.room.call(() => player.watch(undefined))
    return (isKept) =>
      expect([1, 2].map((seat) => yard.room.players.get(seat)?.watching)).toEqual([isKept ? 2 : undefined, undefined])
  },
}

async function goOn(way: keyof typeof WAYS, give: Case, game = WAYS[way].game, changes = {}) {
  const state = defineState({ initial: () => ({ notes: [], turns: {} }) })
  const first = { game: yardGame({ hasState: true }), rules: { state } }
  // A save would move the effect into the outbox.
  const saving = give === CASES.EFFECTS && way !== 'waking' ? { lasting: false, character: undefined } : {}
  const yard =
    give === CASES.PRIVATE_STATE
      ? new ResumeRig(yardGame({ build: way === 'upgrade' ? 'two' : 'one', hasState: true }), first.rules, first)
      : new ResumeRig(game, { ...saving, ...changes }, { game: yardGame(), rules: saving })
  await yard.join('ann')
  const check = await give(yard)
  yard.rig.run(100)
  const before = yard.core
  await WAYS[way].go(yard)
  return { yard, check, before }
}

const ALL_WAYS = Object.keys(WAYS) as (keyof typeof WAYS)[]

it('each state of a room has a case here', () => {
  expect(Object.keys(CASES)).toEqual(Object.keys(ADOPTED_STATES))
})

describe.each(ALL_WAYS)('by %s', (way) => {
  const names = Object.keys(ADOPTED_STATES) as (keyof typeof ADOPTED_STATES)[]
  // A room that ends is what goes to sleep.
  it.each(names.filter((name) => name !== 'CLOSING' || way !== 'waking'))(
    '%s goes on as long as it lasts',
    { tags: ['long'] },
    async (name) => {
      const { yard, check, before } = await goOn(way, CASES[name])
      expect(yard.core).not.toBe(before)
      await check(way !== 'waking' || ROOM_STATES[name].lasts === 'world', way)
    },
  )

  it.each([
    ['timer', 'TIMERS', { timers: { chime() {} } }, 'no rules.timers.ring any more'],
    ['effect', 'EFFECTS', { effects: { mail() {} }, answers: {} }, 'no rules.effects.post any more'],
  ] as const)(
    'rules that lack the function of a running %s never lose it',
    { tags: ['long'] },
    async (_, name, changes, why) => {
      const { yard, before } = await goOn(way, CASES[name], WAYS[way].game, changes)
      if (way === 'waking' && name === 'EFFECTS') {
        yard.rig.run(20_000)
        const waiting = await new Promise((resolve) => yard.store.ask('listEffects', { limit: 9, skip: 0 }, resolve))
        return expect(waiting).toMatchObject({ result: [{ name: 'post', data: '"a"' }] })
      }
      if (name === 'TIMERS' && (way === 'upgrade' || way === 'waking'))
        return expect(yard.log).toMatch(/set aside.*[13] × timers.ring/)
      const core = yard.owner?.server.host.runner.roomNamed('main')
      expect(core === undefined || core === before || core.match.tick === 0).toBe(true)
      expect(yard.log).toContain(why)
    },
  )
})

it.each(['INTERNAL', 'ROOM_CLOSED'] as const)(
  'a match that moves before its last tick still ends with %s',
  async (code) => {
    const codes: string[] = []
    const onLeave = (_room: unknown, _player: unknown, reason: { code: string }) => void codes.push(reason.code)
    const yard = new ResumeRig(WAYS.move.game, { onLeave })
    await yard.join('ann')
    Object.assign(yard.core.closePolicy, { endTick() {}, reason: { code, message: 'Over.' } })
    yard.rig.run(100)
    await WAYS.move.go(yard)
    yard.rig.run(2_000)
    expect(codes).toEqual([code])
  },
)

describe.each(['upgrade', 'restart'] as const)('a release that adds the first teamOnly field, by %s', (way) => {
  const game = yardGame({ build: 'two', hasTeams: true })

  it('keeps the teams, and tells them to steps and pages', { tags: ['long'] }, async () => {
    const { yard, check } = await goOn(way, CASES.TEAMS, game)
    await check(true)
    const { game: compiled, ints } = yard.core.match.sim.world
    expect(compiled.teams?.of(ints, 2)).toBe(7)
  })

  it('is refused if the rules have kept a text in player.team', { tags: ['long'] }, async () => {
    const give: Case = async (yard) => {
      const { player } = await yard.join('bob')
      yard.room.call(() => Object.assign(player, { team: 'red' }))
      return () => {}
    }
    expect((await goOn(way, give, game)).yard.log).toContain('player.team is "red"')
  })
})

it('a ranked match from a shard that notes no teams keeps those of its roster with the first teamOnly field', () => {
  const lab = new Lab({ game: yardGame({ hasTeams: true }), rules: {}, seed: 1 })
  const { world } = lab.host.runner.openRoom('main').match.sim
  const player = { seat: 1, who: {}, presence: { state: 'here' } }
  const teams = new PlayerTeams({ sim: { world } }, [player], () => ({ teamOf: () => 2 }), {
    id: 'main',
    log: () => {},
  })
  teams.adopt({ stateTables: new ReplicaStateTables() })
  expect([teams.of(player), world.game.teams?.of(world.ints, 1)]).toEqual([2, 2])
})

describe('the Timer of a named timer', () => {
  async function ringing() {
    const yard = new ResumeRig()
    await yard.join('ann')
    const timer = yard.room.call(() => yard.room.schedule('ring', 5_000, 'old'))
    yard.rig.run(100)
    return { yard, timer }
  }

  it.each(['moved away and back', 'slept'])(
    'stops it after the room has %s, and no other timer',
    { tags: ['long'] },
    async (how) => {
      const { yard, timer } = await ringing()
      if (how === 'slept') {
        yard.sleep()
        yard.open()
        await yard.join('ann')
      } else {
        yard.move()
        yard.rig.run(1_000)
        yard.move(yard.rig.shards[0])
      }
      yard.room.call(() => yard.room.schedule('ring', 5_000, 'new'))
      for (let n = 0; n < 2; n++) yard.room.call(() => timer.cancel())
      yard.rig.run(7_000)
      expect(yard.calls).toEqual(['ring new'])
    },
  )

  it.each(['move', 'sleep'] as const)(
    'names the remedy while the room is out of reach after a %s',
    { tags: ['long'] },
    async (way) => {
      const { yard, timer } = await ringing()
      yard[way]()
      timer.cancel()
      expect(yard.log).toContain('Call room.unschedule("ring")')
    },
  )
})

it('a move does not reserve the seat of an earlier traveller again', async () => {
  const resumeRig = new ResumeRig()
  await resumeRig.join('ann')
  const { player } = await resumeRig.join('bob')
  resumeRig.room.call(() => resumeRig.room.travel(player, { room: 'main' }))
  resumeRig.rig.run(200)
  const { reservations } = resumeRig.core.seats.free
  expect(reservations.size).toBe(1)
  // This stands for a traveller who has come, and left again.
  reservations.clear()
  resumeRig.rig.run(2_000)
  resumeRig.move()
  resumeRig.rig.run(100)
  expect(resumeRig.core.seats.free.reservations.size).toBe(0)
})

it.each(['move', 'failover', 'restart'] as const)(
  'a player who is kicked in the last tick before a %s stays out',
  { tags: ['long'] },
  async (way) => {
    const resumeRig = new ResumeRig()
    await resumeRig.join('ann')
    const { player } = await resumeRig.join('bob')
    // The seat becomes free in the tick after the kick, which this shard never runs.
    resumeRig.core.seats.enterAndLeave = () => {}
    resumeRig.room.call(() => resumeRig.room.kick(player, 'Go home.'))
    resumeRig.rig.run(100)
    await WAYS[way].go(resumeRig)
    // After a restart, the room first waits for its players.
    resumeRig.rig.run(2_500)
    expect([...resumeRig.room.players.keys()]).toEqual([1])
  },
)

it('a match that is upgraded twice between two ticks keeps its players', async () => {
  const resumeRig = new ResumeRig(yardGame({ build: 'two' }))
  const { client } = await resumeRig.join('ann')
  resumeRig.move()
  const { tick } = resumeRig.core.match
  resumeRig.move(resumeRig.rig.shards[0])
  expect([resumeRig.owner, resumeRig.core.match.tick, resumeRig.room.players.size]).toEqual([
    resumeRig.rig.shards[0],
    tick,
    1,
  ])
  const again = resumeRig.owner.server.connect()
  again.hello({ room: 'main', resume: client.welcome.resume, epoch: client.welcome.epoch })
  resumeRig.rig.run(100)
  expect([again.closed, again.welcome?.playerId]).toEqual([undefined, client.welcome.playerId])
})
