/** What every store must do for operators. The tests share one store, so each uses names of its own. */
import { expect, it } from 'vitest'
import { accountsFor } from '../../server/src/database/accounts.ts'
import { SEASON_STEP } from '../../server/src/store/admin-api.ts'
import { AuditLog } from '../../server/src/store/audit-log.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

export function operatorSuite(store: () => Store): void {
  const { ask, room } = askerOf(store)
  const lines: string[] = []
  const database = { request: ask }
  const record = Object.assign(
    new AuditLog(
      ({ message }) => lines.push(message),
      () => 7,
    ),
    { database },
  )
  const timer = { nowMs: () => 0, wakeAt: () => () => {} }
  const accounts = accountsFor(
    { database, timer, record, games: () => [], writeBan: (ban) => ask('ban', ban) },
    'the suite',
  )

  async function play(account: string, name: string, scores: Record<string, number> = {}) {
    const { run, hold, save } = await room()
    const content = { version: 0, data: '{"secret":1}', boards: { name, scores } }
    await save('a', [''], { ...(await hold(account)), content })
    await ask('endRun', { run, save: 'a' })
  }
  let matches = 0
  const rate = (board: string, ...names: string[]) => {
    const changes = names.map((name) => ({ account: `${name}-id`, name, mu: 1, sigma: 0 }))
    return ask('rate', { match: `operated-${matches++}`, board, places: [1], initial: { mu: 25, sigma: 8 }, changes })
  }
  const found = async (text: string) =>
    (await accounts.find(text)).map(({ account, by, name }) => `${account} ${by} ${name}`)
  const top = async (board: string) => (await accounts.board(board)).top.map(({ name, score }) => `${name} ${score}`)

  it('an account is found by its id, its login, and the beginning of its name, until it is erased', async () => {
    await play('quin-1', 'Quintus')
    await play('quin-2', 'quin', { 'found-a': 1, 'found-b': 2 })
    await rate('found-c', 'Quinn')
    await ask('logIn', { issuer: 'finder', subject: 'sub-77', guest: 'quin-1', fresh: 'f' })
    await ask('logIn', { issuer: 'finder', subject: 'sub-78', guest: 'quin-2', fresh: 'f', isAnonymous: true })
    expect(await found('QUIN')).toEqual(['quin-2 name quin', 'Quinn-id name Quinn', 'quin-1 name Quintus'])
    expect(await Promise.all(['quin-1', 'sub-77', 'sub-78', 'uin', 'Q%', 'Q_in'].map(found))).toEqual([
      ['quin-1 id Quintus'],
      ['quin-1 login Quintus'],
      ['quin-2 login quin'],
      [],
      [],
      [],
    ])
    await play('quin-1', 'Ярослав😀')
    await play('quin-1', '')
    expect([await found('Quint'), await found('яросл')]).toEqual([[], ['quin-1 name Ярослав😀']])
    await accounts.delete('quin-1')
    expect(await Promise.all(['quin-1', 'sub-77', 'Я'].map(found))).toEqual([[], [], []])
    await expect(accounts.find('')).rejects.toThrow('BAD_ARGUMENT')
  })

  it('an account has the name of its join, and the room of the run that holds its character', async () => {
    const [first, second] = [await room(), await room()]
    await ask('take', { run: first.run, key: 'player:main:rover', account: 'rover', name: 'Rover', room: 'the cave' })
    expect(await accounts.get('rover')).toMatchObject({ names: ['Rover'], rooms: ['the cave'] })
    expect(await accounts.export('rover')).not.toHaveProperty('rooms')
    await ask('endRun', { run: first.run, save: '' })
    expect((await accounts.get('rover')).rooms).toEqual([])
    await second.take('rover')
    expect(await accounts.get('rover')).toMatchObject({ names: ['Rover'], rooms: [] })
  })

  it('the room that holds a character learns that its account is being erased', async () => {
    const { run, take } = await room()
    await take('doomed')
    expect(await ask('deleteAccount', { account: 'doomed' })).toBe('busy')
    expect((await ask('renew', { runs: [run] })).wanted).toMatchObject([{ isErased: true }])
    await ask('endRun', { run, save: '' })
  })

  it('no save, match or season brings a removed entry back, but an operator does', async () => {
    await play('rogue', 'Rogue', { loot: 9 })
    await rate('arena', 'Smurf')
    await accounts.removeScore('loot', 'rogue')
    await accounts.removeScore('arena', 'Smurf-id')
    await rate('arena', 'Smurf')
    await play('rogue', 'Rogue')
    await accounts.newSeason('loot')
    await play('rogue', 'Rogue', { loot: 10 })
    expect([await top('arena'), await top('loot@1')]).toEqual([[], []])
    expect(await accounts.board('loot')).toEqual({ top: [], removed: [{ account: 'rogue', name: 'Rogue', score: 10 }] })
    expect((await ask('board', { board: 'loot', limit: 1, account: 'rogue' })).own).toBeNull()
    expect((await accounts.export('rogue')).scores).toMatchObject([{ isRemoved: true }, { isRemoved: true }])
    await accounts.restoreScore('loot', 'rogue')
    expect(await top('loot')).toEqual(['Rogue 10'])
    await expect(accounts.removeScore('loot', 'Rogue')).rejects.toThrow('has no entry')
  })

  it.each([true, false])(
    'an entry restored two seasons later equals one never removed; gains: %s',
    async (countsGain) => {
      const [board, duel] = [`fish-${countsGain}`, `pond-${countsGain}`]
      const playBoth = async (score: number) => {
        for (const name of ['Eve', 'Kim']) await play(`${name}-${board}`, name, { [board]: score })
      }
      await playBoth(700)
      await rate(duel, 'Eve')
      const afterOneMatch = await top(duel)
      await accounts.removeScore(board, `Eve-${board}`)
      await accounts.removeScore(duel, 'Eve-id')
      for (const name of [board, board, duel]) await accounts.newSeason(name, { countsGain })
      await playBoth(700)
      await rate(duel, 'Eve')
      expect(await top(duel)).toEqual([])
      await accounts.restoreScore(board, `Eve-${board}`)
      await accounts.restoreScore(duel, 'Eve-id')
      expect([await top(board), await top(`${board}@1`), await top(duel)]).toEqual([[], ['Kim 700'], afterOneMatch])
      await playBoth(703)
      expect(await top(board)).toEqual(countsGain ? ['Eve 3', 'Kim 3'] : ['Eve 703', 'Kim 703'])
      await accounts.restoreScore(`${board}@1`, `Eve-${board}`)
      expect(await top(`${board}@1`)).toEqual(['Eve 700', 'Kim 700'])
    },
  )

  it('a character enters a new season when its score changes, with that score or only with its gain', async () => {
    await play('sue', 'Sue', { kills: 50, other: 1 })
    await play('tom', 'Tom', { kills: 20 })
    expect(await accounts.newSeason('kills')).toBe('kills@1')
    await play('sue', 'Sue', { kills: 50, other: 1 })
    expect([await top('kills'), await top('kills@1'), await top('other')]).toEqual([
      [],
      ['Sue 50', 'Tom 20'],
      ['Sue 1'],
    ])
    for (const kills of [51, 50]) await play('sue', 'Sue', { kills })
    expect(await top('kills')).toEqual(['Sue 50'])
    await play('sue', 'Sue', { kills: 60 })
    await accounts.newSeason('kills', { countsGain: true })
    // Tom has missed a season.
    await play('tom', 'Tom', { kills: 20 })
    expect(await top('kills')).toEqual([])
    for (const [name, kills] of Object.entries({ Sue: 61, Tom: 23, Uma: 2 }))
      await play(name.toLowerCase(), name, { kills })
    expect(await top('kills')).toEqual(['Tom 3', 'Uma 2', 'Sue 1'])
    expect(await (await room()).take('tom')).toMatchObject({ scores: [{ board: 'kills', score: 23 }] })
    for (const _ of [1, 2]) expect(await accounts.newSeason('kills', { countsGain: true, season: 4 })).toBe('kills@3')
    await play('sue', 'Sue', { kills: 65 })
    expect([await top('kills'), await top('kills@2')]).toEqual([['Sue 4'], ['Sue 60']])
    expect(await accounts.boards()).toContainEqual({
      board: 'kills',
      season: 4,
      countsGain: true,
      isUnfinished: false,
      isPast: false,
    })
    for (const board of ['kills@1', 'unknown']) await expect(accounts.newSeason(board)).rejects.toThrow('no present')
    await expect(accounts.newSeason('kills', { season: 9 })).rejects.toThrow('next season is 5')
    await accounts.delete('sue')
    expect(await top('kills@1')).toEqual(['Tom 20'])
  })

  it('ratings begin anew in a season, also if its beginning was broken off', async () => {
    const names = Array.from({ length: SEASON_STEP + 1 }, (_, at) => `0${at}`)
    // On a slow machine, one request for all of them would time out.
    while (names.length > 0) await rate('league', ...names.splice(0, 200))
    await ask('endSeason', { board: 'league', season: 1, countsGain: false })
    await rate('league', '00')
    expect(await accounts.newSeason('league', { season: 2 })).toBe('league@1')
    expect(await ask('ratings', { board: 'league', accounts: ['00-id', '0999-id'] })).toEqual([
      { mu: 26, sigma: 8 },
      null,
    ])
    expect([await top('league'), (await top('league@1')).length]).toEqual([['00 2'], 100])
    await rate('cup', 'Vic')
    await rate('cup@1', 'Vic')
    await expect(accounts.newSeason('cup')).rejects.toThrow('its own leaderboard')
  })

  it('each action is in the record and the log, and an erasure blanks those about its account', async () => {
    await play('wes', 'Wes', { noted: 1 })
    const eva = accounts.as('Eva')
    await eva.ban({ id: 'wes' }, { ms: 7_200_000, reason: 'Wes spams' })
    expect(await accounts.bans()).toContainEqual({ subject: 'wes', ms: expect.any(Number), reason: 'Wes spams' })
    await eva.unban('wes')
    await eva.removeScore('noted', 'wes')
    await accounts.export('wes')
    await accounts.get('wes')
    const entries = await accounts.record({ account: 'wes' })
    expect(entries.map(({ by, action, detail }) => `${by} ${action} ${detail}`)).toEqual([
      'the suite export ',
      'Eva remove-score noted',
      'Eva unban ',
      'Eva ban for 2 h: Wes spams',
    ])
    expect(await accounts.record({ account: 'wes', skip: 3 })).toEqual(entries.slice(3))
    await eva.delete('wes')
    const newest = (await accounts.record()).slice(0, 5)
    expect(newest.map(({ action }) => action)).toEqual(['delete', 'export', 'remove-score', 'unban', 'ban'])
    expect(JSON.stringify(newest)).not.toMatch(/wes/i)
    expect(lines.slice(-5)).toContain('Eva did ban "wes" "for 2 h: Wes spams".')
    expect(lines.at(-1)).toBe('Eva did delete "wes".')
    for (const _ of [1, 2]) await ask('addRecord', { id: 'twice', by: '', action: '', account: 'repeated', detail: '' })
    expect(await accounts.record({ account: 'repeated' })).toHaveLength(1)
  })
}
