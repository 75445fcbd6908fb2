/** Full tables, and a request of each kind that reaches as many of its statements as possible. */
import type { Given, Operation } from '../../server/src/store/store-api.ts'
import { CHAIN_LETTERS, rowOf } from '../../server/src/store/world-pieces.ts'

/** How many rows each table has. */
export const ROWS = 6_000
/** How many of them belong to a room, or are pending effects. */
export const ACTIVE = 600
/** How many items each list of a request has. */
export const LISTED = 20

const WORLD = 'room:game:town'
const CHAIN = 'c'.repeat(CHAIN_LETTERS)

const NOW = '(extract(epoch FROM now()) * 1000)'
const EACH = 'FROM generate_series(1, :rows) AS n'
const active = (sql: string, otherwise = 'NULL') => `CASE WHEN n <= :active THEN ${sql} ELSE ${otherwise} END`

/** The run `r0` holds the first rows, and each further run one. Runs from 500 on are silent. */
const INSERTS = [
  `tickmesh_runs SELECT 'r' || n - 1, '', ${NOW} - CASE WHEN n > 500 THEN 60000 ELSE 0 END ${EACH}`,
  `tickmesh_saved (key, account, run, hold, version, data, player_name)
   SELECT 'k' || n, 'a' || n, ${active(`'r' || CASE WHEN n <= ${LISTED} THEN 0 ELSE n END`)}, 1, 1, '{}', 'name' || n ${EACH}`,
  `tickmesh_earlier (key, serial, cause, hold, at_ms, version, data)
   SELECT 'k' || n, 1, ${active(`'main@1'`, `'save'`)}, 0, ${NOW} - 3600000, 1, '{}' ${EACH}`,
  `tickmesh_scores (board, account, name, score, source, is_removed)
   SELECT 'gold', 'a' || n, 'name' || n, n, 'k' || n, ${active('n % 2', '0')} ${EACH}`,
  `tickmesh_results SELECT 'm' || n, '[]', ${NOW} ${EACH}`,
  `tickmesh_logins SELECT 'issuer', 's' || n, 'user' || n ${EACH}`,
  `tickmesh_bans SELECT 'banned' || n, NULL, '' ${EACH}`,
  `tickmesh_decisions SELECT 'guest', 'a' || n, ${NOW} - 3600000 ${EACH}`,
  `tickmesh_record SELECT 'e' || n, n, 'ann', 'ban', 'a' || n, '' ${EACH}`,
  `tickmesh_meta SELECT 'home of w' || n, 'eu' ${EACH}
   UNION ALL SELECT 'blame of k' || n, CAST(${NOW} - n % 2 * 90000000 AS bigint) || ' 1 - 3;' ${EACH} WHERE n <= :active`,
  `tickmesh_outbox (id, state, game, room, name, data, origin, key, slot, owner, claimer, serial, added_ms, due_ms)
   SELECT 'e' || n, ${active(`CASE WHEN n % 3 = 0 THEN 'running' ELSE 'waiting' END`, `'finished'`)}, 'game', 'main', 'pay', '{}', '',
     ${active(`'"' || n || '"'`)}, ${active(`'slot' || n`)}, ${active(`CASE WHEN n % 2 = 0 THEN 'k' || n END`)}, 'me', 1, n,
     ${NOW} + CASE WHEN n % 3 = 0 THEN 600000 ELSE -n END ${EACH}`,
  `tickmesh_deliveries (id, owner, handler, data, digest, state, outcome, serial, added_ms)
   SELECT 'd' || n, 'k' || n, 'coins', '1', '', CASE WHEN n = 5000 THEN 'refused' ELSE ${active(`'pending'`, `'applied'`)} END, '{}', 1, ${NOW} ${EACH}`,
  `tickmesh_wakes SELECT 'k' || n, 'game', '', 0, ${NOW} + ${active('-n', '3600000 + n')}, 0 ${EACH}`,
  `tickmesh_receipts SELECT 'h' || n, '', ${NOW} + 86400000 ${EACH}`,
]

export const TABLES = [...new Set(INSERTS.map((sql) => sql.slice(0, sql.indexOf(' '))))]
/** These tables become empty again, and then grow in bursts. */
export const QUEUES = [
  'tickmesh_deliveries',
  'tickmesh_outbox',
  'tickmesh_runs',
  'tickmesh_results',
  'tickmesh_bans',
  'tickmesh_meta',
  'tickmesh_wakes',
]

