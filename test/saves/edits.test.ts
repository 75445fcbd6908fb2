/** An operator changes characters, and takes them back to earlier saves. */
import { type CharacterEdit, defineCharacter, int } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { characterEdits } from '../../server/src/database/character-edits.ts'
import { deliveryAdmin } from '../../server/src/database/delivery-admin.ts'
import type { SavingGame } from '../../server/src/features/characters/saved-fields.ts'
import type { CharacterChange } from '../../server/src/features/deliveries/admin-character-edits.ts'
import { deliver } from '../../server/src/features/deliveries/deliver.ts'
import type { OperatorAction } from '../../server/src/store/audit-log.ts'
import { Database } from '../../server/src/store/database.ts'
import { operatorsInMemory } from '../../server/src/store/memory-admin-operations.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import type { Operation, Store } from '../../server/src/store/store-api.ts'
import { CHARACTER_VERBS } from '../../tickmesh/src/cli/account-character-commands.ts'
import { knights, NEW, RICH, store, stored, storedRow } from './knights.ts'
import { byHand, character, declared, type KnightRules, knightsLab, withAnn } from './knights-lab.ts'

const SWORD = { item: 'sword', count: 1 }
const GIFT = [{ path: 'gold', add: 100 }]

/** The operator has a line of its own to the database, like one on another server. */
function operatorLab(rules = declared, database = withAnn(NEW), game = knights()) {
  const rig = knightsLab(rules, database, game)
  const { scheduler } = rig.lab
  const line: { losesAnswerOf?: Operation } = {}
  const auditStore = new MemoryStore(() => scheduler.now(), operatorsInMemory)
  const far: Store = {
    ask: (name, given, done) =>
      void scheduler.at(scheduler.now() + 3, () =>
        (name === 'record' ? auditStore : database).ask(name, given, name === line.losesAnswerOf ? () => {} : done),
      ),
  }
  const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  const record: OperatorAction[] = []
  const audited: unknown[] = []
  const parts: Parameters<typeof characterEdits>[0] = {
    database: new Database(far, timer, () => {}),
    timer,
    games: () => [{ game, rules } as SavingGame],
    record: {
      async add(done, kept) {
        record.push(done)
        audited.push(kept?.detail)
        auditStore.ask(
          'addRecord',
          { ...done, account: 'ann', detail: kept?.detail ?? '', id: String(audited.length) },
          () => {},
        )
      },
    },
  }
  const edits = { ...characterEdits(parts, 'olga'), ...deliveryAdmin(parts, 'olga') }
  async function done<Result>(work: Promise<Result>): Promise<Result> {
    let isOver = false
    void Promise.allSettled([work]).then(() => {
      isOver = true
    })
    while (!isOver) await rig.lab.run(50)
    return work
  }
  const change = (changes: readonly CharacterChange[], options = {}) => done(edits.change('ann', changes, options))
  const send = (id: string) =>
    done(deliver({ ...parts, games: [{ game, rules } as SavingGame] }, { account: 'ann', name: 'gift', data: 5, id }))
  return { ...rig, send, line, record, audited, edits, done, change, saved: () => stored(database, 'ann') }
}

