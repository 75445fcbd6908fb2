/** An input runs whole, or not at all: the presses of a tick that runs late run in that tick, with its held inputs. */
import { axis, defineGame, int, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { InterruptibleConnection } from '../../tickmesh/src/testing/interruptible-connection.ts'
import { START, scriptedMatch, TICK_MS } from './late-inputs-rig.ts'
import { LateServer } from './late-server.ts'

const count = int(-9_999, 9_999)
const LONG = { tags: ['long'] }
const game = defineGame({
  id: 'whole-inputs',
  input: { run: axis(), jump: press(), use: press({ kind: int(0, 99) }) },
  commands: { did: { tick: count, x: count, jump: count, kind: count } },
  entities: {
    hero: {
      fields: { x: count, y: count },
      motion(me, { run }) {
        me.x += run
      },
      step(me, { jump, use }, ctx) {
        ctx.move(me)
        if (jump || use) ctx.command('did', { tick: ctx.tick - START, x: me.x, jump, kind: use?.kind ?? 0 })
      },
    },
  },
})

const PRESSES = { 7: { jump: 1 }, 8: { use: { kind: 1 } }, 13: { jump: 3, use: { kind: 2 } }, 40: { jump: 1 } }
const script = (tick) => ({ run: tick >= 5 && tick < 50 ? 1 : 0, ...PRESSES[tick] })
const WHOLE = [
  { tick: 7, x: 3, jump: 1, kind: 0 },
  { tick: 8, x: 4, jump: 0, kind: 1 },
  { tick: 13, x: 9, jump: 3, kind: 2 },
  { tick: 40, x: 36, jump: 1, kind: 0 },
]

async function play(link, client = {}) {
  const [did, suspicions] = [[], []]
  const rules = {
    rests: false,
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onSuspicion: (_room, _player, what) => void suspicions.push(what),
    commands: { did: (_room, { tick, x, jump, kind }) => void did.push({ tick, x, jump, kind }) },
  }
  const match = await scriptedMatch(game, rules, script, { link, client: { displayHz: 0, ...client } })
  const outcome = async () => {
    await match.until(300)
    return { did, suspicions, refused: match.player.stats.refusedPresses, corrections: match.corrections() }
  }
  return { ...match, outcome }
}

const UNHARMED = { did: WHOLE, suspicions: [], refused: 0, corrections: 0 }

describe.each(['ordered', 'delayed', 'lost'])('on a link of the kind %s', (link) => {
  const options = link === 'ordered' ? {} : LONG

  it.each([48, 110])('presses run in their own ticks after an uplink stall of %i ticks', options, async (ticks) => {
    const { stall, outcome } = await play(link)
    await stall(0, ticks)
    expect(await outcome()).toEqual(UNHARMED)
  })

  it.each([48, 80, 110])('they also do after a stall of %i ticks in both directions', LONG, async (ticks) => {
    const { stall, uplink, downlink, outcome } = await play(link)
    await stall(0, ticks, [uplink, downlink])
    const { suspicions, ...rest } = await outcome()
    // The screen has stood still, so the first views afterwards are too old, too. A bad network explains that.
    expect({ ...rest, suspicions: suspicions.filter(({ amount }) => amount > 0) }).toEqual(UNHARMED)
  })

  it('they also do on a new connection', LONG, async () => {
    const connection = new InterruptibleConnection({ rttMs: 40, ordered: link === 'ordered' })
    const { path, redials, tapClient } = connection
    const { room, until, outcome } = await play(link, { path, redials, tapClient })
    await until(0)
    connection.cut()
    await until(60)
    connection.mend()
    expect([await outcome(), room.stats.reconnects]).toEqual([UNHARMED, 1])
  })

  it.each([128, 200])('none of them runs if the server stops waiting in %i ticks', LONG, async (ticks) => {
    const { stall, outcome, world } = await play(link)
    await stall(0, ticks)
    expect(await outcome()).toMatchObject({ did: [], refused: 7 })
    expect(world.hero.at(0).x).toBe(0)
  })

  it('a press that is not sent yet when the client freezes runs in its own tick', LONG, async () => {
    const process = new LateServer()
    const { lab, room, until, outcome } = await play(link, { tapTimer: process.tapTimer })
    await until(0)
    room.client.sender.batchTicks = 6
    await lab.runUntil(() => room.client.prediction.inputTick >= START + 13, 1_000)
    await process.standsStill(() => lab.run(700))
    const { did, refused } = await outcome()
    expect([did.slice(0, 3), refused]).toEqual([WHOLE.slice(0, 3), 0])
  })
})

it.each([0, 1, 2])('a new tab keeps the seat that it takes %i ticks after a stall with presses', async (ticks) => {
  const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })
  // With `onTick`, the late ticks run only a few at a time.
  const rules = { onJoin, onTick() {}, commands: { did() {} } }
  const busy = (tick) => ({ run: tick > 2 ? 1 : 0, ...(tick > 20 && tick < 25 && { jump: 1 }) })
  const server = { authenticate: () => ({ id: 'ann' }) }
  const { lab, stall } = await scriptedMatch(game, rules, busy, { server, client: { displayHz: 0 } })
  await stall(0, 25)
  await lab.run(ticks * TICK_MS)
  const tab = await lab.join({ path: { rttMs: 2 }, room: 'main', displayHz: 0 })
  await lab.run(500)
  expect([tab.seat, tab.open]).toEqual([1, true])
})
