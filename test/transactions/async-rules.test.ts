/** Only synchronous code changes a room. In virtual time, with production's settings. */
import { defineCharacter, defineGame, int, NetError, request } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const game = defineGame({
  id: 'async-rules',
  tickRate: 10,
  input: {},
  entities: { hero: { fields: { gold: int(0, 999), mood: int(0, 99) } } },
  attributes: { room: { marks: 0 } },
  messages: { toServer: { act: request({}, { done: int(0, 9) }) }, toClient: { note: { n: int(0, 9) } } },
})
const bag = defineCharacter({ initial: { gold: 10, swords: 0, quests: [{ isDone: false }] } })
const DONE = { done: 1 }

function fail() {
  throw new Error('on purpose')
}

/** `act` handles the request. `backend()` waits until the test calls `answer`. */
async function shop(act, more = {}, options = {}) {
  const [lines, calls, notes] = [[], [], []]
  let waiting = Promise.withResolvers()
  const backend = () => waiting.promise
  const rules = {
    character: bag,
    savedFields: { hero: ['gold'] },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    effects: { audit: ({ data }) => void calls.push(data) },
    messages: { act: (room, player) => act({ room, player, hero: room.world.hero.ownedBy(player.seat), backend }) },
    ...more,
  }
  const lab = new Lab({ game, rules, seed: 1, development: false, log: (line) => lines.push(line), ...options })
  const enter = (auth) => lab.join({ auth, path: { rttMs: 10 }, displayHz: 0 })
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  ann.onMessage('note', ({ n }) => notes.push(n))
  const room = lab.host.rooms.get('main')
  const outcomes = []
  return {
    lab,
    room,
    calls,
    notes,
    outcomes,
    ann,
    enter,
    events: () => lines.filter(({ level }) => level !== 'info').map(({ event }) => event),
    logged: () => lines.map(({ error }) => error?.stack ?? error).join(),
    errors: () => lines.filter(({ level }) => level === 'error').map(({ message }) => message),
    async ask(...players) {
      for (const name of players) {
        const asked = { ann, bob }[name].request('act', {})
        asked.then(
          () => outcomes.push(`${name} answered`),
          () => outcomes.push(`${name} failed`),
        )
      }
      await lab.run(400)
    },
    async answer() {
      const { resolve } = waiting
      waiting = Promise.withResolvers()
      resolve()
      await lab.run(400)
    },
    has: (seat = 1) => ({ ...bag.of(room.players.get(seat)), mood: room.world.hero.ownedBy(seat).mood }),
  }
}

const UNTOUCHED = { gold: 10, swords: 0, mood: 0, quests: [{ isDone: false }] }
const TRADED = { ...UNTOUCHED, gold: 2, swords: 1, mood: 7 }

function trade({ room, player, hero }) {
  hero.gold -= 8
  hero.mood = 7
  bag.change(player, (own) => own.swords++)
  room.attributes.marks++
  room.broadcast('note', { n: 1 })
  room.effect('audit', player.seat)
  return DONE
}

const later = (write) => async (given) => {
  await given.backend()
  return () => write(given)
}

describe('the function that an async rule returns', () => {
  it('runs in a tick, and its result is the response', async () => {
    const inTick = []
    const { ask, answer, has, outcomes, calls, notes, lab } = await shop(
      later((given) => {
        inTick.push(lab.host.runner.roomNamed('main').match.inTick)
        return trade(given)
      }),
    )
    await ask('ann')
    expect([has(), outcomes]).toEqual([UNTOUCHED, []])
    await answer()
    expect([has(), outcomes, calls, notes, inTick]).toEqual([TRADED, ['ann answered'], [1], [1], [true]])
  })

  it.each([
    ['throws', fail],
    ['returns a response that does not fit', () => ({ done: 10 })],
    ['returns a promise', async () => DONE],
  ])('is undone if it %s, and the one that the same promise wakes is not', async (_, end) => {
    const act = later((given) => trade(given) && (given.player.seat === 1 ? end() : DONE))
    const { ask, answer, has, outcomes, calls, room } = await shop(act)
    await ask('ann', 'bob')
    await answer()
    expect([has(1), has(2), calls, room.attributes.marks]).toEqual([UNTOUCHED, TRADED, [2], 1])
    expect(outcomes.sort()).toEqual(['ann failed', 'bob answered'])
  })

  it('does not run once the room has ended', async () => {
    const { ask, answer, calls, room, lab, events } = await shop(later(({ room }) => room.effect('audit', 1)))
    await ask('ann')
    room.call(() => room.close())
    await lab.run(400)
    await answer()
    expect([calls, events()]).toEqual([[], ['hook-outlived-room']])
  })

  it('is an error in onDispose, which says what to write', async () => {
    const onDispose = async (room) => () => room.effect('audit', 1)
    const { calls, room, lab, errors } = await shop(fail, { onDispose })
    room.call(() => room.close())
    await lab.run(400)
    expect([calls, errors()]).toEqual([[], [expect.stringContaining('Remove `async`')]])
  })

  it.each([
    ['writes to', (_room, hero) => Object.assign(hero, { mood: 7 })],
    ['despawns', (room, hero) => room.despawn(hero)],
  ])("is undone if it %s an entity of its player's seat, which a new player has", async (_, write) => {
    const { ann, enter, ask, answer, has } = await shop(async ({ room, player, backend }) => {
      await backend()
      return () => write(room, room.world.hero.ownedBy(player.seat)) ?? DONE
    })
    await ask('ann')
    ann.leave()
    await ask()
    expect((await enter('cat')).seat).toBe(1)
    await answer()
    expect(has(1)).toEqual(UNTOUCHED)
  })

  it('is an error in onLeave if it changes the character, which says what to write', async () => {
    const onLeave = async (_room, player) => () => bag.change(player, (own) => own.swords++)
    const { ann, ask, errors } = await shop(() => DONE, { onLeave })
    ann.leave()
    await ask()
    expect(errors()).toEqual([expect.stringContaining('In `onLeave`, remove `async`')])
  })

  it('does not run if its timer was cancelled meanwhile', async () => {
    const { promise, resolve } = Promise.withResolvers()
    const mark = async (room, by) => promise.then(() => () => (room.attributes.marks += by))
    const { room, lab } = await shop(fail, { timers: { mark } })
    room.call(() => [1, 2].map((by) => room.schedule('mark', 0, by)))
    await lab.run(400)
    expect(room.call(() => room.unschedule('mark', 1))).toBe(true)
    resolve()
    await lab.run(400)
    expect([room.attributes.marks, room.call(() => room.unschedule('mark'))]).toEqual([2, false])
  })
})

