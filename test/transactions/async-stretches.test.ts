/** Each stretch between two `await`s of the rules is a transaction. In virtual time, with production's settings. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { failTick } from '../../server/test/room/fail-tick.ts'

const game = defineGame({
  id: 'stretches',
  tickRate: 10,
  input: {},
  entities: { hero: { fields: { gold: int(0, 999), mood: int(0, 99) } } },
  attributes: { room: { marks: 0 } },
  messages: { toServer: { act: request({}, { done: int(0, 9) }) }, toClient: { note: { n: int(0, 9) } } },
})
const bag = defineCharacter({ initial: { gold: 10, swords: 0 } })
const DONE = { done: 1 }

function fail() {
  throw new Error('on purpose')
}

/** `act` handles the request. `backend()` waits until the test calls `answer`. */
async function shop(act, more = {}, options = {}) {
  const [lines, calls, notes] = [[], [], []]
  let waiting = resolvers()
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
      waiting = resolvers()
      resolve()
      await lab.run(400)
    },
    has: (seat = 1) => ({ ...bag.of(room.players.get(seat)), mood: room.world.hero.ownedBy(seat).mood }),
  }
}

function resolvers() {
  const made = {}
  made.promise = new Promise((resolve) => Object.assign(made, { resolve }))
  return made
}

function trade({ room, player, hero }) {
  hero.gold -= 8
  hero.mood++
  bag.change(player, (own) => void own.swords++)
  room.setAttributes({ marks: room.attributes.marks + 1 })
  room.effect('audit', player.seat)
  room.send(player, 'note', { n: 1 })
}

const UNTOUCHED = { gold: 10, swords: 0, mood: 0 }
const TRADED = { gold: 2, swords: 1, mood: 1 }

describe('a stretch that throws', () => {
  it.each([
    [
      'the first',
      async (at) => {
        trade(at)
        fail()
      },
    ],
    [
      'a later one',
      async (at) => {
        await at.backend()
        trade(at)
        fail()
      },
    ],
    [
      'a callback of then',
      (at) =>
        at.backend().then(() => {
          trade(at)
          fail()
        }),
    ],
    [
      'one of a nested function',
      async (at) => {
        const inner = async () => {
          await at.backend()
          trade(at)
          fail()
        }
        const outer = async () => ({ ...(await inner()) })
        return await outer().finally(() => {})
      },
    ],
    [
      'one whose answer does not fit',
      async (at) => {
        await at.backend()
        trade(at)
        return { done: 77 }
      },
    ],
  ])('has changed nothing: %s', async (_, act) => {
    const { ask, answer, has, room, calls, notes, outcomes, errors } = await shop(act)
    await ask('ann')
    await answer()
    expect([has(), room.attributes.marks, calls, notes]).toEqual([UNTOUCHED, 0, [], []])
    expect([outcomes, errors().length]).toEqual([['ann failed'], 1])
  })

  it('leaves the stretches before it', async () => {
    const { ask, answer, has } = await shop(async (at) => {
      at.hero.mood = 5
      await at.backend()
      at.hero.mood = 6
      await at.backend()
      trade(at)
      fail()
    })
    await ask('ann')
    await answer()
    await answer()
    expect(has()).toEqual({ ...UNTOUCHED, mood: 6 })
  })

  it.each([1, 2])('costs nothing for another function that the same promise wakes, if seat %i throws', async (seat) => {
    const { ask, answer, has, calls } = await shop(async (at) => {
      await at.backend()
      trade(at)
      return at.player.seat === seat ? fail() : DONE
    })
    await ask('ann', 'bob')
    await answer()
    expect([has(seat), has(3 - seat), calls]).toEqual([UNTOUCHED, TRADED, [3 - seat]])
  })

  it('is not seen by another function that the same promise wakes, and that reads before it writes', async () => {
    const { ask, answer, has } = await shop(async ({ room, player, backend }) => {
      const hero = room.world.hero.ownedBy(1)
      await backend()
      hero.gold += player.seat === 1 ? 50 : 1
      return player.seat === 1 ? fail() : DONE
    })
    await ask('ann', 'bob')
    await answer()
    expect(has(1).gold).toBe(11)
  })

  it('does not fail another function that the same promise wakes, if it is refused only when it ends', async () => {
    const { ask, answer, has, outcomes } = await shop(async ({ room, player, hero, backend }) => {
      await backend()
      hero.mood = 5
      if (player.seat === 1) room.attributes.marks = 'x'.repeat(1_000_000)
      return DONE
    })
    await ask('ann', 'bob')
    await answer()
    expect([has(1).mood, has(2).mood, outcomes.toSorted()]).toEqual([0, 5, ['ann failed', 'bob answered']])
  })

  it('does not let another function await after a change of saved data', async () => {
    const { ask, answer, has } = await shop(async ({ hero, player, backend }) => {
      await backend()
      if (player.seat === 1) fail()
      hero.gold -= 8
      await backend()
      return DONE
    })
    await ask('ann', 'bob')
    await answer()
    expect(has(2)).toEqual(UNTOUCHED)
  })

  it('fails a function that has built on it before its error was known', async () => {
    const { ask, answer, has, room, outcomes } = await shop(async (at) => {
      const inner = async () => {
        await at.backend()
        trade(at)
        return at.player.seat === 1 ? fail() : DONE
      }
      return await inner()
    })
    await ask('ann', 'bob')
    await answer()
    expect([has(1), has(2), room.attributes.marks]).toEqual([UNTOUCHED, UNTOUCHED, 0])
    expect(outcomes.toSorted()).toEqual(['ann failed', 'bob failed'])
  })

  it('of a helper that fails at once is committed by the first await, unless it has changed saved data', async () => {
    const { ask, has, room, outcomes } = await shop(async (at) => {
      const helper = async () => {
        if (at.player.seat === 1) trade(at)
        else at.room.setAttributes({ marks: 7 })
        fail()
      }
      return await helper()
    })
    await ask('ann', 'bob')
    expect([has(1), has(2), room.attributes.marks]).toEqual([UNTOUCHED, UNTOUCHED, 7])
    expect(outcomes.toSorted()).toEqual(['ann failed', 'bob failed'])
  })

  it('is undone in an idle room, and in a timer', async () => {
    const timers = {
      later: async (room) => {
        await gate.promise
        room.world.hero.at(0).mood++
        fail()
      },
    }
    const gate = resolvers()
    const { ask, lab, has } = await shop(
      ({ room }) => {
        room.schedule('later', 0)
        return DONE
      },
      { timers },
    )
    await ask('ann')
    await lab.run(5_000)
    gate.resolve()
    await lab.run(400)
    expect(has()).toEqual(UNTOUCHED)
  })
})