const WORLD_ROW = `tickmesh_saved (key, run, hold) VALUES ('${WORLD}', 'r1', 1)`

export const fill = (rows = ROWS, activeRows = ACTIVE) =>
  [...INSERTS, WORLD_ROW]
    .map((sql) => `INSERT INTO ${sql}`)
    .join('; ')
    .replaceAll(':rows', String(rows))
    .replaceAll(':active', String(activeRows))

/** With `keepsLast`, each table keeps a row on its last page, so that a vacuum does not shorten it. */
export const empty = (tables: readonly string[], keepsLast = false) =>
  tables
    .map((table) => {
      const isAdded = table === 'tickmesh_meta' ? `name LIKE '% of %'` : 'true'
      return `DELETE FROM ${table} WHERE ${isAdded} AND NOT (${keepsLast} AND ctid = (SELECT ctid FROM ${table} ORDER BY ctid DESC LIMIT 1))`
    })
    .join('; ')

const list = <Item>(item: (n: number) => Item, from = 1) => Array.from({ length: LISTED }, (_, at) => item(from + at))
const names = (prefix: string, from = 1) => list((n) => prefix + n, from)
const effect = (id: string) => ({ id, game: 'game', room: 'main', name: 'pay', data: '{}', key: id })
const games = ['game']
const lease = { claimer: 'me', leaseMs: 15_000 }
const silence = { silentMs: 15_000 }

const changedRows = (from: number) =>
  list(
    (n) => ({
      key: `k${n}`,
      hold: 1,
      frees: true,
      mayBeFree: false,
      content: {
        version: 2,
        data: '[]',
        boards: { name: 'ann', scores: { gold: 1 } },
        settled: [{ id: `d${n}`, state: 'applied' as const, outcome: n % 2 === 0 ? '{}' : undefined }],
        receipt: `edit${n}`,
        outbox: {
          added: [{ ...effect(`owned${n}`), owner: `k${n}` }],
          removed: [`e${n}`],
          failed: [{ id: `e${n + LISTED}`, answer: '1', error: 'thrown' }],
        },
      },
    }),
    from,
  )

