/** A press with values is applied once, in order, and with the values of its own moment, whatever the network does. */
import { defineGame, int, openJournal, ownerOnly, press, Replay } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { defineBots } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { randomPlayer } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { type Clicks, clicks, placeOf, placesUpTo, sumUpTo, watchClicks } from '../games/clicks-game.ts'
import { FrozenLink } from './frozen-link.ts'

const CLICKS = 300
const AIM_STEP = (2 * Math.PI) / 4_096

/** Clicks every 150 ms: with values, and with a held goal and a held aim beside plain presses. */
async function clickAway(path: Path, seed: number, server: { maxInputWaitMs?: number } = {}) {
  const { rules, went, walked, fired } = watchClicks()
  const lab = new Lab<Clicks>({ game: clicks, rules, seed, development: false, ...server })
  let goal = 0
  const room = await lab.join({ path, displayHz: 0, sample: () => ({ goal, aim: goal * AIM_STEP }) })
  await lab.run(2_000)
  for (goal = 1; goal <= CLICKS; goal++) {
    room.press('go', placeOf(goal))
    room.press('walk')
    room.press('fire')
    await lab.run(150)
  }
  await lab.run(2_000)
  // A press that got the value of a later one has the same value as that one.
  const astray = (values: readonly number[]) => values.length - new Set(values).size
  const { refusedPresses, droppedPresses } = room.stats
  return { went, heldGoals: astray(walked), heldAims: astray(fired), lost: (refusedPresses + droppedPresses) / 3 }
}

describe('of 300 clicks', () => {
  it('at 1 % loss, none goes astray: neither with values, nor with a held goal or aim', {
    tags: ['long'],
  }, async () => {
    const { went, heldGoals, heldAims } = await clickAway({ rttMs: 100, jitterMs: 30, loss: 0.01 }, 1)
    expect({ heldGoals, heldAims }).toEqual({ heldGoals: 0, heldAims: 0 })
    expect(went).toEqual(placesUpTo(CLICKS))
  })

  it.each([
    { ordered: true, loss: 0.01, jitterMs: 50 },
    { ordered: true, loss: 0.05, jitterMs: 50 },
    { ordered: false, loss: 0.01, jitterMs: 50 },
    { ordered: false, loss: 0.05, jitterMs: 50 },
    { ordered: false, loss: 0.3, jitterMs: 100 },
  ])('each arrives with its values, or is refused as too late: %o', { tags: ['long'] }, async (path) => {
    const { went, lost } = await clickAway({ rttMs: 100, ...path }, 1)
    expect(went).toEqual(placesUpTo(CLICKS).filter(({ x }) => went.some((click) => click.x === x)))
    expect(went.length + lost).toBe(CLICKS)
    // After a gap in the datagrams, later presses wait until the client has filled it.
    expect(lost).toBeLessThan(path.loss > (path.ordered ? 0.01 : 0.05) ? 10 : 1)
  })

  it('none is refused at 30 % loss if the server does not wait for gaps', { tags: ['long'] }, async () => {
    const { went } = await clickAway({ rttMs: 100, ordered: false, loss: 0.3, jitterMs: 100 }, 1, { maxInputWaitMs: 0 })
    expect(went).toEqual(placesUpTo(CLICKS))
  })
})

describe('presses that the network holds up for 400 ms', () => {
  it.each([
    ['arrive together over a WebSocket', true, false, {}],
    ['are all lost as datagrams, and the server does not wait', false, false, { maxInputWaitMs: 0 }],
    // The client sends the lost inputs again up to 140 ms after the outage. The first press is then 540 ms old.
    ['are all lost as datagrams, and sent again', false, false, { maxRewindMs: 600 }],
    ['wait for a new connection', true, true, {}],
  ])('keep their values and their order if they %s', async (_how, ordered, isCut, server) => {
    const { rules, went } = watchClicks()
    const lab = new Lab<Clicks>({ game: clicks, rules, seed: 1, ...server })
    const path = { rttMs: 20, ordered }
    const uplink = new FrozenLink(!ordered)
    let first: Link | undefined
    const tapClient = (link: Link) => {
      first ??= link
      return link === first ? uplink.tap(link) : link
    }
    const room = await lab.join({ path, tapClient, redials: () => path })
    await lab.run(2_000)
    uplink.freeze()
    for (let n = 1; n <= 10; n++) {
      room.press('go', placeOf(n))
      await lab.run(isCut ? 20 : 40)
    }
    if (isCut) first?.close({ code: 'CONNECTION_LOST', message: 'the test cut the link.' })
    else uplink.thaw()
    await lab.run(2_000)
    expect(went).toEqual(placesUpTo(10))
    expect(room.stats).toMatchObject({ refusedPresses: 0, reconnects: isCut ? 1 : 0 })
  })
})