describe('a call that has written and returns a promise', () => {
  const forms = {
    'an async function that awaits nothing': async (given) => trade(given),
    'an async function that writes before it waits': async (given) => trade(given) && given.backend().then(() => DONE),
    'a plain function': (given) => Promise.resolve(trade(given)),
    'a function that returns a thenable': (given) => trade(given) && Object.create(Promise.resolve(DONE)),
    'a function that returns its save': (given) => trade(given) && given.room.save().then(() => DONE),
    'a function whose helper refuses': async (given) => {
      trade(given)
      throw new NetError('REQUEST_REFUSED', 'Sold out.')
    },
  }

  it.each(Object.entries(forms))('is undone, and the error shows the right form: %s', async (_, act) => {
    const { ask, answer, has, outcomes, calls, notes, errors } = await shop(act)
    await ask('ann')
    await answer()
    expect([has(), outcomes, calls, notes]).toEqual([UNTOUCHED, ['ann failed'], [], []])
    expect(errors()).toEqual([expect.stringContaining('return () => room.spawn')])
  })

  it('has the line of its first write in development', async () => {
    const { ask, logged } = await shop(async (given) => trade(given), {}, { development: true })
    await ask('ann')
    expect(logged()).toMatch(/at trade \(.*async-rules\.test\.ts/)
  })

  it('may have drawn a random number', async () => {
    const { ask, outcomes } = await shop(async ({ room }) => ({ done: Math.floor(room.random() * 9) }))
    await ask('ann')
    expect(outcomes).toEqual(['ann answered'])
  })
})

it('a synchronous rule that returns a function is refused, because the function may be meant for later', async () => {
  const { ask, has, errors } = await shop((given) => () => trade(given))
  await ask('ann')
  expect([has(), errors()]).toEqual([UNTOUCHED, [expect.stringContaining('only an `async` rule')]])
})

describe('outside a call', () => {
  it('a write after an await throws, and fails its request', async () => {
    const { ask, answer, has, outcomes, errors } = await shop((given) => given.backend().then(() => trade(given)))
    await ask('ann')
    await answer()
    expect([has(), outcomes, errors()]).toEqual([UNTOUCHED, ['ann failed'], [expect.stringContaining('room.call')]])
  })

  it('room.call writes at once, returns its result, and is undone by a throw or a promise', async () => {
    const { room, has, lab, calls } = await shop(fail)
    const given = { room, player: room.players.get(1), hero: room.world.hero.ownedBy(1) }
    expect(() => room.call(() => trade(given) && fail())).toThrow('on purpose')
    expect(() => room.call(async () => trade(given))).toThrow('must finish at once')
    expect(has()).toEqual(UNTOUCHED)
    expect([room.call(() => trade(given)), has()]).toEqual([DONE, TRADED])
    await lab.run(400)
    expect(calls).toEqual([1])
  })

  it('room.call refuses a room that moves, or has moved', async () => {
    const { room, lab } = await shop(fail)
    const mark = () => room.call(() => room.attributes.marks++)
    const running = lab.host.runner.roomNamed('main')
    running.lifecycle.stop()
    expect(mark).toThrow(expect.objectContaining({ code: 'NOT_READY' }))
    running.abandon({ code: 'MOVED', message: '' })
    expect(mark).toThrow(expect.objectContaining({ code: 'BAD_STATE' }))
    expect(() => room.attributes.marks++).toThrow('outside a call')
  })
})

it('the response of a call that asks for a save waits for the database', async () => {
  const held = []
  let isSlow = false
  const tapDatabase = (store) => ({
    ask: (name, ...rest) =>
      isSlow && name === 'save' ? held.push(() => store.ask(name, ...rest)) : store.ask(name, ...rest),
  })
  const act = (given) => {
    void given.room.save()
    return trade(given)
  }
  const { ask, has, outcomes, lab } = await shop(act, {}, { tapDatabase })
  isSlow = true
  await ask('ann')
  expect([has(), outcomes]).toEqual([TRADED, []])
  isSlow = false
  for (const save of held) save()
  await lab.run(400)
  expect(outcomes).toEqual(['ann answered'])
})

it.each([
  ['a property', (own) => (own.swords = 1)],
  ['a property, to the same value', (own) => (own.swords = 0)],
  ['a nested object', (own) => (own.quests[0].isDone = true)],
  ['an array', (own) => own.quests.pop()],
  ['a key, by delete', (own) => delete own.quests],
])('a write to a draft after its change throws, and undoes the call: %s', async (_, write) => {
  const { ask, has, errors } = await shop(({ player }) => {
    write(bag.change(player, (own) => Object.assign(own, { gold: 60 })))
    return DONE
  })
  await ask('ann')
  expect([has(), errors()]).toEqual([UNTOUCHED, [expect.stringContaining('after its `change` had ended')]])
})