describe('a change of a character', () => {
  it('sets, adds and removes in one save, moves its scores, and gives its values only to the audit log', async () => {
    const character = defineCharacter({ initial: NEW, boards: ({ name, gold }) => ({ name, scores: { rich: gold } }) })
    const { change, saved, record, audited, database } = operatorLab({ ...declared, character }, withAnn(RICH))
    const [potions, gem] = RICH.bag
    const changes = [
      { path: 'home.x', from: 3, to: 7 },
      { path: 'bag', remove: potions },
      { path: 'bag', add: SWORD },
      ...GIFT,
    ]
    expect((await change(changes, { id: 'one' })).differences).toEqual([
      { path: ['gold'], from: 1_000, to: 1_100 },
      { path: ['home', 'x'], from: 3, to: 7 },
      { path: ['bag'], remove: potions },
      { path: ['bag'], add: SWORD },
    ])
    expect(saved()).toEqual({ ...RICH, gold: 1_100, home: { x: 7, y: 4 }, bag: [gem, SWORD] })
    const top = await new Promise((resolve) =>
      database.ask('board', { board: 'rich', limit: 1, account: null }, resolve),
    )
    expect(top).toMatchObject({ result: { top: [{ account: 'ann', score: 1_100 }] } })
    expect(record).toEqual([{ by: 'olga', action: 'change', account: 'ann', detail: 'id one: gold, home, bag' }])
    expect(audited).toEqual([
      expect.stringMatching(/of main; home.x: from 3 to 7; gold: from 1000 to 1100; bag: add .*sword.*remove/),
    ])
  })

  it('reaches an online player, who keeps her seat, her knight and what was not saved yet', async () => {
    const { room, join, change, saved, done, edits } = operatorLab()
    const ann = await join('ann')
    const { id } = room().call(() => Object.assign(ann.knight(), { gold: 15, isNoble: true }))
    const changes = [...GIFT, { path: 'title', to: 'Sir' }]
    expect(await change(changes)).toEqual({
      differences: [
        { path: ['gold'], from: 15, to: 115 },
        { path: ['title'], to: 'Sir' },
      ],
      isRepeated: false,
    })
    expect([ann.closed, ann.knight().id, ann.knight().gold]).toEqual([[], id, 115])
    expect(saved()).toMatchObject({ gold: 115, isNoble: true, title: 'Sir' })
    await change([{ path: 'title', from: 'Sir' }])
    expect(saved()).not.toHaveProperty('title')
    expect((await done(edits.history('ann'))).saves.filter(({ cause }) => cause === 'edit')).toHaveLength(2)
  })

  it('reaches a new player before her first save, within a second', async () => {
    const { join, change, saved, done, edits, lab } = operatorLab(declared, new MemoryStore(() => 0))
    const ann = await join('ann')
    expect(await done(edits.history('ann'))).toMatchObject({ data: NEW, saves: [] })
    expect((await change(GIFT, { dryRun: true })).differences).toEqual([{ path: ['gold'], from: 10, to: 110 }])
    expect(storedRow(lab.database, 'ann')?.data ?? null).toBeNull()
    const changed = edits.change('ann', GIFT)
    await lab.run(1_100)
    expect(ann.knight().gold).toBe(110)
    await done(changed)
    expect(saved()).toEqual({ ...NEW, gold: 110 })
  })

  it('counts once for a new player whose room has crashed before her first save', async () => {
    const { change, database, saved } = operatorLab(declared, new MemoryStore(() => 0))
    const ask = (...asked: Parameters<Database['request']>) =>
      new Promise<{ result?: unknown; ok: boolean }>((resolve) => database.ask(...asked, resolve))
    const run = String((await ask('openRun', null)).result)
    await ask('take', { run, key: 'player:main:ann', account: 'ann' })
    await expect(change(GIFT, { id: 'a' })).rejects.toThrow('the change is stored')
    await ask('endRun', { run, save: '' })
    for (const _attempt of [1, 2]) expect((await change(GIFT, { id: 'a' })).isRepeated).toBe(true)
    expect(saved()).toEqual({ ...NEW, gold: 110 })
  })

  it('fits the character as an online player has it now, and not as it was last saved', async () => {
    const { room, join, change, saved } = operatorLab()
    const ann = await join('ann')
    room().call(() => Object.assign(ann.knight(), { gold: 600, bag: [SWORD], isNoble: true }))
    await change([
      { path: 'gold', add: -500 },
      { path: 'bag', remove: SWORD },
      { path: 'isNoble', from: true, to: false },
    ])
    expect(saved()).toMatchObject({ gold: 100, bag: [], isNoble: false })
  })

  it('stays in the history as the operator made it, whatever the player does next', async () => {
    const { join, change, done, edits, room } = operatorLab()
    const ann = await join('ann')
    await change([{ path: 'gold', add: 50 }])
    room().call(() => (ann.knight().gold -= 28))
    await done(room().save())
    await change([{ path: 'gold', add: 5 }])
    expect((await done(edits.history('ann'))).saves.flatMap(({ edit }) => edit ?? [])).toEqual([
      { by: 'olga', changes: 'gold: from 32 to 37' },
      { by: 'olga', changes: 'gold: from 10 to 60' },
    ])
  })

  it('applies at once, although `onJoin` and later calls have read the character', async () => {
    const onJoin: KnightRules['onJoin'] = (room, player) =>
      room.spawn('knight', { owner: player.seat, hp: character.of(player).gold })
    const { join, change, saved, room } = operatorLab({ ...declared, savedFields: { knight: ['gold'] }, onJoin })
    const ann = await join('ann')
    room().call(() => character.of(ann.player as never))
    await change([...GIFT, { path: 'bag', add: SWORD }, { path: 'home.x', add: 1 }])
    expect([ann.closed, ann.knight().gold, saved().home.x]).toEqual([[], 110, NEW.home.x + 1])
  })

  it('remembers its id after more edits than the history keeps, and so does going back', async () => {
    const { change, saved, done, edits } = operatorLab()
    await change(GIFT)
    await done(edits.goBack('ann', 1, { id: 'back' }))
    for (const _attempt of [1, 2]) for (let n = 0; n < 25; n++) await change(GIFT, { id: `item-${n}` })
    expect([(await done(edits.goBack('ann', 1, { id: 'back' }))).isRepeated, saved().gold]).toEqual([true, 2_510])
  })

  it('undoes nothing that the player has gained since the operator looked', async () => {
    const { room, join, change, record } = operatorLab()
    const ann = await join('ann')
    room().call(() => (ann.knight().gold = 15))
    const changes = [
      { path: 'bag', add: SWORD },
      { path: 'gold', from: 10, to: 110 },
    ]
    await expect(change(changes)).rejects.toThrow('gold is 15 now, but the change expects it to be 10')
    expect([JSON.parse(JSON.stringify(ann.knight())), record]).toMatchObject([{ gold: 15, bag: [] }, []])
  })

  it('counts once if it arrives twice, at the same time or after a lost answer', async () => {
    const { change, done, edits, line, saved, record } = operatorLab()
    const both = await done(Promise.all([1, 2].map(() => edits.change('ann', GIFT, { id: 'a' }))))
    expect(both.map(({ isRepeated }) => isRepeated)).toEqual([false, true])
    line.losesAnswerOf = 'save'
    await expect(change(GIFT, { id: 'b' })).rejects.toThrow('Repeat it with the id "b"')
    expect(await change(GIFT, { id: 'b' })).toEqual({ differences: [], isRepeated: true })
    expect([saved().gold, record.map(({ detail }) => detail)]).toEqual([
      210,
      ['id a: gold', 'not confirmed, id b: gold'],
    ])
  })

  it('never evicts a silent room, and waits for the next join if that room has crashed', async () => {
    const { change, database, lab, saved } = operatorLab()
    let run = ''
    database.ask('openRun', null, (opened) => {
      run = opened.ok ? opened.result : ''
      database.ask('take', { run, key: 'player:main:ann' }, () => {})
    })
    await lab.run(20_000)
    for (const _attempt of [1, 2]) await expect(change(GIFT, { id: 'a' })).rejects.toThrow('the change is stored')
    await lab.run(30_000)
    const renewed = await new Promise((resolve) => database.ask('renew', { runs: [run] }, resolve))
    expect([renewed, saved().gold]).toMatchObject([{ result: { missing: [], wanted: [] } }, 10])
    const next = operatorLab(declared, database)
    await next.join('ann')
    expect([(await next.change(GIFT, { id: 'a' })).isRepeated, saved().gold]).toEqual([true, 110])
  })

  it('is refused if a migration comes between the request and its turn', async () => {
    const { join, change, database } = operatorLab({ ...declared, onCharacterEdit: () => expect.fail() })
    await join('ann')
    await expect(change(GIFT, { id: 'a' })).rejects.toThrow('NOT_READY')
    const migrations = [({ gold, ...rest }: typeof NEW) => ({ ...rest, gold: gold / 10 })]
    const next = operatorLab({ ...declared, character: defineCharacter({ initial: NEW, migrations }) }, database)
    expect((await next.join('ann')).knight().gold).toBe(1)
    await next.lab.run(200)
    const problem = expect.stringContaining('for version 0')
    expect(await next.done(next.edits.deliveries())).toMatchObject([{ id: 'a', state: 'refused', problem }])
    await expect(next.change(GIFT, { id: 'a' })).rejects.toThrow('for version 0')
    await next.change(GIFT, { id: 'a' })
    expect(next.saved().gold).toBe(101)
  })

  it('reaches the player of a ranked match, whom going back leaves alone', async () => {
    const { join, change, lab, saved, done, edits } = operatorLab()
    const ann = await join('ann')
    const match = lab.host.runner.roomNamed('main')?.match
    if (match) match.listing = { ...match.listing, ranked: 'playing' }
    await change(GIFT)
    await expect(done(edits.goBack('ann', 1))).rejects.toThrow('nothing has changed')
    await lab.run(4_000)
    expect([ann.closed, saved().gold]).toEqual([[], 110])
  })

  it.each(['online', 'offline'])('is refused with the cause if the game would refuse the data (%s)', async (where) => {
    const { join, change, saved, lab, done, edits } = operatorLab()
    const ann = where === 'online' ? await join('ann') : undefined
    const refused: [unknown, string][] = [
      [{ path: 'gold', add: 5_000 }, 'knight.gold cannot hold 5010, which is outside of 0 to 5000'],
      [{ path: 'gold', from: 10 }, 'cannot hold a missing value'],
      [{ path: 'bag', add: { item: 'axe', count: 1 } }, 'is none of its names'],
      [{ path: 'name', from: '', to: 'Bartholomew' }, 'holds at most 8 letters'],
      [{ path: 'notes', to: 'x'.repeat(70_000) }, 'TOO_LARGE'],
      [{ path: 'notes', to: Number.NaN }, 'to is NaN'],
      [{ path: 'notes', to: [new Map()] }, 'is a Map'],
      [{ path: 'notes', from: Number.NaN, to: 1 }, 'from is NaN'],
      [{ path: 'tickmesh:removed', to: ['gold'] }, 'reserved'],
      [{ path: 'bag.0.count', add: 1 }, 'Add or remove an item'],
      [{ path: '__proto__.gold', to: 1 }, '__proto__ is nothing'],
      [{ path: 'bag', remove: SWORD }, 'bag has no item'],
      [{ path: 'gold', add: '1' }, 'cannot be added'],
      [{ path: 'gold', to: 1 }, 'gold is 10 now'],
      [{ path: 'gold', add: 1, to: 2 }, 'no list of changes'],
      [{ path: [], to: {} }, 'no list of changes'],
      [null, 'no list of changes'],
    ]
    for (const [one, cause] of refused) await expect(change([one as never]), cause).rejects.toThrow(cause)
    await lab.run(1_500)
    expect([ann?.closed ?? [], saved(), await done(edits.deliveries())]).toEqual([[], NEW, []])
  })

  it('takes an unusual value, of which only a dry run warns, and needs an account that has this character', async () => {
    const { change, saved, done, edits } = operatorLab(byHand(), withAnn(RICH))
    const slips: [CharacterChange, string][] = [
      [{ path: 'glod', to: 5 }, 'no property "glod" so far'],
      [{ path: 'home.x', from: 3, to: '3' }, 'home.x has a number so far, and would get a string'],
      [{ path: 'luck', from: 0.75 }, 'would get nothing'],
      [{ path: 'bag', add: 'sword' }, 'bag has an object so far'],
      [{ path: 'gold', add: 5_000 }, 'knight.gold cannot hold'],
    ]
    for (const [one, cause] of slips) expect(`${(await change([one], { dryRun: true })).warnings}`).toContain(cause)
    expect([await change(GIFT, { dryRun: true }), saved()]).toEqual([
      { differences: expect.anything(), isRepeated: false },
      RICH,
    ])
    for (const [one] of slips) expect(await change([one])).not.toHaveProperty('warnings')
    expect(saved()).toMatchObject({ glod: 5, home: { x: '3' }, gold: 6_000 })
    await expect(done(edits.change('Annabel', GIFT))).rejects.toThrow('"Annabel" has no saved character')
    await expect(change(GIFT, { character: 'pilot' })).rejects.toThrow('Name one of: main')
  })

  it('compares a new item with the present and the lost ones, at every depth', async () => {
    const ring = { id: 'ring', runes: [{ power: 1 }] }
    const chest = [ring, { ...ring, owner: 'Ann' }]
    const { change } = operatorLab(declared, withAnn({ ...NEW, chest }))
    const warningsOf = async (one: CharacterChange) => (await change([one], { dryRun: true })).warnings?.join()
    await change([{ path: 'chest', from: chest, to: [] }])
    for (const [add, cause] of [
      [{ ...ring, id: 1 }, 'chest.id has a string so far'],
      [{ ...ring, Owner: 'Bob' }, 'no property "Owner"'],
      [{ id: 'ring' }, 'chest.runes has a list so far, and would get nothing'],
      [{ ...ring, runes: [{ power: '1' }] }, 'chest.runes.power has a number'],
    ] as const) {
      expect(await warningsOf({ path: 'chest', add })).toContain(cause)
      expect(await warningsOf({ path: 'chest', from: [], to: [add] })).toContain(cause)
    }
    for (const add of chest) expect(await warningsOf({ path: 'chest', add })).toBeUndefined()
  })

  it('is a question on the command line if a value is unusual', async () => {
    const { edits, done, saved } = operatorLab(declared, withAnn({ ...NEW, chest: [SWORD] }))
    const task = { accounts: edits as never, id: 'ann', second: 'chest', flags: { add: '{"spell":"fire"}' } }
    await expect(done(CHARACTER_VERBS.change.run(task))).rejects.toThrow(/no property "spell".*--yes/)
    await done(CHARACTER_VERBS.change.run({ ...task, flags: { ...task.flags, yes: true } }))
    expect(saved()).toMatchObject({ chest: [SWORD, { spell: 'fire' }] })
  })

  it('never saves broken JSON from the command line as a string', async () => {
    const { edits, done, saved } = operatorLab(declared, withAnn({ ...NEW, chest: [] }))
    const run = (second: string, flags: object) =>
      done(CHARACTER_VERBS.change.run({ accounts: edits as never, id: 'ann', second, flags }))
    for (const flags of [{ add: '{id:1}' }, { add: "'{id:1}'" }, { add: '"a' }, { from: '[]', to: '[a]', yes: true }])
      await expect(run('chest', flags)).rejects.toThrow('not valid JSON')
    for (const add of ['ring', '"[a]"']) await run('chest', { add })
    await run('name', { from: '', to: '[GM] Ann' })
    expect(saved()).toMatchObject({ name: '[GM] Ann', chest: ['ring', '[a]'] })
  })

  it('migrates an old character as a conversion that `undo` finds, and refuses one of a newer release', async () => {
    const migrations = [({ gold, ...rest }: typeof NEW) => ({ ...rest, gold: gold / 10 })]
    const character = defineCharacter({ initial: NEW, migrations })
    const { change, database, done, edits } = operatorLab({ ...declared, character }, withAnn(RICH))
    await change([{ path: 'gold', from: 100, to: 101 }], { id: 'a' })
    expect([storedRow(database, 'ann')?.version, (await change(GIFT, { id: 'a' })).isRepeated]).toEqual([1, true])
    expect((await done(edits.history('ann'))).saves).toMatchObject([{ cause: 'main@1', differences: [{ from: 100 }] }])
    await expect(operatorLab(declared, database).change(GIFT)).rejects.toThrow('it has version 1')
  })

  it('can mend a character that the game refuses', async () => {
    const { change, join, done, edits } = operatorLab(declared, withAnn(RICH), knights({ gold: int(0, 999) }))
    expect(await done(edits.history('ann'))).toMatchObject({
      data: RICH,
      problem: expect.stringContaining('knight.gold'),
    })
    await expect(change([{ path: 'bag', add: SWORD }])).rejects.toThrow('knight.gold cannot hold 1000')
    await change([{ path: 'gold', add: -1 }])
    expect((await join('ann')).knight().gold).toBe(999)
  })
})