describe('a stretch that changes saved data', () => {
  const pays = {
    'a character': ({ player }) => bag.change(player, (own) => Object.assign(own, { gold: 2 })),
    'a saved field': ({ hero }) => Object.assign(hero, { gold: 2 }),
  }
  const places = Object.keys(pays).flatMap((what) => [0, 1].map((awaits) => [what, awaits]))

  it.each(places)('and then awaits is undone, and so is its rest: %s, after %i awaits', async (what, awaits) => {
    const { ask, answer, has, outcomes, errors } = await shop(async (at) => {
      if (awaits > 0) await at.backend()
      pays[what](at)
      await at.backend()
      bag.change(at.player, (own) => void own.swords++)
      return DONE
    })
    await ask('ann')
    if (awaits > 0) await answer()
    expect([has(), outcomes]).toEqual([UNTOUCHED, ['ann failed']])
    await answer()
    expect([has(), errors()]).toEqual([UNTOUCHED, [expect.stringContaining('rules.answers')]])
  })

  it.each(places)('may await its own save: %s, after %i awaits', async (what, awaits) => {
    const { ask, answer, has, outcomes } = await shop(async (at) => {
      if (awaits > 0) await at.backend()
      pays[what](at)
      await at.room.save()
      at.hero.mood++
      return DONE
    })
    await ask('ann')
    await answer()
    expect([has(), outcomes]).toEqual([{ gold: 2, swords: 0, mood: 1 }, ['ann answered']])
  })

  it('may be changed after that save has begun', async () => {
    const { ask, has } = await shop(({ hero, room }) => {
      const saved = room.save().then(() => DONE)
      hero.gold -= 8
      return saved
    })
    await ask('ann')
    expect(has().gold).toBe(2)
  })

  it('must await that save, and not only begin it', async () => {
    const { ask, has, outcomes } = await shop(async ({ hero, room, backend }) => {
      hero.gold -= 8
      void room.save()
      await backend()
    })
    await ask('ann')
    expect([has(), outcomes]).toEqual([UNTOUCHED, ['ann failed']])
  })

  it.each([
    ['an attribute', (room) => void room.attributes.marks++],
    ['an entity without an owner', (room) => void room.world.hero.ownedBy(0).mood++],
    ['a new one', (room) => void room.spawn('hero')],
    ['a despawned one', (room) => room.despawn(room.world.hero.ownedBy(0))],
  ])('includes a persistent world, except in onCreate: %s', async (_, write) => {
    async function onCreate(room) {
      room.spawn('hero')
      await null
    }
    async function act({ room, backend }) {
      write(room)
      await backend()
    }
    const { ask, room, outcomes } = await shop(act, { lasting: true, onCreate })
    await ask('ann')
    const unowned = [...room.world.hero].filter(({ owner }) => owner === 0).map(({ mood }) => mood)
    expect([outcomes, room.attributes.marks, unowned]).toEqual([['ann failed'], 0, [0]])
  })

  it('counts if it is the last, also through nested functions and for many players at once', async () => {
    const { ask, answer, has, outcomes, calls, notes } = await shop(async (at) => {
      const inner = async () => {
        await at.backend()
        trade(at)
        return DONE
      }
      return await inner().finally(() => {})
    })
    await ask('ann', 'bob')
    await answer()
    expect([has(1), has(2), calls, notes]).toEqual([TRADED, TRADED, [1, 2], [1]])
    expect(outcomes.toSorted()).toEqual(['ann answered', 'bob answered'])
  })
})

it('a stretch that throws in a room that has failed meanwhile gives up no effect, and stops no timer', async () => {
  let fails = false
  const onTick = () => fails && failTick()
  const act = async (at) => {
    const [timer] = [1, 2].map((n) => at.room.schedule('ring', 2_000, n))
    await at.backend()
    at.room.effect('audit', 1)
    at.room.unschedule('ring', 2)
    timer.cancel()
    fail()
  }
  const rung = []
  const timers = { ring: (_room, n) => void rung.push(n) }
  const { ask, answer, lab, errors } = await shop(act, { onTick, timers }, { rewindsRooms: true })
  await ask('ann')
  fails = true
  await lab.runUntil(() => errors().length > 0, 400)
  fails = false
  await answer()
  await lab.run(3_000)
  expect([rung, errors().filter((message) => message.includes('audit'))]).toEqual([[1, 2], []])
})

it('code outside any call changes the room at once, also while a function waits or has failed', async () => {
  const { ask, answer, has, room } = await shop(async (at) => {
    trade(at)
    await at.backend()
    return DONE
  })
  await ask('ann')
  room.world.hero.at(0).mood = 7
  await answer()
  expect(has()).toEqual({ ...UNTOUCHED, mood: 7 })
})