/** They run in this order. */
export const REQUESTS: { readonly [Name in Operation]: readonly Given<Name>[] } = {
  openRun: [null],
  renew: [{ runs: names('r', 30), listsRows: true }, { runs: [] }],
  take: [
    { run: 'r30', key: 'k550', account: 'a550', region: 'eu', ...silence },
    { run: 'r30', key: 'k556', account: 'a556', isEdit: true, ...silence },
    { run: 'r30', key: 'k31', account: 'a31', ...silence },
  ],
  addPiece: [0, 1].map((at) => ({ key: WORLD, hold: 1, chain: CHAIN, at, text: 'text' })),
  readPieces: [{ chain: CHAIN }, {}].map((source) => ({ key: WORLD, hold: 1, from: 0, count: 2, ...source })),
  save: [
    {
      run: 'r1',
      id: 's0',
      known: [''],
      rows: [
        {
          key: WORLD,
          hold: 1,
          frees: false,
          mayBeFree: false,
          content: { ...rowOf({ chain: CHAIN, count: 2 }), wake: { ageMs: 0, inMs: 1 } },
        },
      ],
    },
    { run: 'r0', id: 's1', known: [''], rows: changedRows(1), effects: names('saved').map(effect) },
    { run: 'r550', id: 's2', known: [''], rows: [], reclaims: list((n) => ({ key: `k${n}`, hold: 1 }), 700) },
  ],
  blameRow: ['k552', 'k2000'].map((key) => ({ key, entry: '1 - 3' })),
  endRun: [{ run: 'r32', save: '' }],
  worldStates: [{ after: 'room:' }],
  worldPiece: [{ key: WORLD, chain: CHAIN, at: 0 }],
  replaceWorld: [{ key: WORLD, serial: 0, ...rowOf({ chain: CHAIN, count: 2 }), content: { version: 2, data: '' } }],
  claimWakes: [{ game: 'game', region: '', limit: 16 }],
  moveWake: [{ key: 'k40', region: 'eu' }],
  hasWorld: [{ key: 'k40' }],
  deleteWorld: [{ key: 'k552', ...silence }],
  readHandover: [{ name: 'game' }],
  writeHandover: [{ name: 'game', part: '1', text: '' }],
  swapHandover: [{ name: 'game', before: '', record: 'new', dropsParts: true }],
  swapShards: [{ before: '', record: '[]', untilMs: 1 }],
  logIn: [
    { issuer: 'issuer', subject: 'new', guest: 'a1', fresh: 'fresh', isAnonymous: true },
    { issuer: 'issuer', subject: 'new', guest: 'a1', fresh: 'fresh' },
  ],
  issuers: [null],
  isAdopted: [{ account: 'user1' }],
  exportAccount: [{ account: 'a50' }],
  deleteAccount: [{ account: 'a554', ...silence }],
  ban: [{ subject: 'a60', ms: 1_000, reason: '' }],
  bans: [{ revision: '' }],
  erasures: [{ accounts: ['a1', 'a2'] }],
  seeGuests: [{ guests: names('a', 800), others: names('a', 900) }],
  absentGuests: [{ after: 'a2', limit: LISTED, absentMs: 1_000 }],
  deleteGuests: [{ accounts: names('a', 1_000), absentMs: 1_000 }],
  board: [{ board: 'gold', limit: LISTED, account: 'a70' }],
  ratings: [{ board: 'gold', accounts: names('a') }],
  rate: [
    {
      match: 'new',
      board: 'gold',
      places: [],
      initial: { mu: 25, sigma: 8 },
      changes: names('a', 100).map((account) => ({ account, name: '', mu: 1, sigma: 0 })),
    },
  ],
  history: [{ key: 'k1' }],
  earlierStates: [{ from: 'k2', limit: LISTED }],
  earlierContent: [{ key: 'k1', serial: 1 }],
  findAccounts: [
    { text: 'a80', limit: LISTED },
    { text: 's80', limit: LISTED },
    { text: 'name', limit: LISTED },
  ],
  boards: [{ limit: LISTED }],
  removedScores: [{ board: 'gold', limit: LISTED }],
  removeScore: [{ board: 'gold', account: 'a90', isRemoved: true }],
  endSeason: [{ board: 'gold', season: 1, countsGain: false }],
  addRecord: [{ id: 'new', by: 'ann', action: 'ban', account: null, detail: '' }],
  record: [
    { account: null, skip: 0, limit: LISTED },
    { account: 'a5', skip: 0, limit: LISTED },
  ],
  addEffects: [{ effects: names('added').map((id) => ({ ...effect(id), parkedBecause: 'crash' })) }],
  claimEffects: [
    { games, ...lease, limit: LISTED, takesSuspect: true },
    { games, ...lease, limit: LISTED, takesSuspect: false, only: names('e', 100) },
  ],
  settleEffects: [
    {
      ...lease,
      done: names('e', 200).map((id) => ({ id, answer: '1' })),
      failed: names('e', 220).map((id) => ({ id, retryInMs: 1, error: 'away' })),
      running: names('e', 240),
    },
  ],
  keyedEffects: [{ games, origin: '', limit: LISTED }],
  replaceEffects: [{ ids: names('e', 260) }],
  hurryEffects: [
    { games, ids: names('e', 280), keys: names('saved') },
    { games, ids: [], keys: [], isAll: true },
  ],
  listEffects: [{ skip: 0, limit: LISTED }],
  countEffects: [null],
  retryEffects: [{ ids: names('e', 300) }, {}],
  dropEffects: [{ ids: names('e', 320), answer: '1' }],
  addDelivery: ['new', 'new'].map((id) => ({
    id,
    owner: 'k40',
    account: 'a40',
    handler: 'coins',
    data: '1',
    fingerprint: '',
  })),
  readDeliveries: [{ run: 'r40', keys: names('k', 30), handlers: ['coins'], except: names('d', 50), limit: LISTED }],
  deliveryStatus: [{ id: 'd41', owner: 'k41' }],
  listDeliveries: [
    { account: 'a41', skip: 0, limit: LISTED },
    { skip: 0, limit: LISTED },
  ],
  dropDelivery: [{ id: 'd41' }],
  forgetEdit: [{ id: 'd5000', outcome: '{}' }],
}
