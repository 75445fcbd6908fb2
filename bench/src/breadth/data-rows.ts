/** What plain data costs: attributes, private state, messages and timers. */
import { defineGame, defineRules, defineState, int, request, stateOf, text } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { type Row, timed } from './row.ts'
import { started, timedPlay } from './timed-play.ts'

type Line = { name: string; score: number }

const ROWS = [100, 1_000] as const
const tableOf = (rows: number): Line[] => Array.from({ length: rows }, (_, n) => ({ name: `player ${n}`, score: n }))

function attributes(
  name: string,
  change: (attributes: { clock: number; table: Line[] }, tick: number) => unknown,
): Row {
  return {
    name: `attributes for 5 s, 4 players, ${name}: rows`,
    sizes: ROWS,
    async measure(rows) {
      const game = defineGame({ id: 'table', attributes: { room: { clock: 0, table: tableOf(rows) } } })
      const rules = defineRules(game, { onTick: (room) => void change(room.attributes, room.tick) })
      return timedPlay(await started(testMatch(game, rules), 4), 'all', 5_000)
    },
  }
}

/** In each tick, one row's score changes. */
function privateState(view: (table: readonly Line[], seat: number) => readonly Line[]) {
  return async (rows: number, players = 4) => {
    const state = defineState({
      initial: () => ({ table: tableOf(rows) }),
      view: ({ table }, player) => ({ rows: view(table, player?.seat ?? 0) }),
    })
    const game = defineGame({ id: 'secret', maxPlayers: players, state: stateOf<typeof state>() })
    const rules = defineRules(game, {
      state,
      onTick: (room) => void Object.assign(room.state.table[room.tick % rows] ?? {}, { score: -room.tick }),
    })
    return timedPlay(await started(testMatch(game, rules), players), 'all', 5_000)
  }
}

const ownRows = privateState((table, seat) => table.slice(seat, seat + 5))
const everyOther = privateState((table, seat) => table.filter((_, n) => (n + seat) % 2 === 0))
const allRows = privateState((table) => table)

interface Big {
  counts: Record<string, number>
  list: number[]
  table: Line[]
}

/** The least that noticing each write costs: proxies that only pass reads and writes on. */
function proxied<Data extends object>(data: Data): Data {
  for (const [key, part] of Object.entries(data))
    if (typeof part === 'object' && part !== null) Reflect.set(data, key, proxied(part))
  return new Proxy(data, { get: (own, key) => Reflect.get(own, key), set: (own, key, to) => Reflect.set(own, key, to) })
}

/** 200 calls on a private state. The same code also runs on ordinary objects: bare, with a copy for each call, and behind proxies. */
function againstPlain(
  name: string,
  initial: (size: number) => Partial<Big>,
  run: (data: Big, n: number) => unknown,
): Row {
  return {
    name: `state, 200 calls, ${name}`,
    sizes: [600, 6_000],
    async measure(size) {
      const make = (): Big => ({ counts: {}, list: [], table: [], ...initial(size) })
      const state = defineState({ initial: make })
      const game = defineGame({ id: 'big', state: stateOf<typeof state>() })
      const { room } = (await started(testMatch(game, defineRules(game, { state })))).match
      const calls = (call: (n: number) => unknown) =>
        timed(() => {
          for (let n = 0; n < 200; n++) call(n)
        })
      const [plain, copied, watched] = [make(), make(), proxied(make())]
      const { cpuMs: plainMs } = await calls((n) => run(plain, n))
      const { cpuMs: copiedMs } = await calls((n) => [structuredClone(copied), run(copied, n)])
      const { cpuMs: proxiesMs } = await calls((n) => run(watched, n))
      const { cpuMs } = await calls((n) => room.call(() => void run(room.state, n)))
      // The clock cannot time a single write to an ordinary object.
      const ofPlain = plainMs < 1 ? {} : { 'x plain': cpuMs / plainMs, 'x bare proxies': cpuMs / proxiesMs }
      return { cpuMs, also: { ...ofPlain, 'x plain with undo': cpuMs / copiedMs } }
    },
  }
}

const withKeys = (size: number) => ({ counts: Object.fromEntries(tableOf(size).map(({ name }) => [name, 0])) })
const withRows = (size: number) => ({ table: tableOf(size) })

