/**
 * Tests the last moment of a match: pages see and hear what happened in the tick in which the rules closed the room, or
 * removed the player, before `onClose`.
 */
import type { Room as PageRoom } from '@tickmesh/client'
import type { Room, Rules } from '@tickmesh/server'
import { RoomHost } from '@tickmesh/server/host'
import { axis, button, defineGame, fixed, press, text } from '@tickmesh/shared'
import { createLinkPair, type Link, type ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'

const place = () => fixed(-10_000, 10_000, 1 / 256)
const game = defineGame({
  id: 'last-goal',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 4,
  input: { move: axis(), shout: press(), sing: button() },
  events: { goal: { x: place() }, shout: { x: place() } },
  messages: { toClient: { result: { text: text(20) } } },
  attributes: { room: { score: 0 } },
  entities: {
    runner: {
      max: 4,
      fields: { x: place() },
      step(runner, input, ctx) {
        runner.x += input.move * 4
        if (input.shout > 0) ctx.emit('shout', { x: runner.x })
      },
    },
    ball: {
      max: 1,
      fields: { x: place() },
      motion(ball) {
        ball.x += 5
      },
    },
    cup: { max: 1, fields: { x: place() } },
  },
})
type Goal = ShapeOf<typeof game>

const LINKS: readonly (readonly [string, Path])[] = [
  ['a WebSocket', { rttMs: 100, jitterMs: 20 }],
  ['a WebSocket that is often held up', { rttMs: 100, jitterMs: 20, loss: 0.1 }],
  ['datagrams, a fifth of which gets lost', { rttMs: 100, jitterMs: 20, loss: 0.2, ordered: false }],
]

/** Does everything that rules can do in one tick, so that the tests can see whether pages get it. */
function finish(room: Room<Goal>): void {
  room.call(() => {
    room.emit('goal', { x: 7 })
    room.spawn('cup', { x: 9 })
    room.setAttributes({ score: 1 })
    room.broadcast('result', { text: 'won' })
  })
}

/** The ticks `endTick` are those in which the rules end the match, one after the other in different matches. */
const rulesWith = (end: (room: Room<Goal>) => void, endTick: number): Rules<Goal> => ({
  onJoin(room, { seat }) {
    room.spawn('runner', { owner: seat, x: seat })
    if (room.world.ball.count === 0) room.spawn('ball')
  },
  onTick(room) {
    if (room.tick !== endTick) return
    finish(room)
    end(room)
  },
})

function witness(room: PageRoom<Goal>) {
  const heard: string[] = []
  const seen = { ball: 0, cup: 0, frames: 0 }
  room.onEvent('goal', ({ x }) => heard.push(`goal ${x}`))
  room.onEvent('shout', ({ x }) => heard.push(`shout ${x}`))
  room.onEventWithdrawn('shout', ({ x }) => heard.push(`withdrawn ${x}`))
  room.onMessage('result', ({ text }) => heard.push(text))
  room.onAttributes(() => {
    if (room.attributes.score > 0) heard.push('score')
  })
  room.onStall(({ kind }) => heard.push(kind))
  room.onClose(({ code }) => heard.push(code))
  room.onFrame((view) => {
    seen.frames++
    seen.cup = view.cup.count
    for (const { x } of view.ball) seen.ball = x
  })
  return { room, heard, seen }
}

const sorted = (heard: readonly string[]) => [...heard.slice(0, -1).sort(), heard.at(-1)]
const ALL = ['goal 7', 'score', 'won']

describe('what happens in the last tick of a match', () => {
  for (const [name, path] of LINKS)
    for (const displayHz of [60, 0])
      it.each([120, 121, 122])(
        `is seen and heard before onClose, over ${name}, ${displayHz === 0 ? 'without' : 'with'} a display, in tick %i`,
        { tags: ['long'] },
        async (endTick) => {
          const lab = new Lab({ game, rules: rulesWith((room) => room.close(), endTick), seed: endTick })
          const pages = [witness(await lab.join({ path, displayHz })), witness(await lab.join({ path, displayHz }))]
          await lab.run(3_000)
          for (const { room, heard, seen } of pages) {
            expect(sorted(heard)).toEqual([...ALL, 'ROOM_CLOSED'])
            expect(seen.cup).toBe(1)
            // The ball moves by 5 in each tick since tick 1 or 2.
            expect(seen.ball).toBeGreaterThanOrEqual((endTick - 10) * 5)
            expect([...room.debug.server.ball].map(({ x }) => x)).toEqual([seen.ball])
          }
        },
      )

  it('reaches a player whom the rules remove in this tick', { tags: ['long'] }, async () => {
    for (const endTick of [120, 121, 122]) {
      const end = (room: Room<Goal>) => {
        const second = room.players.get(2)
        if (second !== undefined) room.kick(second, 'You lost.')
        expect(second?.connected).toBe(false)
      }
      const lab = new Lab({ game, rules: rulesWith(end, endTick), seed: 1 })
      const path = { rttMs: 80 }
      const pages = [witness(await lab.join({ path })), witness(await lab.join({ path }))]
      await lab.run(3_000)
      expect(sorted(pages[1]?.heard ?? [])).toEqual([...ALL, 'KICKED'])
      expect(pages[1]?.seen.cup).toBe(1)
      expect(pages[0]?.room.players.size).toBe(1)
    }
  })

  it('reaches a player whom the rules remove between two ticks, with what they said before', async () => {
    const lab = new Lab({ game, rules: rulesWith(() => {}, -1), seed: 1 })
    const { heard, seen } = witness(await lab.join({ path: { rttMs: 80 } }))
    await lab.run(500)
    const room = [...lab.host.rooms.values()][0]
    const player = room?.players.get(1)
    if (room === undefined || player === undefined) throw new Error('there is no player')
    finish(room)
    room.call(() => room.kick(player, 'You lost.'))
    await lab.run(500)
    expect(sorted(heard)).toEqual([...ALL, 'KICKED'])
    expect(seen.cup).toBe(1)
    expect(room.players.size).toBe(0)
  })

  it('reaches pages whose server stops', async () => {
    for (const ms of [2_000, 2_017, 2_034]) {
      const lab = new Lab({ game, rules: rulesWith(() => {}, 122), seed: 1 })
      const { heard, seen } = witness(await lab.join({ path: { rttMs: 80 } }))
      await lab.runUntil(() => [...lab.host.rooms.values()][0]?.tick === 122, ms)
      lab.host.close()
      await lab.run(500)
      expect(sorted(heard)).toEqual([...ALL, 'SERVER_STOPPING'])
      expect(seen.cup).toBe(1)
    }
  })

  for (const spectateMs of [0, 1_000])
    it.each([180, 181, 182])(
      `reaches spectators, who see it ${spectateMs} ms later, in tick %i`,
      { tags: ['long'] },
      async (endTick) => {
        const rules = rulesWith((room) => room.close(), endTick)
        const lab = new Lab({ game, rules, seed: 1, spectators: {} })
        await lab.join({ path: { rttMs: 50 } })
        const { heard, seen } = witness(await lab.join({ path: { rttMs: 50 }, spectateMs }))
        await lab.run(4_000 + spectateMs)
        expect(sorted(heard)).toEqual([...ALL, 'ROOM_CLOSED'])
        expect(seen.cup).toBe(1)
      },
    )

  it('reaches a player who came a moment before', async () => {
    for (let endTick = 8; endTick < 16; endTick++) {
      const lab = new Lab({ game, rules: rulesWith((room) => room.close(), endTick), seed: 1 })
      const { heard } = witness(await lab.join({ path: { rttMs: 100 } }))
      await lab.run(1_000)
      expect(heard.slice(-3)).toEqual(expect.arrayContaining(['goal 7', 'ROOM_CLOSED']))
    }
  })

  it('takes no longer than the screen is behind, and ends at once for a player who leaves meanwhile', async () => {
    const lab = new Lab({ game, rules: rulesWith((room) => room.close(), 120), seed: 1 })
    const { room, heard, seen } = witness(await lab.join({ path: { rttMs: 100 } }))
    const other = witness(await lab.join({ path: { rttMs: 100 } }))
    let endedMs = 0
    room.onMessage('result', () => {
      endedMs = lab.scheduler.now()
    })
    await lab.runUntil(() => endedMs > 0, 3_000)
    await lab.runUntil(() => !room.open, 1_000)
    expect(lab.scheduler.now() - endedMs).toBeLessThan(160)
    expect(lab.scheduler.now() - endedMs).toBeGreaterThan(20)
    const { frames } = seen
    await lab.run(500)
    expect([seen.frames, heard.at(-1)]).toEqual([frames, 'ROOM_CLOSED'])
    expect(other.heard).toHaveLength(4)
  })

  it('withdraws what the page predicted for the time after the end, and plays no press from then on', async () => {
    const lab = new Lab({ game, rules: rulesWith((room) => room.close(), 120), seed: 1 })
    const { room, heard } = witness(await lab.join({ path: { rttMs: 100 } }))
    await lab.runUntil(() => room.tick >= 122, 3_000)
    room.press('shout')
    room.onMessage('result', () => queueMicrotask(() => room.press('shout')))
    await lab.run(1_000)
    expect(heard.filter((each) => /shout|withdrawn/.test(each))).toEqual(['shout 1', 'withdrawn 1'])
  })

  it('is heard in a page that draws nothing, because it is hidden', async () => {
    const lab = new Lab({ game, rules: rulesWith((room) => room.close(), 120), seed: 1 })
    const { heard } = witness(await lab.join({ path: { rttMs: 100 }, displayHz: 0.01 }))
    await lab.run(3_000)
    expect(sorted(heard)).toEqual([...ALL, 'ROOM_CLOSED'])
  })

  it('is not lost if the server dies then, and a standby ends the match', { tags: ['long'] }, async () => {
    for (const endTick of [120, 121, 122]) {
      const rules = rulesWith((room) => room.close(), endTick)
      const lab = new Lab({ game, rules, seed: 1 })
      const { scheduler } = lab
      const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
      const second = new RoomHost(game, rules, { timer, seed: 2 })
      const records: Parameters<ReturnType<typeof second.runner.openReplica>['append']>[0][] = []
      const standby = {
        heldTick: endTick - 1,
        urls: [],
        append: (record: (typeof records)[number]) => void records.push(record),
      } as const
      const core = lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
      const replica = second.runner.openReplica(core.backup.keyframe())
      let isDead = false
      const tapServer = (link: Link): Link => {
        if (!isDead) return link
        second.accept(link)
        return createLinkPair(scheduler)[0]
      }
      const path = { rttMs: 60 }
      const { heard, seen } = witness(await lab.join({ path, tapServer, redials: () => path }))
      await lab.runUntil(() => core.match.tick === endTick, 3_000)
      expect(heard).toEqual([])
      isDead = true
      lab.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: 'The server died.' })
      for (const record of records) replica.append(record)
      second.runner.restoreRoom(
        'main',
        { epoch: [1, 2, 1], created: {}, standby: { ...standby, heldTick: Infinity } },
        replica,
      )
      await lab.run(3_000)
      expect(sorted(heard)).toEqual([...ALL, 'ROOM_CLOSED'])
      expect(seen.cup).toBe(1)
    }
  })
})
