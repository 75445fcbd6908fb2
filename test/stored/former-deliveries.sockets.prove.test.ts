/** The rare states of 0.9.0's deliveries and edits, which its stored files lack. They are written as that release wrote them. */
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it } from 'vitest'
import { backUp } from '../../server/src/database/back-up.ts'
import { openStore } from '../../server/src/database/open-store.ts'
import { hash } from '../../server/src/database/outbox-sql.ts'
import { restore } from '../../server/src/database/restore.ts'
import { idOfDelivery, idOfEdit } from '../../server/src/features/deliveries/delivery-ids.ts'
import { OwnedEffects } from '../../server/src/features/deliveries/owned-effects.ts'
import { SettledDeliveries } from '../../server/src/features/deliveries/settled-deliveries.ts'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { askerOf } from '../stores/store-suite.ts'
import { postgresForDumps, readStored, temporaryFolder, unpackStored } from './stored-files.ts'

const owner = 'player:main:cy'
const APPLIED = '{"isApplied":true,"differences":[]}'
const REFUSED = '{"refusal":{"code":"BAD_STATE","text":"gold is 3 now"}}'
/** The edit's id, the `state` and `outcome` of its row, and its state today. */
const EDITS = [
  ['uncollected', 'finished', APPLIED, 'applied'],
  ['parked by 0.8.0', 'parked', APPLIED, 'applied'],
  ['applied and retried', 'answered', APPLIED, 'applied'],
  ['refused', 'parked', REFUSED, 'refused'],
  ['refused and retried', 'answered', REFUSED, 'pending'],
  ['dropped', 'finished', null, 'dropped'],
] as const

const COLUMNS = 'id, state, game, room, name, data, digest, origin, serial, added_ms, due_ms, owner, outcome'
const ADD_ROWS = EDITS.map(([name, state, outcome], at) => {
  const id = idOfEdit(owner, name)
  const common = `'*', '', '', '{}', '${hash('')}', '', ${at}, ${Date.now()}, ${Date.now()}`
  return `INSERT INTO tickmesh2_outbox (${COLUMNS}) VALUES ('receipt:${hash(id)}', 'finished', ${common}, NULL, NULL),
    ('${id}', '${state}', ${common}, ${outcome === null ? 'NULL, NULL' : `'${owner}', '${outcome}'`})`
}).join('; ')
const loadDump = postgresForDumps()

async function using(where: string, work: (ask: ReturnType<typeof askerOf>['ask']) => Promise<unknown>) {
  const store = await openStore(where, { endsRuns: false })
  await work(askerOf(() => store).ask).finally(() => store.close())
}

function expectEdits(where: string) {
  return using(where, async (ask) => {
    for (const [name, , outcome, state] of EDITS)
      expect(await ask('deliveryStatus', { id: idOfEdit(owner, name), owner }), name).toMatchObject({
        state,
        outcome: state === 'pending' ? null : outcome,
      })
    expect(await ask('listEffects', { skip: 0, limit: 9 })).toMatchObject([{ name: 'pay' }])
  })
}

function storedFile(): string {
  const path = `${unpackStored('0.9.0', 'quarry-killed')}/quarry.db`
  const sqlite = new DatabaseSync(path)
  sqlite.exec(ADD_ROWS)
  sqlite.close()
  return path
}

describe('each edit of 0.9.0 keeps its outcome', () => {
  it('in SQLite', () => expectEdits(storedFile()))

  it('in PostgreSQL, and through a backup of the new tables', async ({ skip }) => {
    const url = await loadDump(`${readStored('0.9.0', 'quarry.sql.gz')}; SET search_path = public; ${ADD_ROWS}`, skip)
    await expectEdits(url)
    const folder = temporaryFolder()
    await backUp(url, `${folder}/backup.db`)
    await restore(`${folder}/backup.db`, `${folder}/restored.db`, 'own')
    await expectEdits(`${folder}/restored.db`)
  })

  it('through a move to PostgreSQL', async ({ skip }) => {
    const url = await loadDump('', skip)
    await restore(storedFile(), url, 'nothing')
    await expectEdits(url)
  })
})

it('a restore does not bring back the deliveries of an account that was erased since', async () => {
  const [backup, present] = [storedFile(), storedFile()]
  await using(present, (ask) => ask('deleteAccount', { account: 'bob' }))
  await restore(backup, present, 'own', { dropsMatches: true })
  await using(present, async (ask) => {
    const owners = (await ask('listDeliveries', { skip: 0, limit: 9 })).map((entry) => entry.owner)
    expect(new Set(owners)).toEqual(new Set(['player:main:ann', owner]))
  })
})

it('a kept match of 0.9.0 saves the deliveries that it has settled, and reads the pending ones again', () => {
  const note = (id: string, stage: string, answer: string | null) =>
    ['owned-effect', id, owner, '*', '', '', null, stage, answer] as const
  const [handled, applied, refused] = [idOfDelivery('a'), idOfEdit(owner, 'b'), idOfEdit(owner, 'c')]
  const copy = new ReplicaStateTables()
  const notes = [note(handled, 'handled', null), note(applied, 'failed', APPLIED), note(refused, 'failed', REFUSED)]
  // A shard of 0.8.0 parks a delivery whose handler has thrown.
  const parked = [...note(idOfDelivery('e'), 'failed', '{"delivery":"e"}'), true] as const
  expect(copy.apply([...notes, note(idOfDelivery('d'), 'stored', '{"delivery":"d"}'), parked])).toBe(true)
  const [effects, deliveries] = [new OwnedEffects(), new SettledDeliveries()]
  for (const rows of [effects, deliveries]) rows.inherit(copy, () => true)
  expect(effects.size).toBe(0)
  expect(deliveries.addTo(owner, { version: 0, data: '{}' })).toEqual({
    version: 0,
    data: '{}',
    edit: 'b',
    settled: [
      { id: handled, state: 'applied' },
      { id: applied, state: 'applied', outcome: APPLIED },
      { id: refused, state: 'refused', outcome: REFUSED },
    ],
  })
})
