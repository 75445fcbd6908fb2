/** The tests that every store must pass. They share one store, so each uses names of its own. */
import { expect, it, vi } from 'vitest'
import { entryOf, refusalMsOf } from '../../server/src/store/row-blame.ts'
import type { Given, Operation, Result, RowChange, Store } from '../../server/src/store/store-api.ts'

export function askerOf(store: () => Store) {
  const ask = <Name extends Operation>(name: Name, given: Given<Name>) =>
    new Promise<Result<Name>>((resolve, reject) =>
      store().ask(name, given, (answer) => (answer.ok ? resolve(answer.result) : reject(new Error(answer.problem)))),
    )
  const keyOf = (account: string) => `player:main:${account}`
  /** Opens a run. */
  async function room() {
    const run = await ask('openRun', null)
    const take = (account: string, silentMs?: number) => ask('take', { run, key: keyOf(account), account, silentMs })
    return {
      run,
      take,
      save: (id: string, known: string[], ...rows: RowChange[]) => ask('save', { run, id, known, rows }),
      /** Takes a row that must be free. */
      async hold(account: string) {
        const taken = await take(account)
        if (taken.kind !== 'taken') throw new Error(`${account} is ${taken.kind}`)
        return { key: keyOf(account), hold: taken.hold, frees: false, mayBeFree: false }
      },
    }
  }
  const saved = async (account: string) => (await ask('exportAccount', { account })).characters[0]?.data
  return { ask, room, saved }
}

export function written(row: RowChange, data: string, scores: Record<string, number> = {}): RowChange {
  return { ...row, content: { version: 1, data, boards: { name: data.slice(0, 64), scores } } }
}