describe('`onCharacterEdit`', () => {
  it('runs within a second in an idle room, sees the changed character, and is saved with it', async () => {
    const told: unknown[] = []
    const { join, change, saved, lab } = operatorLab({
      ...declared,
      onCharacterEdit(_room, player, edit: CharacterEdit) {
        told.push([character.of(player).gold, edit])
        character.change(player, (data) => void Object.assign(data, { isNoble: true }))
      },
    })
    await change(GIFT)
    await join('ann')
    await lab.run(10_000)
    const changed = change(GIFT, { id: 'a' })
    const sentMs = lab.scheduler.now()
    await changed
    expect(told).toEqual([[210, { id: 'a', differences: [{ path: ['gold'], from: 110, to: 210 }] }]])
    // This includes the save, and the caller's next look at it.
    expect(lab.scheduler.now() - sentMs).toBeLessThan(1_300)
    expect(saved()).toMatchObject({ gold: 210, isNoble: true })
  })

  it.each([
    ['throws', () => expect.fail()],
    ['returns a promise', () => Promise.resolve()],
  ])('undoes the edit if it %s, and the edit counts once when the hook works again', async (_how, fail) => {
    let isBroken = true
    const onCharacterEdit = () => (isBroken ? fail() : undefined)
    const { join, change, saved, lab, events } = operatorLab({ ...declared, onCharacterEdit })
    const ann = await join('ann')
    await expect(change(GIFT, { id: 'a' })).rejects.toThrow('Repeat it with the id "a"')
    expect([ann.closed, ann.knight().gold, saved().gold, events()]).toEqual([[], 10, 10, ['hook-failed']])
    isBroken = false
    await lab.run(11_000)
    expect([(await change(GIFT, { id: 'a' })).isRepeated, ann.knight().gold, saved().gold]).toEqual([true, 110, 110])
  })
})

