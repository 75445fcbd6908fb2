/** The tests of a restore that both databases must pass. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { restore } from '../../server/src/database/restore.ts'
import { runAlone, SqliteBackupFile } from '../../server/src/database/sqlite-backup-file.ts'
import { CREATE_META, MIGRATIONS } from '../../server/src/database/table-schema.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { askerOf, written } from './store-suite.ts'

export interface RestoreRig {
  /** Returns the place of a database that has no tables yet. */
  create(): Promise<string>
  open(where: string): Promise<{ readonly store: Store; sql(text: string): unknown; close(): unknown }>
  backUp(where: string, file: string): Promise<void>
}

export const folder = mkdtempSync(join(tmpdir(), 'tickmesh-restore-'))

/** Test files share this module, and each removes the folder when it ends. */
export function newPath(): string {
  mkdirSync(folder, { recursive: true })
  return join(mkdtempSync(join(folder, 'game-')), 'tickmesh.db')
}

export const SQLITE: RestoreRig = {
  create: async () => newPath(),
  async open(path) {
    const copy = await (existsSync(path) ? SqliteBackupFile.open(path) : SqliteBackupFile.create(path))
    return { store: copy.store, sql: (text) => copy.store.query(text), close: () => copy.close() }
  },
  backUp: async (path, file) => copyFileSync(path, file),
}

/** What players and operators do to a database. */
function actsOn(store: Store, sql: (text: string) => unknown) {
  const { ask, room, saved } = askerOf(() => store)
  return {
    ...{ ask, room, saved, sql },
    async play(account: string, data: string) {
      const { run, hold, save } = await room()
      await save('a', [''], written(await hold(account), data, { gold: 0.1 + data.length / 3 }))
      await ask('endRun', { run, save: 'a' })
    },
    ban: (subject: string, ms: number | null) => ask('ban', { subject, ms, reason: '' }),
    banned: async () => (await ask('bans', { revision: '' })).bans?.map(({ subject }) => subject).sort(),
  }
}

export async function using<Result>(
  rig: RestoreRig,
  where: string,
  work: (acts: ReturnType<typeof actsOn>) => Promise<Result>,
): Promise<Result> {
  const { store, sql, close } = await rig.open(where)
  return work(actsOn(store, sql)).finally(close)
}

/** Has the tables of the release before the additions, and is in no other way up to date. */
export async function earlierFile(rows: string): Promise<string> {
  const file = newPath()
  await runAlone(file, `${CREATE_META}; ${MIGRATIONS[0]?.replaceAll(' COLLATE "C"', '')}; ${rows}`)
  return file
}

