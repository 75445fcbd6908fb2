/** A game whose knights have a field of each kind, in versions that differ by the fields that a test gives. */
import { bool, defineGame, enumeration, fixed, flags, int, list, record, textField } from 'tickmesh'
import type { MemoryStore } from '../../server/src/store/memory-store.ts'

export const stack = { item: enumeration('potion', 'sword', 'gem'), count: int(1, 20) }
const FIELDS = {
  gold: int(0, 5_000),
  luck: fixed(0, 1, 1 / 4),
  isNoble: bool(),
  weapon: enumeration('club', 'axe', 'bow'),
  marks: flags('brave', 'cursed'),
  name: textField(8),
  home: record({ x: int(0, 9), y: int(0, 9) }),
  bag: list(record(stack), 3),
}

export const NEW = {
  gold: 10,
  luck: 0,
  isNoble: false,
  weapon: 'club',
  marks: { brave: false, cursed: false },
  name: '',
  home: { x: 0, y: 0 },
  bag: [] as { item: string; count: number }[],
}
export const RICH: typeof NEW = {
  gold: 1_000,
  luck: 0.75,
  isNoble: true,
  weapon: 'bow',
  marks: { brave: true, cursed: true },
  name: 'Annabel',
  home: { x: 3, y: 4 },
  bag: [
    { item: 'potion', count: 12 },
    { item: 'gem', count: 1 },
  ],
}
export const ALL = Object.keys(FIELDS) as (keyof typeof FIELDS)[]

/** Each of these fields cannot hold what `RICH` has. */
export const NARROWED = {
  'a smaller range': { gold: int(0, 999) },
  'an unknown name': { weapon: enumeration('club', 'axe') },
  'a shorter list': { bag: list(record(stack), 1) },
  'an unknown name in a list': { bag: list(record({ ...stack, item: enumeration('potion', 'sword') }), 3) },
  'a smaller range in a list': { bag: list(record({ ...stack, count: int(1, 9) }), 3) },
  'an unknown part in a list': { bag: list(record({ item: stack.item }), 3) },
  'an unknown part': { home: record({ x: int(0, 9) }) },
}
export const MENDABLE = { 'an unknown flag': { marks: flags('brave') }, 'a shorter text': { name: textField(3) } }

/** The type stays that of the usual fields. */
export function knights(changed: object = {}, build = 'one') {
  const fields = { ...FIELDS, hp: int(0, 100), ...changed }
  return defineGame({
    id: 'knights',
    build,
    tickRate: 20,
    maxPlayers: 4,
    input: {},
    attributes: { room: NEW.home, player: NEW.home },
    entities: { knight: { fields } },
  })
}

export function storedRow(database: MemoryStore, account: string) {
  let row: { version: number; data: string } | undefined
  database.ask('exportAccount', { account }, (answer) => {
    row = answer.ok ? answer.result.characters[0] : undefined
  })
  return row && { version: row.version, data: row.data }
}

export const stored = (database: MemoryStore, account: string) =>
  JSON.parse(storedRow(database, account)?.data ?? 'null')

export function store(database: MemoryStore, account: string, data: object): MemoryStore {
  const key = `player:main:${account}`
  database.ask('openRun', null, (opened) => {
    const run = opened.ok ? opened.result : ''
    database.ask('take', { run, key, account }, (taken) => {
      const hold = taken.ok && taken.result.kind === 'taken' ? taken.result.hold : 0
      const row = { key, hold, content: { version: 0, data: JSON.stringify(data) }, frees: true, mayBeFree: false }
      database.ask('save', { run, id: 'first', known: [''], rows: [row] }, () => {})
    })
  })
  return database
}