export function storeSuite(store: () => Store): void {
  const { ask, room, saved } = askerOf(store)

  it("a row's blame comes with each take, until an operator's take lifts it, or its account is erased", async () => {
    const { run, take, hold } = await room()
    const { key, hold: held } = await hold('culprit')
    const refusalMs = async () => {
      const taken = await take('culprit')
      return taken.kind === 'taken' && taken.blame !== undefined ? refusalMsOf(taken.blame, 'bad') : undefined
    }
    const strike = (at: number) => ask('blameRow', { key, entry: entryOf({ key, hold: at, isShared: false }, 'bad') })
    expect(await refusalMs()).toBeUndefined()
    await strike(held + 1)
    await strike(held + 1)
    expect(await refusalMs()).toBe(0)
    await strike(held)
    expect(await refusalMs()).toBeGreaterThan(590_000)
    await ask('take', { run, key, account: 'culprit', isEdit: true })
    await strike(held)
    expect(await refusalMs()).toBe(0)
    await ask('endRun', { run, save: '' })
    await ask('deleteAccount', { account: 'culprit' })
    await strike(held)
    expect(await (await room()).take('culprit')).not.toHaveProperty('blame')
  })

  it('the first region that gets a world stays its home, until the world is moved or deleted', async () => {
    const key = 'room:quest:harbour'
    async function visit(region?: string, movesHome?: boolean) {
      const { run } = await room()
      const taken = await ask('take', { run, key, region, movesHome })
      await ask('endRun', { run, save: '' })
      return taken.kind === 'elsewhere' ? taken.region : taken.kind
    }
    const { run } = await room()
    await ask('take', { run, key })
    expect(await visit('us')).toBe('busy')
    await ask('take', { run, key, region: 'eu' })
    expect([await ask('deleteWorld', { key }), await visit('us'), await visit('us', true)]).toEqual([
      'busy',
      'eu',
      'busy',
    ])
    await ask('endRun', { run, save: '' })
    expect([await visit(), await visit('us'), await visit('eu')]).toEqual(['taken', 'eu', 'taken'])
    expect([await visit('us', true), await visit('eu')]).toEqual(['taken', 'us'])
    await ask('deleteWorld', { key })
    expect([await visit('eu'), await visit('us')]).toEqual(['taken', 'eu'])
  })

  it('many requests at once each get their own answer, also beside a save that the database refuses', async () => {
    const one = store()
    const { ask, room, saved } = askerOf(() => one)
    const names = Array.from({ length: 40 }, (_, at) => `crowd ${at} "\\ü'`)
    const play = async (account: string) => {
      const { run, hold, save } = await room()
      const row = written(await hold(account), JSON.stringify(account), { crowd: 0.1 + account.length })
      // PostgreSQL has no such integer. The other stores may take it.
      const content = { version: 2 ** 40, data: '' }
      if (account === names[20]) await save('a', [''], { ...row, content }).catch(String)
      const results = [await save('b', ['', 'a'], row), await save('c', ['x'], row), await saved(account)]
      const { own } = await ask('board', { board: 'crowd', limit: 1, account })
      return [...results, own?.score, (await ask('renew', { runs: [run, account] })).missing]
    }
    expect(await Promise.all(names.map(play))).toEqual(
      names.map((name) => ['saved', 'lost', JSON.stringify(name), 0.1 + name.length, [name]]),
    )
  })

  it('a world exists once it is saved, and can be deleted when no run holds it', async () => {
    const { run, save } = await room()
    const key = 'room:quest:town'
    expect(await ask('deleteWorld', { key })).toBe('deleted')
    const taken = await ask('take', { run, key })
    expect(await ask('hasWorld', { key })).toBe(false)
    const hold = taken.kind === 'taken' ? taken.hold : 0
    await save('a', [''], { key, hold, frees: false, mayBeFree: false, content: { version: 1, data: 'houses' } })
    expect([await ask('deleteWorld', { key }), await ask('hasWorld', { key })]).toEqual(['busy', true])
    expect([await ask('deleteWorld', { key, silentMs: 0 }), await ask('hasWorld', { key })]).toEqual(['deleted', false])
    expect(await ask('take', { run: (await room()).run, key })).toMatchObject({ kind: 'taken', data: null })
  })

  it('a row has one run, which learns that it is wanted, and hands it on by a save', async () => {
    const [town, cave] = [await room(), await room()]
    const ann = await town.hold('ann')
    expect(await town.take('ann')).toEqual({ kind: 'taken', hold: ann.hold, version: 0, data: null })
    expect(await cave.take('ann', 60_000)).toEqual({ kind: 'busy' })
    const runs = [town.run, cave.run, 'none']
    expect(await ask('renew', { runs })).toEqual({
      clockMs: expect.any(Number),
      missing: ['none'],
      wanted: [{ run: town.run, key: ann.key, hold: ann.hold }],
    })
    expect(await town.save('a', [''], written({ ...ann, frees: true }, '7'))).toBe('saved')
    expect(await cave.take('ann')).toMatchObject({ version: 1, data: '7' })
    expect((await cave.hold('ann')).hold).toBeGreaterThan(ann.hold)
    expect((await ask('renew', { runs })).wanted).toEqual([])
  })

  it('a repeated save, a late one, and one that lacks a hold change nothing', async () => {
    const { hold, save } = await room()
    const [bob, cat] = [await hold('bob'), await hold('cat')]
    await save('a', [''], written(bob, '1'))
    await save('b', ['', 'a'], written(bob, '2'), written({ ...cat, frees: true }, '2'))
    await hold('cat')
    expect(await save('b', ['a', 'b'], written(bob, '3'))).toBe('saved')
    expect(await save('a', [''], written(bob, '4'))).toBe('lost')
    expect(await save('c', ['b'], written(bob, '5'), written(cat, '5'))).toBe('lost')
    expect(await save('d', ['b'], written({ ...cat, mayBeFree: true, frees: true }, '6', { stale: 1 }))).toBe('saved')
    expect([await saved('bob'), await saved('cat')]).toEqual(['2', '2'])
    expect((await ask('exportAccount', { account: 'cat' })).scores).toEqual([])
    expect(await (await room()).take('cat')).toEqual({ kind: 'busy' })
  })

  it('a silent run loses all its rows together, and cannot save without reclaiming them', async () => {
    const [old, next] = [await room(), await room()]
    await old.hold('dan')
    const eve = await old.hold('eve')
    expect([await old.take('dan', 0), await next.take('dan', 0), await next.take('eve')]).toMatchObject(
      Array(3).fill({ kind: 'taken' }),
    )
    expect([await old.save('a', [''], written(eve, '1')), await old.take('dan', 0)]).toEqual(['lost', { kind: 'lost' }])
    expect((await ask('renew', { runs: [old.run, next.run] })).missing).toEqual([old.run])
  })

  /** A run with two rows and the save `a`, which another run has evicted to get the first row. */
  async function evicted(name: string) {
    const [old, next] = [await room(), await room()]
    const [gone, kept] = [await old.hold(`${name}-gone`), await old.hold(name)]
    await old.save('a', [''], written(kept, '1'))
    await next.take(`${name}-gone`, 0)
    const reclaim = (id: string, known: string[], ...reclaims: RowChange[]) =>
      ask('save', { run: old.run, id, known, rows: [written(kept, id)], reclaims })
    return { old, next, gone, kept, reclaim }
  }

  it('one copy of an evicted run reclaims the rows that are untouched, if it knows the last save', async () => {
    const { next, gone, kept, reclaim } = await evicted('evi')
    expect([await reclaim('stale', [''], kept), await reclaim('a', [''], kept)]).toEqual(['lost', 'saved'])
    expect(await reclaim('b', ['a'], gone, kept)).toEqual({ lastSave: 'a', gone: [gone.key] })
    expect(await saved('evi')).toBe('1')
    const twice = [reclaim('c', ['a', 'b'], kept), reclaim('c', ['a', 'b'], kept)]
    expect([...(await Promise.all(twice)), await reclaim('rival', ['a'], kept)]).toEqual(['saved', 'saved', 'lost'])
    expect([await saved('evi'), await next.take('evi', 60_000)]).toEqual(['c', { kind: 'busy' }])
  })

  it('an evicted run cannot reclaim a row that was taken and freed, and nothing once it has ended', async () => {
    const { old, next, kept, reclaim } = await evicted('evo')
    await next.save('a', [''], { ...(await next.hold('evo')), frees: true })
    expect(await reclaim('b', ['a'], kept)).toMatchObject({ gone: [kept.key] })
    await ask('endRun', { run: old.run, save: 'a' })
    expect(await reclaim('b', ['a'], kept)).toBe('lost')
  })

  it('an evicted run cannot reclaim a deleted world', async () => {
    const [{ run, save }, key] = [await room(), 'room:evicted:main']
    const world = { key, hold: Object(await ask('take', { run, key })).hold, frees: false, mayBeFree: false }
    await save('a', [''], { ...world, content: { version: 1, data: 'town' } })
    await ask('deleteWorld', { key, silentMs: 0 })
    expect(await ask('save', { run, id: 'b', known: ['a'], rows: [], reclaims: [world] })).toMatchObject({
      gone: [key],
    })
  })

  it('a row may be missing only if a save can have freed it', async () => {
    const { save } = await room()
    const left = written({ key: 'player:main:unseen', hold: 1, frees: true, mayBeFree: true, heldAfter: '' }, '1')
    expect(await save('b', ['', 'a'], left)).toBe('lost')
    await save('a', [''])
    expect(await save('b', ['', 'a'], left)).toBe('saved')
  })

  it("a run is not evicted by a clock that is ahead of the caller's, and a renewal can list its rows", async () => {
    const [old, { run }] = [await room(), await room()]
    const { key, hold } = await old.hold('timo')
    const { clockMs = 0, rows } = await ask('renew', { runs: [old.run], listsRows: true })
    expect(rows).toEqual([{ run: old.run, key, hold }])
    const silence = { silentMs: 0, clockMs: clockMs - 1_000 }
    expect(await ask('take', { run, key, ...silence })).toEqual({ kind: 'busy' })
    expect(await ask('deleteAccount', { account: 'timo', ...silence })).toBe('busy')
  })

  it('only the last save of a run ends it', async () => {
    const [town, cave] = [await room(), await room()]
    await town.save('a', [''], await town.hold('fay'))
    await ask('endRun', { run: town.run, save: '' })
    expect((await cave.take('fay')).kind).toBe('busy')
    await ask('endRun', { run: town.run, save: 'a' })
    expect((await cave.take('fay')).kind).toBe('taken')
  })

  it('any text, a large world, and any finite score come back the same', async () => {
    const { hold, save } = await room()
    const odd = `O'Neil"; -- $body$ $1 :run ? \\u0000 ü😀\n`
    const large = JSON.stringify(`\0\ud800${'€x'.repeat(100_000)}`)
    const scores = { [odd]: 0.1 + 0.2, 1: 2 ** 53 - 1, 2: -1e21, 3: 1 / 3 }
    await save('a', [''], written(await hold(odd), odd, scores), written(await hold('007'), large))
    expect([await saved(odd), (await saved('007')) === large, await saved('7')]).toEqual([odd, true, undefined])
    for (const [board, score] of Object.entries(scores))
      expect((await ask('board', { board, limit: 9, account: null })).top).toEqual([{ account: odd, name: odd, score }])
  })

  it('a leaderboard is ordered by score and by who reached it first, and has the own entry', async () => {
    const { hold, save } = await room()
    const row = async (name: string, gold: number, shown = name) => written(await hold(name), shown, { gold })
    await save('a', [''], await row('z', 5), await row('m', 5), await row('a', 4), await row('d', 70))
    const savedMs = Date.now()
    await vi.waitUntil(() => Date.now() > savedMs + 1, { interval: 1 })
    await save('b', ['a'], await row('a', 5), await row('z', 5, 'Zoe'), await row('d', -1, 'Dee'), await row('c', 10))
    const { top, own } = await ask('board', { board: 'gold', limit: 4, account: 'd' })
    expect(top.map(({ name }) => name)).toEqual(['c', 'Zoe', 'm', 'a'])
    expect(own).toEqual({ account: 'd', name: 'Dee', score: -1 })
  })

  it('a banned account is in no leaderboard until its ban is lifted or has expired', async () => {
    const { hold, save } = await room()
    await save('a', [''], written(await hold('cheat'), 'c', { fame: 9 }), written(await hold('fair'), 'f', { fame: 1 }))
    const shown = async () => {
      const { top, own } = await ask('board', { board: 'fame', limit: 1, account: 'cheat' })
      return [top[0]?.account, own?.account]
    }
    for (const [ms, end] of [
      [null, 0],
      [3_600_000, 1],
    ] as const) {
      await ask('ban', { subject: 'cheat', ms, reason: '' })
      expect(await shown()).toEqual(['fair', undefined])
      await ask('ban', { subject: 'cheat', ms: end, reason: '' })
      await vi.waitFor(async () => expect(await shown()).toEqual(['cheat', 'cheat']), { interval: 2 })
    }
  })

  it('a save with a list of deleted scores deletes only those', async () => {
    const { hold, save } = await room()
    const row = await hold('weekly')
    const change = (scores: Record<string, number>, deleted: string[]) => ({
      ...row,
      content: { version: 0, data: '1', boards: { name: 'W', scores, deleted } },
    })
    await save('a', [''], change({ week1: 9, 2: 8 }, []))
    await save('b', ['a'], change({ week3: 1 }, []))
    await save('c', ['b'], change({}, ['2', 'unknown']))
    expect((await ask('exportAccount', { account: 'weekly' })).scores.map(({ board }) => board)).toEqual([
      'week1',
      'week3',
    ])
  })

  it("without that list, all other scores go, but not a rating, nor a score of the account's other character", async () => {
    const { run, take, hold, save } = await room()
    const [account, key] = ['kim', 'player:pilot:kim']
    const taken = await ask('take', { run, key, account })
    const kim = await hold(account)
    const pilot = { ...kim, key, hold: taken.kind === 'taken' ? taken.hold : 0 }
    const changes = [{ account, name: 'Kim', mu: 1, sigma: 0 }]
    await ask('rate', { match: 'kim', board: 'rated', places: [1], initial: { mu: 25, sigma: 8 }, changes })
    const boards = async () => (await ask('exportAccount', { account })).scores.map(({ board }) => board).sort()
    await save('a', [''], written(kim, '1', { fish: 1, 7: 2, toString: 3 }), written(pilot, '1', { laps: 1 }))
    await save('b', ['a'], written(kim, '2', { 7: 2 }))
    expect(await boards()).toEqual(['7', 'laps', 'rated'])
    expect(await take(account)).toMatchObject({ scores: [{ board: '7', name: '2', score: 2 }] })
    await save('c', ['b'], written({ ...kim, hold: kim.hold + 1, mayBeFree: true }, '3'), pilot)
    expect(await boards()).toEqual(['7', 'laps', 'rated'])
    await save('d', ['c'], { ...kim, content: { version: 1, data: '3' } }, written(pilot, '2', { laps: 2 }))
    expect(await boards()).toEqual(['7', 'laps', 'rated'])
    await save('e', ['d'], written(kim, '3'))
    expect(await boards()).toEqual(['laps', 'rated'])
  })

  it('a character keeps its five newest states before a new version, which are exported and erased with it', async () => {
    const { hold, save } = await room()
    const lea = await hold('lea')
    const { key } = lea
    const versions = [0, 0, 1, 2, 3, 4, 4, 5, 7]
    for (const [at, version] of versions.entries()) {
      const content = { version, data: `save ${at}`, boards: { name: 'Lea', scores: { saves: at } } }
      await save(`${at}`, ['', `${at - 1}`], { ...lea, content })
    }
    expect(await save('late', ['0'], { ...lea, content: { version: 9, data: '' } })).toBe('lost')
    const states = await ask('earlierStates', { from: key, limit: 1 })
    expect(states.map(({ cause, version }) => `${version} ${cause}`).join()).toBe(
      '1 main@2,2 main@3,3 main@4,4 main@5,5 main@7',
    )
    const scores = [{ board: 'saves', name: 'Lea', score: 6 }]
    expect(await ask('earlierContent', { key, serial: states[3]?.serial ?? 0 })).toEqual({
      version: 4,
      data: 'save 6',
      scores,
    })
    const { earlier = [] } = await ask('exportAccount', { account: 'lea' })
    expect(earlier.at(-1)).toEqual({ key, cause: 'main@7', atMs: states[4]?.atMs, version: 5, data: 'save 7' })
    await ask('deleteAccount', { account: 'lea', silentMs: 0 })
    expect(await ask('earlierContent', { key, serial: states[3]?.serial ?? 0 })).toBeNull()
  })

  it('a world keeps its state before each conversion once, until it is deleted', async () => {
    const { run, save } = await room()
    const key = 'room:quest:farm'
    const taken = await ask('take', { run, key })
    const row = { key, hold: taken.kind === 'taken' ? taken.hold : 0, frees: false, mayBeFree: false }
    for (const [at, conversion] of [undefined, undefined, 'new', 'new', 'old', 'new'].entries())
      await save(`${at}`, ['', `${at - 1}`], { ...row, content: { version: at, data: `save ${at}`, conversion } })
    const states = async () => (await ask('earlierStates', { from: key, limit: 1 })).filter((one) => one.key === key)
    expect(await ask('deleteWorld', { key })).toBe('busy')
    expect((await states()).map(({ cause, version }) => `${version} ${cause}`)).toEqual(['1 new', '3 old', '4 new'])
    expect(await ask('earlierContent', { key, serial: 1 })).toEqual({ version: 1, data: 'save 1', scores: [] })
    await ask('deleteWorld', { key, silentMs: 0 })
    expect(await states()).toEqual([])
  })

  it('each match is rated once, also if results overlap', async () => {
    const changes = [
      { account: 'gil', name: 'Gil', mu: 2, sigma: -1 },
      { account: 'hal', name: 'Hal', mu: -2, sigma: -5 },
    ]
    const rate = (match: string) =>
      ask('rate', { match, board: 'duel', places: [1, 2], initial: { mu: 25, sigma: 8 }, changes })
    expect((await Promise.all(['1', '2', '1'].map(rate))).sort()).toEqual([false, true, true])
    expect(await ask('ratings', { board: 'duel', accounts: ['hal', 'none', 'gil'] })).toEqual([
      { mu: 21, sigma: 0.1 },
      null,
      { mu: 29, sigma: 6 },
    ])
    expect((await ask('exportAccount', { account: 'gil' })).scores).toEqual([
      { board: 'duel', name: 'Gil', score: 11, mu: 29, sigma: 6 },
    ])
  })

  it('only one login adopts a guest, and each login keeps its account', async () => {
    const logIn = (subject: string, guest: string | null) =>
      ask('logIn', { issuer: 'i', subject, guest, fresh: `new-${subject}` })
    expect(await ask('isAdopted', { account: 'guest' })).toBe(false)
    const accounts = await Promise.all([logIn('x', 'guest'), logIn('y', 'guest')])
    expect([
      ['guest', 'new-y'],
      ['new-x', 'guest'],
    ]).toContainEqual(accounts)
    expect([await logIn('x', null), await logIn('y', 'other'), await logIn('z', null)]).toEqual([...accounts, 'new-z'])
    expect(await ask('isAdopted', { account: 'guest' })).toBe(true)
  })

  it('an anonymous user is noted with its guest, until a login adopts that guest or it is erased', async () => {
    const enter = (subject: string, guest: string | null, isAnonymous: boolean, issuer = 'noting') =>
      ask('logIn', { issuer, subject, guest, fresh: `fresh-${subject}`, isAnonymous })
    expect([await enter('p', null, true), await enter('p', 'g1', true), await enter('p', 'g2', true)]).toEqual([
      'fresh-p',
      'g1',
      'g1',
    ])
    expect(await ask('isAdopted', { account: 'g1' })).toBe(false)
    expect((await ask('issuers', null)).join()).not.toContain('noting')
    expect([await enter('p', 'g2', false), await enter('p', 'g2', true)]).toEqual(['g1', 'g1'])
    // Another login adopts the guest.
    expect([
      await enter('q', 'g3', true),
      await enter('r', 'g3', false, 'second'),
      await enter('q', 'g4', true),
    ]).toEqual(['g3', 'g3', 'g4'])
    // The guest becomes another anonymous user.
    expect([await enter('s', 'g4', true), await enter('s', null, true), await enter('q', null, true)]).toEqual([
      'g4',
      'g4',
      'fresh-q',
    ])
    expect((await ask('exportAccount', { account: 'g4' })).logins).toEqual([
      { issuer: 'anonymous noting', subject: 's' },
    ])
    await ask('deleteAccount', { account: 'g4' })
    expect(await enter('s', null, true)).toBe('fresh-s')
    expect(await ask('issuers', null)).toEqual(expect.arrayContaining(['noting', 'second']))
  })

  it('bans expire, can be lifted, and are sent only after a change', async () => {
    const banOf = async (account: string) => (await ask('exportAccount', { account })).ban
    for (const [subject, ms] of Object.entries({ long: 3_600_000, ever: null, short: 1 }))
      await ask('ban', { subject, ms, reason: 'spam' })
    await vi.waitFor(async () => expect(await banOf('short')).toBeNull(), { interval: 2 })
    expect((await banOf('long'))?.ms).toBeCloseTo(3_600_000, -6)
    const { revision, bans } = await ask('bans', { revision: '' })
    expect(bans).toContainEqual({ subject: 'ever', ms: null, reason: 'spam' })
    expect(await ask('bans', { revision })).toEqual({ revision, nowMs: expect.any(Number) })
    await ask('ban', { subject: 'ever', ms: 0, reason: '' })
    expect((await ask('bans', { revision })).bans?.map(({ subject }) => subject)).not.toContain('ever')
  })

  it('an erasure changes the revision of the bans, and each server can ask whom it has hit', async () => {
    const { revision } = await ask('bans', { revision: '' })
    await ask('deleteAccount', { account: 'forgotten' })
    expect(await ask('bans', { revision })).toHaveProperty('bans')
    const erasures = await ask('erasures', { accounts: ['never erased', 'forgotten'] })
    expect(erasures).toEqual([{ account: 'forgotten', atMs: expect.any(Number), agoMs: expect.any(Number) }])
  })

  it('an account is deleted only when it is free, and no old copy brings it back', async () => {
    const { run, hold, save } = await room()
    const account = await ask('logIn', { issuer: 'i', subject: 'ivy', guest: null, fresh: 'ivy' })
    const ivy = written(await hold(account), '1', { best: 1 })
    await save('a', [''], ivy)
    await ask('ban', { subject: account, ms: null, reason: '' })
    const ban = { subject: account, ms: null, reason: '' }
    expect(await ask('deleteAccount', { account })).toBe('busy')
    expect((await ask('renew', { runs: [run] })).wanted).toHaveLength(1)
    expect(await ask('exportAccount', { account })).toEqual({
      characters: [{ key: ivy.key, version: 1, data: '1' }],
      scores: [{ board: 'best', name: '1', score: 1 }],
      logins: [{ issuer: 'i', subject: 'ivy' }],
      names: ['1'],
      ban,
    })
    await save('b', ['a'], { ...ivy, frees: true })
    expect(await ask('deleteAccount', { account })).toBe('deleted')
    await hold(account)
    await save('c', ['b'], { ...ivy, mayBeFree: true })
    expect(await ask('exportAccount', { account })).toEqual({ characters: [], scores: [], logins: [], ban })
    expect(await ask('deleteAccount', { account, silentMs: 0 })).toBe('deleted')
    expect(await save('d', ['c'])).toBe('lost')
  })

  it('a save that races with the deletion of its run is seen whole or not at all', async () => {
    for (let round = 0; round < 10; round++) await race(store, round)
  })
}

/** Two owners of one run save, while two other rooms take its rows away. */
export async function race(store: () => Store, round: number): Promise<void> {
  const { room, saved } = askerOf(store)
  const [old, left, right] = await Promise.all([room(), room(), room()])
  const [a, b] = [`a-${round}`, `b-${round}`]
  const rows = await Promise.all([old.hold(a), old.hold(b)])
  const winners: string[] = []
  const seen: unknown[] = []
  const save = (id: string) => async () => {
    if ((await old.save(id, [''], ...rows.map((row) => written(row, id)))) === 'saved') winners.push(id)
  }
  const steps = [
    save('1'),
    async () => seen.push(await left.take(a, 0)),
    save('2'),
    async () => seen.push(await right.take(b, 0)),
  ]
  await Promise.all(steps.map((_, at) => steps[(at + round) % steps.length]?.()))
  expect(winners.length).toBeLessThan(2)
  expect(seen).toMatchObject(Array(2).fill({ kind: 'taken', data: winners[0] ?? null }))
  expect([await saved(a), await saved(b)]).toEqual([winners[0], winners[0]])
}