export function restoreSuite(rig: RestoreRig): void {
  const on = <Result>(where: string, work: Parameters<typeof using<Result>>[2]) => using(rig, where, work)

  async function backedUp(more: Parameters<typeof using>[2] = async () => {}) {
    const [where, backup] = [await rig.create(), newPath()]
    await on(where, async (acts) => {
      for (const account of ['ann', 'bob', 'cat']) await acts.play(account, `${account} on Monday`)
      await more(acts)
    })
    await rig.backUp(where, backup)
    return { where, backup }
  }

  it('migrates tables of format 2, and brings back the wake times of their backup', async () => {
    const [where, before, after] = [await rig.create(), newPath(), newPath()]
    const key = 'room:game:table'
    await on(where, async ({ play, sql }) => {
      await play('ann', 'on Monday')
      await sql('DROP TABLE tickmesh_wakes')
      await sql(`UPDATE tickmesh_meta SET value = '2' WHERE name = 'format'`)
    })
    await rig.backUp(where, before)
    await on(where, async ({ ask, room }) => {
      const { run, save } = await room()
      const { hold } = (await ask('take', { run, key })) as { hold: number }
      const content = { version: 2, data: 'world', wake: { ageMs: 1_000, inMs: 1 } }
      await save('a', [''], { key, hold, content, frees: true, mayBeFree: false })
      await ask('endRun', { run, save: 'a' })
    })
    await rig.backUp(where, after)
    const due = (backup: string) =>
      restore(backup, where, 'own').then(() =>
        on(where, async ({ ask, saved }) => [
          await saved('ann'),
          (await ask('claimWakes', { game: 'game', region: '', limit: 1 })).worlds,
        ]),
      )
    expect(await due(before)).toEqual(['on Monday', []])
    expect(await due(after)).toEqual(['on Monday', [{ key, attempts: 1 }]])
  })

  it('brings all of an account back, keeps what it replaces, and can be undone', async () => {
    const texts = [`'"\\ ☃😀 $1`, 'x'.repeat(5_000), 'y'.repeat(300_000)]
    const { where, backup } = await backedUp(async ({ play, ask }) => {
      for (const [at, text] of texts.entries()) await play(`odd-${at}`, text)
      await ask('logIn', { issuer: 'i', subject: 's', guest: 'ann', fresh: 'f' })
      const changes = [{ account: 'ann', name: 'Ann', mu: 1 / 3, sigma: -1e-7 }]
      await ask('rate', { match: 'm', board: 'duel', places: [1], initial: { mu: 25, sigma: 25 / 3 }, changes })
    })
    const all = () =>
      on(where, ({ ask }) =>
        Promise.all(['ann', 'new', 'odd-0', 'odd-1', 'odd-2'].map((account) => ask('exportAccount', { account }))),
      )
    const [monday, bytes] = [await all(), readFileSync(backup)]
    await on(where, async ({ play }) => {
      for (const account of ['ann', 'new']) await play(account, 'on Tuesday')
    })
    const tuesday = await all()
    const { characters, before } = await restore(backup, where, 'own')
    expect([characters, await all(), readFileSync(backup).equals(bytes)]).toEqual([6, monday, true])
    await restore(before?.kept ?? '', where, 'own')
    expect(await all()).toEqual(tuesday)
  })

  it('repeats later erasures, bans and unbans, but not the erasure of a player who had come back', async () => {
    const { where, backup } = await backedUp(async ({ ask, play, ban }) => {
      await ask('deleteAccount', { account: 'cat' })
      await play('cat', 'anew')
      for (const subject of ['pardoned', 'stays']) await ban(subject, null)
    })
    await on(where, async ({ ask, ban }) => {
      await ask('deleteAccount', { account: 'bob' })
      await ban('pardoned', 0)
      await ban('later', 60_000)
    })
    // The second restore has only what the first one has taken over.
    for (const _ of [1, 2]) {
      expect((await restore(backup, where, 'own')).before).toMatchObject({ erased: 1, bans: 2, missing: 0 })
      await on(where, async ({ ask, saved, banned }) => {
        expect(await ask('exportAccount', { account: 'bob' })).toMatchObject({ characters: [], scores: [] })
        expect([await saved('cat'), await banned()]).toEqual(['anew', ['later', 'stays']])
      })
    }
  })

  it('brings names, seasons and removed entries back, and keeps the record of both times', async () => {
    const note = (id: string, account: string) => ({ id, by: 'eva', action: id, account, detail: account })
    const { where, backup } = await backedUp(async ({ ask }) => {
      await ask('removeScore', { board: 'gold', account: 'cat', isRemoved: true })
      await ask('endSeason', { board: 'gold', season: 1, countsGain: true })
      await ask('addRecord', note('before', 'bob'))
    })
    await on(where, async ({ ask }) => {
      await ask('deleteAccount', { account: 'bob' })
      await ask('addRecord', note('later', 'ann'))
    })
    await restore(backup, where, 'own')
    await on(where, async ({ ask }) => {
      expect(await ask('record', { account: null, skip: 0, limit: 9 })).toMatchObject([
        { action: 'later', account: 'ann' },
        { action: 'before', account: null, detail: '' },
      ])
      expect(await ask('boards', { limit: 9 })).toMatchObject([{ season: 2, countsGain: true }, { board: 'gold@1' }])
      expect(await ask('removedScores', { board: 'gold', limit: 9 })).toMatchObject([{ account: 'cat' }])
      expect((await ask('exportAccount', { account: 'ann' })).names).toEqual(['ann on Monday'])
    })
  })

  it('replaces unknown tables and columns by those of the backup, and keeps them for an undo', async () => {
    const { where, backup } = await backedUp()
    await on(where, ({ ban }) => ban('later', null))
    const newer = newPath()
    await rig.backUp(where, newer)
    await runAlone(
      newer,
      `CREATE TABLE tickmesh_pets (id integer PRIMARY KEY, weight real, photo blob, note); ALTER TABLE tickmesh_bans ADD COLUMN judge text;
       INSERT INTO tickmesh_pets VALUES (9007199254740993, 0.1, x'00ff', 'tame'); UPDATE tickmesh_bans SET judge = 'eva'`,
    )
    async function unknownData() {
      const copy = newPath()
      await rig.backUp(where, copy)
      const file = await SqliteBackupFile.open(copy)
      const hasPets = file.tables.some(({ name }) => name === 'tickmesh_pets')
      const rows = hasPets
        ? file.store.query('SELECT CAST(id AS text) AS id, weight, note, judge FROM tickmesh_pets, tickmesh_bans')
        : []
      file.close()
      return rows
    }
    const rows = [{ id: '9007199254740993', weight: 0.1, note: 'tame', judge: 'eva' }]
    await restore(newer, where, 'own')
    expect(await unknownData()).toEqual(rows)
    const { before } = await restore(backup, where, 'own')
    expect([await unknownData(), await on(where, ({ banned }) => banned())]).toEqual([[], ['later']])
    await restore(before?.kept ?? '', where, 'own')
    expect(await unknownData()).toEqual(rows)
  })

  it('a database that has begun anew lifts no ban of the backup', async () => {
    const { backup } = await backedUp(({ ban }) => ban('cheat', null))
    const where = await rig.create()
    await on(where, async ({ play, ban }) => {
      for (const account of ['ann', 'bob']) await play(account, 'anew')
      await ban('spammer', null)
    })
    expect((await restore(backup, where, 'own')).before).toMatchObject({ missing: 1 })
    expect(await on(where, ({ banned }) => banned())).toEqual(['cheat', 'spammer'])
  })

  it('takes the backup of an earlier release, and follows the bans that this has changed without a note', async () => {
    const where = await rig.create()
    const backup = await earlierFile(`INSERT INTO tickmesh_bans VALUES ('pardoned', NULL, '');
      INSERT INTO tickmesh_saved VALUES ('player:main:ann', 'ann', NULL, 0, 3, 0, 'old')`)
    expect(await restore(backup, where, 'own')).toEqual({ characters: 1, worlds: 0, before: undefined })
    await on(where, async ({ sql }) => sql(`UPDATE tickmesh_bans SET subject = 'later'`))
    await restore(backup, where, 'own')
    expect(await on(where, async ({ saved, banned }) => [await saved('ann'), await banned()])).toEqual([
      'old',
      ['later'],
    ])
  })

  /** A stopped server has kept Ann's match in the room "den", and the backup is from then. */
  async function keptMatch() {
    const [where, backup] = [await rig.create(), newPath()]
    const stop = () => on(where, async ({ sql }) => sql('UPDATE tickmesh_runs SET seen_ms = 0'))
    const { run, row } = await on(where, async ({ ask, room }) => {
      const { run, hold, save } = await room()
      const row = await hold('ann')
      await ask('take', { run, key: row.key, room: 'den' })
      await save('a', [''], written(row, 'bet'))
      return { run, row }
    })
    await stop()
    await rig.backUp(where, backup)
    const save = (to: string, id: string, known: string) =>
      on(to, ({ ask }) => ask('save', { run, id, known: [known], rows: [{ ...written(row, id), frees: false }] }))
    return { where, backup, run, save, stop }
  }

  it('a kept match can save after a move, and after the restore of a backup that has its last save', async () => {
    const { where, backup, save } = await keptMatch()
    for (const [to, replaces] of [
      [await rig.create(), 'nothing'],
      [await rig.create(), 'own'],
      [where, 'own'],
    ] as const) {
      await restore(backup, to, replaces)
      expect(await save(to, 'b', 'a')).toBe('saved')
    }
  })

  it.each(['saved', 'taken a character'])('refuses to lose a kept match that has %s since the backup', async (what) => {
    const { where, backup, run, save, stop } = await keptMatch()
    if (what === 'saved') await save(where, 'b', 'a')
    else await on(where, ({ ask }) => ask('take', { run, key: 'bob', account: 'bob', room: 'den' }))
    await stop()
    for (const replaces of ['own', 'anything'] as const)
      await expect(restore(backup, where, replaces)).rejects.toThrow(
        /lost: 1 \("den"\).*Start the server.*--drop-matches/,
      )
    await restore(backup, where, 'own', { dropsMatches: true })
    for (const known of ['a', 'b']) expect(await save(where, 'c', known)).toBe('lost')
    await on(where, async ({ room }) => expect(await (await room()).take('ann')).toMatchObject({ data: 'bet' }))
  })

  it('no copy of a match that has ended since the backup can save afterwards', async () => {
    const { where, backup, run, save } = await keptMatch()
    await on(where, ({ ask }) => ask('endRun', { run, save: 'a' }))
    await restore(backup, where, 'own')
    expect(await save(where, 'stale', 'a')).toBe('lost')
    await on(where, async ({ room }) => expect(await (await room()).take('ann')).toMatchObject({ data: 'bet' }))
  })

  it('an account that was erased since the backup stays erased, although a room of the backup has it', async () => {
    const { where, backup, run } = await keptMatch()
    await on(where, async ({ ask }) => {
      await ask('endRun', { run, save: 'a' })
      await ask('deleteAccount', { account: 'ann' })
    })
    await restore(backup, where, 'own')
    await on(where, async ({ ask }) => expect((await ask('exportAccount', { account: 'ann' })).characters).toEqual([]))
  })

  it('rooms that a stopped server has left in the database survive a move and a restore, but old ones do not return', async () => {
    const { where, backup } = await backedUp()
    const leave = (text: string, before: string, record: string) =>
      on(where, async ({ ask }) => {
        await ask('swapHandover', { name: 'game', before, record, dropsParts: true })
        await ask('writeHandover', { name: 'game', part: '0', text })
      })
    const roomsIn = (to: string) => on(to, ({ ask }) => ask('readHandover', { name: 'game', part: '0' }))
    const [stopped, moved, empty] = [newPath(), await rig.create(), await rig.create()]
    await leave('Monday', '', '{"parts":1}')
    await rig.backUp(where, stopped)
    await restore(stopped, moved, 'nothing')
    expect(await roomsIn(moved)).toBe('Monday')
    await expect(restore(stopped, empty, 'own')).rejects.toThrow(/move-database.*--drop-matches/)
    await restore(stopped, empty, 'own', { dropsMatches: true })
    expect(await roomsIn(empty)).toBe('')
    await leave('Tuesday', '{"parts":1}', '{"parts":1,"serial":2}')
    for (const file of [stopped, backup]) {
      await restore(file, where, 'own')
      expect(await roomsIn(where)).toBe('Tuesday')
    }
  })

  it('refuses a damaged or foreign file, and the backup of other players, and changes nothing', async () => {
    const { where, backup } = await backedUp()
    await on(where, ({ play }) => play('ann', 'on Tuesday'))
    const bytes = readFileSync(backup)
    const withBytes = (content: string | Uint8Array) => {
      const file = newPath()
      writeFileSync(file, content)
      return file
    }
    const foreign = newPath()
    await runAlone(foreign, 'CREATE TABLE notes (text)')
    const files = [
      ...['', '-- PostgreSQL database dump\n'.repeat(99), bytes.subarray(0, bytes.length - 4_096)].map(withBytes),
      withBytes(Buffer.from(bytes).fill(7, 16_384, 20_480)),
      foreign,
      await earlierFile('DROP TABLE tickmesh_logins'),
      await earlierFile(`UPDATE tickmesh_meta SET value = '99' WHERE name = 'format'`),
    ]
    for (const file of files)
      await expect(restore(file, where, 'anything')).rejects.toThrow('is damaged, or no database')
    for (const file of [newPath(), folder])
      await expect(restore(file, where, 'own')).rejects.toThrow('There is no file')
    const other = await earlierFile(`INSERT INTO tickmesh_saved VALUES ('player:main:zoe', 'zoe', NULL, 0, 1, 0, '{}')`)
    await expect(restore(other, where, 'own')).rejects.toThrow('other players')
    await expect(restore(backup, where, 'nothing')).rejects.toThrow('has data already')
    expect(await on(where, ({ saved }) => saved('ann'))).toBe('on Tuesday')
    expect(await restore(other, where, 'anything')).toMatchObject({ characters: 1, before: { isForeign: true } })
  })
}