describe('a press with values', () => {
  it('is predicted, and two in one tick take a tick each', async () => {
    const { rules, went } = watchClicks()
    const match = testMatch(clicks, rules, { network: { rttMs: 300 } })
    const ann = await match.join()
    await match.run(2_000)
    const { ownCorrections } = ann.room.stats
    for (const place of placesUpTo(3)) ann.press('go', place)
    await match.run(70)
    expect(ann.own('hero')).toMatchObject({ ...placeOf(3), sum: sumUpTo(3) })
    expect(went).toEqual([])
    await match.run(1_000)
    expect(went).toEqual(placesUpTo(3))
    expect(ann.room.stats.ownCorrections).toBe(ownCorrections)
  })

  it('is dropped and counted if eight are waiting', async () => {
    const { rules, went } = watchClicks()
    const match = testMatch(clicks, rules)
    const ann = await match.join()
    await match.run(500)
    for (const place of placesUpTo(10)) ann.press('go', place)
    await match.run(1_000)
    expect(went).toEqual(placesUpTo(8))
    expect(ann.room.stats.droppedPresses).toBe(2)
  })

  it('comes from `sample`, from bots and from random players', async () => {
    const { rules, went } = watchClicks()
    const waiting = [placeOf(1), placeOf(2)]
    let hasClicked = false
    const bots = defineBots(clicks, {
      fill: 2,
      play() {
        const go = !hasClicked && placeOf(3)
        hasClicked = true
        return { go }
      },
    })
    const match = testMatch(clicks, rules, { bots })
    await match.join({ sample: () => ({ go: waiting.shift() }) })
    await match.run(1_000)
    expect(went.toSorted((a, b) => a.x - b.x)).toEqual(placesUpTo(3))
    await match.join({ sample: randomPlayer(clicks, 1) })
    await match.run(5_000)
    expect(new Set(went.map(({ x }) => x)).size).toBeGreaterThan(6)
  })

  it('replays from a recording', async () => {
    const match = testMatch(clicks, watchClicks().rules, { record: true, network: { jitterMs: 60, loss: 0.02 } })
    const ann = await match.join()
    for (const place of placesUpTo(20)) {
      ann.press('go', place)
      await match.run(30)
    }
    await match.run(1_000)
    const replay = new Replay(openJournal(match.recording(), clicks))
    let sum: unknown
    while (replay.step()) for (const hero of replay.world.byName.hero ?? []) sum = Reflect.get(hero, 'sum')
    expect(sum).toBe(sumUpTo(20))
  })

  it('changes no byte that another player or a spectator gets', async () => {
    const secret = defineGame({
      id: 'secret',
      predict: 'all',
      input: { go: press({ x: int(0, 999) }) },
      entities: {
        hero: {
          fields: { goal: ownerOnly(int(0, 999)) },
          step(hero, input) {
            if (input.go) hero.goal = input.go.x
          },
        },
      },
    })
    const received = async (x: number) => {
      const lab = new Lab({
        game: secret,
        spectators: {},
        rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
        seed: 1,
      })
      const bytes: string[] = []
      const tapServer = (link: Link): Link => {
        const send = link.send.bind(link)
        link.send = (lane, message) => {
          if (lane === 'datagram') bytes.push(message.join())
          send(lane, message)
        }
        return link
      }
      const path = { rttMs: 40 }
      const ann = await lab.join({ path })
      await lab.join({ path, tapServer })
      await lab.join({ path, tapServer, spectateMs: 0 })
      ann.press('go', { x })
      await lab.run(1_000)
      expect(lab.host.rooms.get('main')?.world.hero.ownedBy(ann.seat)?.goal).toBe(x)
      return bytes
    }
    const bytes = await received(7)
    expect(bytes.length).toBeGreaterThan(30)
    expect(await received(900)).toEqual(bytes)
  })

  it('says what is wrong with a call', async () => {
    const lab = new Lab<Clicks>({ game: clicks, rules: watchClicks().rules, seed: 1 })
    const room = await lab.join({ path: { rttMs: 20 }, development: true })
    const call = room.press as (name: string, given?: unknown) => void
    expect(() => call('go')).toThrow('the press "go" has values, but got none. Give an object with x, y.')
    expect(() => call('walk', { x: 1 })).toThrow('the press "walk" got values, but has none.')
    expect(() => call('go', { x: 10_000, y: 0 })).toThrow('input go.x is 10000, but the field allows 0 to 9999.')
  })
})