function chat(players: number) {
  const number = { n: int(0, 1_000_000) }
  const game = defineGame({
    id: 'chat',
    messages: { toServer: { ask: request(number, number) }, toClient: { said: { line: text(60) } } },
  })
  return started(testMatch(game, defineRules(game, { messages: { ask: (_room, _player, { n }) => ({ n }) } })), players)
}

function timers(name: string, movesOne: boolean): Row {
  return {
    name: `room for 2 s, ${name}: timers`,
    sizes: [300, 3_000],
    async measure(count) {
      const game = defineGame({ id: 'timers' })
      const rules = defineRules(game, {
        timers: { due() {} },
        onCreate(room) {
          for (let n = 0; n < count; n++) room.schedule('due', 1_000 + (n * 60_000) / count, { n })
        },
        onTick(room) {
          const data = { n: room.tick % count }
          if (movesOne && room.unschedule('due', data)) room.schedule('due', 60_000, data)
        },
      })
      return timedPlay(await started(testMatch(game, rules)), 'server')
    },
  }
}

export const DATA_ROWS: readonly Row[] = [
  attributes('a number changes', (own, tick) => (own.clock = tick)),
  attributes('one row changes', ({ table }, score) => Object.assign(table[7] ?? {}, { score })),
  attributes('a queue moves on', ({ table }, score) => table.push({ name: 'Ann', score }) && table.shift()),
  {
    name: 'attributes for 5 s, 4 players, setAttributes of a copy with one new row: rows',
    sizes: ROWS,
    async measure(rows) {
      const game = defineGame({ id: 'table', attributes: { room: { table: tableOf(rows) } } })
      const rules = defineRules(game, {
        onTick: (room) =>
          room.setAttributes({ table: room.attributes.table.with(7, { name: 'Ann', score: room.tick }) }),
      })
      return timedPlay(await started(testMatch(game, rules), 4), 'all', 5_000)
    },
  },
  { name: 'state for 5 s, 4 views of 5 rows: rows', sizes: ROWS, measure: (rows) => ownRows(rows) },
  { name: 'state for 5 s, 4 filtered views: rows', sizes: ROWS, measure: (rows) => everyOther(rows) },
  { name: 'state for 5 s, 4 views of all: rows', sizes: ROWS, measure: (rows) => allRows(rows) },
  { name: 'state for 5 s, 100 rows: views', sizes: [4, 40], measure: (players) => everyOther(100, players) },
  againstPlain('every key changes: keys', withKeys, ({ counts }, n) => {
    for (const key of Object.keys(counts)) counts[key] = (counts[key] ?? 0) + n
  }),
  againstPlain('one key changes: keys', withKeys, ({ counts }, n) => (counts['player 7'] = n)),
  againstPlain('every key is read: keys', withKeys, ({ counts }) => Object.values(counts).reduce((a, b) => a + b)),
  againstPlain('every row changes: rows', withRows, ({ table }) => {
    for (const row of table) row.score++
  }),
  againstPlain('one row changes: rows', withRows, ({ table }, score) => Object.assign(table[7] ?? {}, { score })),
  againstPlain('every row is read: rows', withRows, ({ table }) => table.reduce((sum, { score }) => sum + score, 0)),
  againstPlain(
    'a push: items',
    (size) => ({ list: Array(size).fill(0) }),
    ({ list }, n) => list.push(n),
  ),
  {
    name: 'broadcasts to 16, both ends: messages',
    sizes: [500, 5_000],
    async measure(count) {
      const { match } = await chat(16)
      return timed(async () => {
        for (let tick = 0; tick < 50; tick++) {
          match.room.call(() => {
            for (let n = 0; n < count / 50; n++) match.room.broadcast('said', { line: `line ${n} of a chat` })
          })
          await match.run(17)
        }
      })
    },
  },
  {
    name: 'requests, both ends: requests',
    sizes: [500, 5_000],
    async measure(count) {
      const { match, player } = await chat(1)
      let [asked, answered] = [0, 0]
      return timed(async () => {
        while (asked < count) {
          for (let n = 0; n < 100; n++) void player.room.request('ask', { n: asked++ }).then(() => answered++)
          await match.until(() => answered === asked)
        }
      })
    },
  },
  timers('timers wait', false),
  timers('one timer is set anew in each tick', true),
]
