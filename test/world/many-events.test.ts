/** A tick keeps all its events, up to the limit of a snapshot. The next one throws. */
import { openJournal, Replay } from '@tickmesh/shared'
import { defineGame, defineRules, fixed, int, type NetError, watchable } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const LIMIT = 1_024
const FIRST_TICK = 60
/** How many events the ticks from `FIRST_TICK` on have. The rules emit 100 of each tick's, and a step the others. */
const COUNTS = [200, 0, LIMIT, 129, 300, 0, 0, 0, 700]
const BY_RULES = 100
const countAt = (tick: number) => COUNTS[tick - FIRST_TICK] ?? 0
const ALL = COUNTS.flatMap((count, at) => Array.from({ length: count }, (_, n) => `${FIRST_TICK + at} ${n}`)).sort()

const place = fixed(0, 100, 1)
const game = defineGame({
  id: 'hail',
  tickRate: 20,
  snapshotRate: 10,
  input: {},
  watch: watchable({ maxMsAgo: 1_000 }),
  events: { hit: { tick: int(0, 999), n: int(0, LIMIT) } },
  entities: {
    hero: { fields: { x: place, y: place } },
    cloud: {
      fields: { x: place, y: place },
      step(_cloud, _input, ctx) {
        for (let n = BY_RULES; n < countAt(ctx.tick); n++) ctx.emit('hit', { tick: ctx.tick, n })
      },
    },
  },
})

it.each([
  ['without', undefined],
  ['with', { grid: { radius: 50, around: ['hero'], limitsSpectators: false } }],
] as const)('players, kill cams, spectators and recordings get each event once, %s interest', async (_, interest) => {
  const rules = defineRules(game, {
    ...(interest && { interest }),
    onCreate: (room) => void room.spawn('cloud'),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onTick(room) {
      const { tick, players } = room
      if (tick === 30) players.get(2)?.watch(players.get(1), { msAgo: 500, forMs: 4_000 })
      for (let n = 0; n < Math.min(BY_RULES, countAt(tick)); n++) room.emit('hit', { tick, n })
    },
  })
  const chunks: Uint8Array[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
  const record = () => ({ sink, startedAt: '' })
  const lab = new Lab({ game, rules, seed: 1, development: false, spectators: {}, record })
  const clients = [
    await lab.join({ path: { rttMs: 100, loss: 0.2, ordered: false }, displayHz: 20 }),
    await lab.join({ path: { rttMs: 20 }, displayHz: 20 }),
    await lab.join({ path: { rttMs: 20 }, displayHz: 20, spectateMs: 1_000 }),
  ]
  const heard = clients.map((client, at) => {
    const events: string[] = []
    client.onEvent('hit', ({ tick, n }, { watched = false }) => {
      if (watched === (at === 1)) events.push(`${tick} ${n}`)
    })
    return events
  })
  await lab.run(6_000)
  lab.host.close()
  const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
  const replayed: string[] = []
  while (replay.step()) for (const { values } of replay.events(replay.tick)) replayed.push(`${values.tick} ${values.n}`)
  expect([...heard, replayed].map(({ length }) => length)).toEqual([...heard, replayed].map(() => ALL.length))
  for (const events of [...heard, replayed]) expect(events.sort()).toEqual(ALL)
})

it('the event beyond the limit throws in the call that emits it, whether rules or steps came first', async () => {
  const refused: string[] = []
  function emit(by: string, count: number, send: () => void): void {
    let n = 0
    try {
      for (; n < count; n++) send()
    } catch (error) {
      refused.push(`${by}: ${(error as NetError).code} after ${n}`)
    }
  }
  const loud = defineGame({
    id: 'loud',
    input: {},
    events: { bang: {} },
    commands: { more: {}, idle: {} },
    entities: {},
    step(_world, ctx) {
      if (ctx.tick === 11) emit('step', LIMIT, () => ctx.emit('bang'))
      if (ctx.tick === 12) ctx.command('more')
      if (ctx.tick === 13) emit('commands', 5_000, () => ctx.command('idle'))
    },
  })
  const rules = defineRules(loud, {
    onTick(room) {
      if (room.tick >= 10 && room.tick <= 12) emit('onTick', room.tick === 10 ? 2_000 : 1_000, () => room.emit('bang'))
    },
    commands: { more: (room) => emit('command', LIMIT, () => room.emit('bang')), idle() {} },
  })
  const lab = new Lab({ game: loud, rules, seed: 1, development: false })
  await lab.join({ path: { rttMs: 20 }, displayHz: 0 })
  await lab.run(1_000)
  expect(refused).toEqual([
    'onTick: TOO_LARGE after 1024',
    'step: TOO_LARGE after 24',
    'command: TOO_LARGE after 24',
    'commands: TOO_LARGE after 4096',
  ])
  expect(lab.host.rooms.get('main')?.stats).toMatchObject({ droppedEvents: 3, droppedCommands: 1 })
})