describe("an operator's drop", () => {
  function giftLab(fail: () => unknown = () => expect.fail()) {
    const handler = { isBroken: true }
    const gift = (_room: unknown, { player }: { player: never }) =>
      handler.isBroken ? fail() : character.change(player, (data) => void Object.assign(data, { gold: data.gold + 5 }))
    return { handler, ...operatorLab({ ...declared, answers: { gift } as never }) }
  }

  it.each([
    ['offline', undefined],
    ['online, with a handler that throws', () => expect.fail()],
    ['online, with a handler that returns a promise', () => Promise.resolve()],
  ])('gives up one delivery for good (%s)', async (_how, fail) => {
    const { join, send, done, edits, handler, lab, saved, record } = giftLab(fail)
    if (fail) await join('ann')
    for (const id of ['a', 'b']) await send(id)
    await lab.run(2_000)
    const waiting = { account: 'ann', character: 'main', handler: 'gift', data: 5, state: 'pending' }
    expect(await done(edits.deliveries({ account: 'ann' }))).toMatchObject([{ ...waiting, id: 'a' }, { id: 'b' }])
    await done(edits.dropDelivery('ann', 'a'))
    await expect(done(edits.dropDelivery('ann', 'a'))).rejects.toThrow('no delivery "a" waits')
    handler.isBroken = false
    if (!fail) await join('ann')
    expect(await send('a')).toEqual({ isRepeated: true })
    await lab.run(11_000)
    expect([saved().gold, await done(edits.deliveries())]).toEqual([15, []])
    expect(record).toEqual([{ by: 'olga', action: 'dropDelivery', account: 'ann', detail: 'gift a' }])
  })

  it('leaves an account that has never played without a character', async () => {
    const { send, done, edits } = operatorLab({ ...declared, answers: { gift() {} } }, new MemoryStore(() => 0))
    await send('a')
    await done(edits.dropDelivery('ann', 'a'))
    expect(await done(edits.deliveries())).toEqual([])
    await expect(done(edits.history('ann'))).rejects.toThrow('has no saved character')
  })

  it('is refused if the room has applied the delivery, but not saved it yet', async () => {
    const { join, send, done, edits, handler, lab, saved, database } = giftLab()
    const ann = await join('ann')
    handler.isBroken = false
    const ask = database.ask.bind(database)
    database.ask = (name, given, answer) =>
      void lab.scheduler.at(lab.scheduler.now() + (name === 'save' ? 2_000 : 0), () => ask(name, given, answer))
    await send('a')
    await lab.runUntil(() => character.of(ann.player as never).gold === 15, 2_000)
    await expect(done(edits.dropDelivery('ann', 'a'))).rejects.toThrow('was applied before')
    database.ask = ask
    expect(saved().gold).toBe(15)
  })

  it('is not undone by a slow read that still has the delivery', async () => {
    const { join, send, done, edits, handler, lab, database } = giftLab()
    const ann = await join('ann')
    handler.isBroken = false
    const ask = database.ask.bind(database)
    database.ask = (name, given, answer) =>
      ask(name, given, (one) =>
        name === 'readDeliveries' ? lab.scheduler.at(lab.scheduler.now() + 2_500, () => answer(one)) : answer(one),
      )
    await send('a')
    await lab.run(1_000)
    await done(edits.dropDelivery('ann', 'a'))
    await lab.run(5_000)
    expect(ann.knight().gold).toBe(10)
  })

  it('frees the id of an edit, once a repeated request has heard of the drop', async () => {
    const { join, change, done, edits, saved, lab } = operatorLab({ ...declared, onCharacterEdit: () => expect.fail() })
    const ann = await join('ann')
    await expect(change(GIFT, { id: 'a' })).rejects.toThrow('NOT_READY')
    expect(await done(edits.deliveries())).toMatchObject([{ id: 'a', handler: null, data: GIFT }])
    await done(edits.dropDelivery('ann', 'a'))
    void ann.page.leave()
    await lab.run(500)
    await expect(change(GIFT, { id: 'a' })).rejects.toThrow('has dropped the change')
    await change(GIFT, { id: 'a' })
    expect(saved().gold).toBe(110)
  })
})

