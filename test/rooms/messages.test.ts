/** The game's messages between real clients and a real server: many at once, and while links break or shards die. */
import { joinThrough } from '@tickmesh/client'
import { defineGame, fixed, int, SeededRandom, stick, text } from '@tickmesh/shared'
import { createLinkPair, type Link, type ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { TestHost } from '../../client-sdk/test/pond-lab.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { SECOND, twoShards } from '../../server/test/host/two-shards.ts'
import type { Walkers } from '../../server/test/test-game.ts'

const game = defineGame({
  id: 'builders',
  input: { move: stick() },
  messages: { toServer: { block: { n: int(0, 100_000), name: text(20) } }, toClient: { said: { n: int(0, 100_000) } } },
  entities: { builder: { max: 4, fields: { x: fixed(0, 100, 1 / 256) } } },
})
type Builders = ShapeOf<typeof game>

const ORDERED: Path = { rttMs: 60, jitterMs: 10, ordered: true }
const DATAGRAMS: Path = { rttMs: 60, jitterMs: 10, ordered: false, loss: 0.02 }
const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const
const numbersTo = (count: number) => Array.from({ length: count }, (_, n) => n)

async function build(seed: number, path: Path, redials: (n: number) => Path = () => path) {
  const built: number[] = []
  let dials = 0
  const links: Link[] = []
  const lab = new Lab<Builders>({
    game,
    seed,
    rules: { messages: { block: (_room, _player, { n }) => void built.push(n) } },
  })
  const room = await lab.join({
    path,
    redials: () => redials(dials++),
    tapServer: (link) => {
      links.push(link)
      return link
    },
  })
  const ends: string[] = []
  room.onClose(({ code }) => ends.push(code))
  const send = (from: number, to: number) => {
    for (let n = from; n < to; n++) room.send('block', { n, name: `block ${n}` })
  }
  return { lab, room, built, links, ends, send }
}

describe('a page that sends a whole drawing in one go', () => {
  for (const [name, path] of [
    ['a WebSocket', ORDERED],
    ['WebRTC', DATAGRAMS],
  ] as const)
    it(`over ${name} has all of it applied, once and in order, within seconds`, { tags: ['long'] }, async () => {
      const { lab, built, ends, send } = await build(1, path)
      send(0, 100)
      await lab.run(300)
      expect(built).toHaveLength(100)
      send(100, 5_000)
      await lab.run(6_000)
      expect(ends).toEqual([])
      expect(built).toEqual(numbersTo(5_000))
    })

  it('plays on meanwhile: its inputs are not late', { tags: ['long'] }, async () => {
    const { lab, room, send } = await build(2, ORDERED)
    await lab.run(2_000)
    const before = room.stats.lateInputs
    send(0, 5_000)
    await lab.run(4_000)
    expect(room.stats.lateInputs - before).toBeLessThan(3)
  })

  it('may leave at once, and all is applied before', async () => {
    const { lab, room, built, send } = await build(3, ORDERED)
    send(0, 3_000)
    const left = room.leave()
    await lab.run(6_000)
    await left
    expect(built).toEqual(numbersTo(3_000))
  })

  it('hears when too many wait, and loses none of them', { tags: ['long'] }, async () => {
    const { lab, built, links, send } = await build(4, ORDERED)
    links[0]?.close(LOST)
    expect(() => send(0, 20_000)).toThrow('TOO_FAST')
    await lab.run(60_000)
    expect(built).toEqual(numbersTo(16_384))
  })
})

describe('a message that is too large', () => {
  const scroll = defineGame({
    id: 'scrolls',
    input: { move: stick() },
    messages: {
      toServer: { write: { a: text(4_096), b: text(4_096), c: text(4_096), d: text(4_096), e: text(4_096) } },
    },
    entities: { writer: { max: 4, fields: { x: fixed(0, 100, 1 / 256) } } },
  })

  it('is refused by send, and the largest that send accepts is applied', async () => {
    const lengths: number[] = []
    const lab = new Lab<ShapeOf<typeof scroll>>({
      game: scroll,
      seed: 1,
      rules: { messages: { write: (_room, _player, { e }) => void lengths.push(e.length) } },
    })
    const room = await lab.join({ path: ORDERED })
    const max = 'x'.repeat(4_096)
    const write = (length: number) =>
      room.send('write', { a: max, b: max, c: max, d: 'x'.repeat(4_000), e: 'x'.repeat(length) })
    let length = 0
    const fill = () => {
      for (; length < 1_000; length++) write(length)
    }
    expect(fill).toThrow('TOO_LARGE')
    expect(() => room.send('write', { a: '漢'.repeat(4_096), b: '', c: '', d: '', e: '' })).toThrow('TOO_LARGE')
    await lab.run(30_000)
    expect(room.open).toBe(true)
    expect(lengths).toEqual(numbersTo(length))
    expect(length).toBeGreaterThan(10)
  })
})

describe('messages in both directions', () => {
  it('arrive once and in order while links break and better ones take over', { tags: ['long'] }, async () => {
    for (let seed = 1; seed <= rounds(3, 8); seed++) {
      const random = new SeededRandom(seed)
      const { lab, room, built, links, ends } = await build(seed, ORDERED, (n) => (n % 2 === 0 ? DATAGRAMS : ORDERED))
      const heard: number[] = []
      room.onMessage('said', ({ n }) => void heard.push(n))
      const server = lab.host.rooms.get('main')
      let [sent, said] = [0, 0]
      for (let step = 0; step < 400; step++) {
        for (let n = random.int(0, 20); n > 0; n--) room.send('block', { n: sent++, name: '' })
        for (let n = random.int(0, 20); n > 0; n--) server?.call(() => server.broadcast('said', { n: said++ }))
        if (random.next() < 0.02) links.at(-1)?.close(LOST)
        await lab.run(random.int(1, 40))
      }
      await lab.run(8_000)
      expect(ends).toEqual([])
      expect(links.length).toBeGreaterThan(2)
      expect(built, `seed ${seed}`).toEqual(numbersTo(sent))
      expect(heard, `seed ${seed}`).toEqual(numbersTo(said))
    }
  })

  it('arrive once and in order if the shard dies in the middle, and another continues the room', {
    tags: ['long'],
  }, async () => {
    const said: number[] = []
    const shards = twoShards({ messages: { say: (_room, _player, { n, text }) => void said.push(n + Number(text)) } })
    const { scheduler } = shards.first
    let isDead = false
    const ends: Link[] = []
    const open = async (): Promise<Link> => {
      const [near, far] = createLinkPair(scheduler, { delayMs: 20 }, { delayMs: 20 }, { ordered: true })
      ends.push(far)
      ;(isDead ? shards.second : shards.first).host.accept(far)
      return near
    }
    const run = async (ms: number) => {
      for (let spent = 0; spent < ms; spent += 5) {
        if (isDead) scheduler.runUntil(scheduler.now() + 5)
        else shards.run(5)
        for (let n = 0; n < 10; n++) await Promise.resolve()
      }
    }
    const joining = joinThrough<Walkers>(
      shards.core.match.game as never,
      'ws://one.test',
      new TestHost(scheduler, 0, 60),
      open,
    )
    await run(1_000)
    const room = await joining
    for (let n = 0; n < 2_000; n++) room.send('say', { n: n % 100, text: `${n - (n % 100)}` })
    await run(200)
    const before = said.length
    expect(before).toBeGreaterThan(0)
    expect(before).toBeLessThan(2_000)
    isDead = true
    shards.first.host.runner.closeRoom('main', LOST)
    for (const far of ends) far.close(LOST)
    shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica)
    await run(10_000)
    expect(said.slice(0, before)).toEqual(numbersTo(before))
    expect(said.slice(before).at(-1)).toBe(1_999)
    expect(new Set(said).size).toBe(2_000)
  })
})