describe('going back to an earlier save', () => {
  it('brings a lost sword back, once, and can be reversed', async () => {
    const { join, edits, done, saved, room } = operatorLab(declared, withAnn({ ...NEW, bag: [SWORD] }))
    const ann = await join('ann')
    room().call(() => Object.assign(ann.knight(), { bag: [] }))
    await done(room().save())
    const { saves } = await done(edits.history('ann'))
    expect(saves).toMatchObject([{ serial: 1, cause: 'save', differences: [{ path: ['bag'], remove: SWORD }] }])
    room().call(() => (ann.knight().gold = 50))
    await done(edits.goBack('ann', 1, { id: 'a' }))
    expect(saved()).toEqual({ ...NEW, bag: [SWORD] })
    await done(edits.goBack('ann', 2))
    await done(edits.goBack('ann', 1, { id: 'a' }))
    expect(saved()).toEqual({ ...NEW, gold: 50 })
    await expect(done(edits.goBack('ann', 9))).rejects.toThrow('no earlier save 9')
  })

  it('replaces damaged data, but never goes to data that the game refuses', async () => {
    const { edits, done, saved } = operatorLab(declared, store(withAnn(RICH), 'ann', ['rubbish']))
    expect(await done(edits.history('ann'))).toMatchObject({ data: '["rubbish"]', problem: 'it is damaged' })
    await done(edits.goBack('ann', 1))
    await expect(done(edits.goBack('ann', 2))).rejects.toThrow('it is damaged')
    expect(saved()).toEqual(RICH)
  })

  it('warns on the command line, and happens only with --yes', async () => {
    const { edits, done, saved } = operatorLab()
    const run = (verb: keyof typeof CHARACTER_VERBS, second: string, flags = {}) =>
      done(CHARACTER_VERBS[verb].run({ accounts: edits as never, id: 'ann', second, flags }))
    expect(await run('change', 'name', { from: '', to: 'Ann' })).toBe('Saved.\n  name: from "" to "Ann"')
    expect(await run('history', '')).toMatch(
      /"name":"Ann".*\nSave 1, until .* \(edit\)\. olga changed name: from "" to "Ann"\. Then:\n {2}name: from/,
    )
    expect([await run('go-back', '1'), saved().name]).toEqual([expect.stringMatching(/doubled.*--yes/s), 'Ann'])
    await run('go-back', '1', { yes: true })
    expect(saved()).toEqual(NEW)
  })
})
