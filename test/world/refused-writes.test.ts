/** What development refuses, a room refuses in production, too. Only steps still clamp the fields that are not saved. */
import { openJournal, Replay } from '@tickmesh/shared'
import {
  angle,
  bool,
  defineCharacter,
  defineGame,
  defineRules,
  enumeration,
  flags,
  float32,
  grid,
  int,
  list,
  type NetError,
  ownerOnly,
  type RulesRoomOf,
  record,
  type ShapeOf,
  type StepContext,
  saturates,
  text,
  textField,
  timer,
  toPlain,
  type ViewOf,
} from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const small = int(0, 9)
const fields = {
  coins: small,
  ratio: float32(),
  heading: angle(8),
  mood: enumeration('calm', 'angry'),
  state: flags('wet'),
  wait: timer(2),
  name: textField(3),
  bag: list(record({ count: small }), 2),
  home: record({ x: small }),
  lamps: list(bool(), 2),
  health: ownerOnly(saturates(small)),
  stun: saturates(timer(2)),
  motto: saturates(textField(3)),
  badges: list(record({ count: saturates(small) }), 2),
}
/** Runs in the hero's next step on the server, and in the same tick of a replay. */
const script: { tick: number; step?: ((hero: never, ctx: never) => void) | undefined } = { tick: 0 }
const game = defineGame({
  id: 'strict',
  tickRate: 10,
  input: {},
  grids: { ground: grid(4, 4, small) },
  events: { rang: { times: small, badge: saturates(small) } },
  commands: { pay: { coins: small, badge: saturates(small) } },
  messages: { toClient: { mail: { count: saturates(small), line: saturates(text(3)) } } },
  entities: {
    hero: {
      fields,
      step(hero, _input, ctx) {
        if (!ctx.predicting && ctx.tick === script.tick) script.step?.(hero as never, ctx as never)
      },
    },
    stone: { max: 2, fields: { size: small } },
  },
})
type Shape = ShapeOf<typeof game>
type Hero = ViewOf<Shape, 'hero'>
type Room = RulesRoomOf<typeof game>

const SAVED = { coins: 0, ratio: 0, heading: 0, mood: 'calm', state: { wet: false }, wait: 0, name: '', bag: [] }
const character = defineCharacter({ initial: { ...SAVED, home: { x: 0 }, health: 0, lamps: [] } })

function codeOf(run: () => unknown): string {
  try {
    run()
    return 'no error'
  } catch (error) {
    return (error as NetError).code
  }
}

async function start({ development = false, saves = false, lasting = false } = {}) {
  script.step = undefined
  const chunks: Uint8Array[] = []
  const paid: object[] = []
  let next: ((room: Room) => void) | undefined
  const savedFields = { hero: [...Object.keys(SAVED), 'home', 'health', 'lamps'] as 'coins'[] }
  const rules = defineRules(game, {
    ...(lasting && { lasting }),
    ...(saves && { character, savedFields }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onTick(room) {
      next?.(room)
      next = undefined
    },
    commands: { pay: (_room, values) => void paid.push(values) },
  })
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
  const lab = new Lab({ game, rules, seed: 1, development, syncTest: false, record: () => ({ sink, startedAt: '' }) })
  const player = await lab.join({ auth: 'ann', path: { rttMs: 20 }, displayHz: 10 })
  await lab.run(1_000)
  async function inRules<Result>(run: (hero: Hero, room: Room) => Result): Promise<Result | undefined> {
    let result: Result | undefined
    next = (room) => {
      result = run(room.world.hero.at(0), room)
    }
    await lab.run(300)
    return result
  }
  async function inStep<Result>(run: (hero: Hero, ctx: StepContext<Shape>) => Result): Promise<Result | undefined> {
    let result: Result | undefined
    script.tick = (lab.host.rooms.get('main')?.tick ?? 0) + 2
    script.step = (hero, ctx) => {
      result = run(hero, ctx)
    }
    await lab.run(500)
    return result
  }
  return { lab, player, paid, chunks, inRules, inStep }
}

const set = (values: object) => (hero: Hero) => Object.assign(hero, values)
const WRONG_WRITES: Record<string, (hero: Hero) => unknown> = {
  'too large': set({ coins: 10 }),
  'too small': set({ coins: -1 }),
  NaN: set({ coins: Number.NaN }),
  'an infinite float': set({ ratio: Number.POSITIVE_INFINITY }),
  'an angle that is NaN': set({ heading: Number.NaN }),
  'an unknown name': set({ mood: 'sad' }),
  'an unknown flag': set({ state: { wet: true, dry: true } }),
  'a flag without an object': set({ state: 'wet' }),
  'too long a time': set({ wait: 3 }),
  'too long a string': set({ name: 'four' }),
  'no string': set({ name: 4 }),
  'too many items': set({ bag: [{}, {}, {}] }),
  'a wrong item after a right one': (hero) => hero.bag.push({ count: 1 }, { count: 10 }),
  'a push of too many': (hero) => hero.bag.push({}, {}, {}),
  'an insert of too many': (hero) => hero.bag.insert(0, {}, {}, {}),
  'an insert beyond the end': (hero) => hero.bag.insert(3, {}),
  'an update beyond the end': (hero) => hero.bag.update(2, {}),
  'a removal beyond the end': (hero) => hero.bag.removeAt(2),
  'an item of an empty list': (hero) => hero.lamps.push(hero.lamps.pop() as boolean),
  'a wrong index': (hero) => hero.bag.set(1, { count: 1 }),
  'an unknown part': (hero) => hero.bag.push({ colour: 1 } as never),
  'a part of a record': (hero) => Object.assign(hero.home, { x: 10 }),
  'a whole record': set({ home: { x: 10 } }),
  'NaN, although the field saturates': set({ health: Number.NaN }),
}

/** Returns the writes that have not thrown, or have changed the hero. */
function acceptedOf(hero: Hero): string[] {
  const before = JSON.stringify(toPlain(hero))
  return Object.entries(WRONG_WRITES).flatMap(([name, write]) =>
    codeOf(() => write(hero)) === 'no error' || JSON.stringify(toPlain(hero)) !== before ? name : [],
  )
}

function codesBeyondEdge(_hero: Hero, { world: { ground } }: Room | StepContext<Shape>): string[] {
  const writes = [
    () => ground.set(4, 0, 1),
    () => ground.set(0, -0.5, 1),
    () => ground.fill(0, 0, 4, 5, 1),
    () => ground.fill(-1, 0, 2, 1, 1),
    () => ground.fill(2, 2, -1, 1, 1),
  ]
  return [...new Set(writes.map(codeOf)), `cell ${ground.get(0, 0)}`]
}

describe('in production', () => {
  it('a gift to a full list is undone', async () => {
    const { inRules, lab } = await start()
    await inRules(set({ badges: [{ count: 1 }], bag: [{}, {}] }))
    const { transaction } = lab.host.runner.roomNamed('main')?.match ?? expect.unreachable()
    const result = await inRules(({ badges, bag }) => {
      transaction.begin()
      const code = codeOf(() => bag.push(badges.pop() ?? {}))
      transaction.rollBack()
      return [code, badges.length, bag.length]
    })
    expect(result).toEqual(['OUT_OF_RANGE', 1, 2])
  })

  it('a write beyond the edge of a grid throws in the rules, and is clipped in a step', async () => {
    const { inRules, inStep } = await start()
    expect(await inRules(codesBeyondEdge)).toEqual(['OUT_OF_RANGE', 'cell 0'])
    expect(await inStep(codesBeyondEdge)).toEqual(['no error', 'cell 1'])
  })

  it("a step's wrong write to a persistent world throws, but it may write what it has despawned", async () => {
    const { inStep } = await start({ lasting: true })
    expect(await inStep(acceptedOf)).toEqual([])
    expect(await inStep(codesBeyondEdge)).toEqual(['OUT_OF_RANGE', 'cell 0'])
    expect(await inStep((_hero, ctx) => codeOf(() => ctx.emit('rang', { times: 10 })))).toBe('no error')
    const writeDespawned = (hero: Hero, ctx: StepContext<Shape>) => {
      ctx.despawn(hero)
      return codeOf(() => hero.coins++)
    }
    expect(await inStep(writeDespawned)).toBe('no error')
  })

  it('each wrong write of the rules throws, and changes nothing', async () => {
    const { inRules } = await start()
    expect(await inRules(acceptedOf)).toEqual([])
    const codes = await inRules((hero, room) =>
      [
        () => Object.assign(hero, { owner: 99 }),
        () => room.world.ground.set(0, 0, 10),
        () => room.world.ground.set(Number.NaN, 0, 1),
        () => room.emit('rang', { times: 10 }),
        () => room.spawn('stone', { size: 10 }),
        () => room.spawn('stone', { weight: 1 } as never),
      ].map(codeOf),
    )
    expect(codes?.join(' ')).toBe('OUT_OF_RANGE OUT_OF_RANGE BAD_ARGUMENT OUT_OF_RANGE OUT_OF_RANGE BAD_ARGUMENT')
  })

  it('a step clamps the fields that are not saved, and the values of events', async () => {
    const { inStep } = await start()
    expect(await inStep(acceptedOf)).toEqual(Object.keys(WRONG_WRITES))
    expect(await inStep((hero) => set({ coins: 10 })(hero).coins)).toBe(9)
    const waits = (hero: Hero) => [3, Number.NaN, -1].map((wait) => set({ wait })(hero).wait)
    expect(await inStep(waits)).toEqual([2, 2, 0])
    expect(await inStep((_hero, ctx) => codeOf(() => ctx.emit('rang', { times: 10 })))).toBe('no error')
  })

  it("a step's wrong write to a saved field or a command throws", async () => {
    const { inStep, paid } = await start({ saves: true })
    expect(await inStep(acceptedOf)).toEqual([])
    expect(await inStep((_hero, ctx) => codeOf(() => ctx.command('pay', { coins: 10 })))).toBe('OUT_OF_RANGE')
    expect(paid).toEqual([])
  })

  it('the rules cannot write a despawned entity: in that tick, after its row is reused, or later', async () => {
    const { inRules } = await start()
    const kept: { size: number }[] = []
    const write = () => kept.map((stone) => codeOf(() => stone.size++))
    const sameTick = await inRules((_hero, room) => {
      const stones = [room.spawn('stone'), room.spawn('stone')]
      for (const stone of stones) room.despawn(stone)
      room.spawn('stone')
      kept.push(...stones)
      return write()
    })
    expect([sameTick, await inRules(write)].flat()).toEqual(new Array(4).fill('READ_ONLY'))
  })

  it('a step can write a despawned entity, but not its saved fields', async () => {
    const { inStep } = await start({ saves: true })
    const codes = await inStep((hero, ctx) => {
      ctx.despawn(hero)
      const writes = [() => hero.coins++, () => hero.bag.push({}), () => Object.assign(hero.state, { wet: true })]
      return [...writes, () => hero.stun++].map(codeOf)
    })
    expect(codes).toEqual(['READ_ONLY', 'READ_ONLY', 'READ_ONLY', 'no error'])
  })

  it('an entity whose despawn was undone can be written again', async () => {
    const { inRules, lab } = await start()
    const { transaction } = lab.host.runner.roomNamed('main')?.match ?? expect.unreachable()
    const coins = await inRules((hero, room) => {
      transaction.begin()
      room.despawn(hero)
      transaction.rollBack()
      return ++hero.coins
    })
    expect(coins).toBe(1)
  })

  it('a spawn throws exactly if canSpawn says no', async () => {
    const { inRules, inStep } = await start()
    const attempt = (by: Pick<Room, 'spawn' | 'canSpawn'>) =>
      `${by.canSpawn('stone')} ${codeOf(() => by.spawn('stone'))}`
    const byRules = await inRules((_hero, room) => {
      const results = [
        room.canSpawn('stone', 2),
        room.canSpawn('stone', 3),
        attempt(room),
        attempt(room),
        attempt(room),
      ]
      room.despawn(room.world.stone.at(0))
      return [...results, room.canSpawn('stone', 2), attempt(room)]
    })
    expect(byRules).toEqual([true, false, 'true no error', 'true no error', 'false TOO_LARGE', false, 'true no error'])
    const byStep = await inStep((_hero, ctx) => {
      ctx.despawn(ctx.world.stone.at(0))
      return attempt(ctx)
    })
    expect(byStep).toBe('false TOO_LARGE')
  })

  it.each([
    ['a spawn', (_hero: Hero, ctx: StepContext<Shape>) => [1, 2, 3].map(() => ctx.spawn('stone'))],
    ['a saved field', set({ coins: 10 })],
    ['a saved list', WRONG_WRITES['an unknown part']],
    ['a full list', WRONG_WRITES['a push of too many']],
  ])('a recording replays a step that has caught the error of %s', async (_, write) => {
    const { inStep, lab, chunks } = await start({ saves: true })
    await inStep((hero, ctx) => set({ motto: codeOf(() => write?.(hero, ctx)) })(hero))
    lab.host.close()
    await lab.run(1_000)
    const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
    while (replay.step());
    expect(replay.tick).toBeGreaterThan(script.tick)
  })
})

describe('a field that saturates', () => {
  const overfill = (hero: Hero) => {
    Object.assign(hero, { health: 99, stun: 99, motto: 'ab🙂', badges: [{ count: -5 }, { count: 99 }] })
    return [hero.health, hero.stun, hero.motto, ...hero.badges]
  }
  const CLAMPED = [9, 2, 'ab', { count: 0 }, { count: 9 }]

  it.each([true, false])('clamps in rules and steps, also if it is saved (development: %s)', async (development) => {
    const { inRules, inStep, player, paid } = await start({ development, saves: true })
    const got: object[] = []
    player.onEvent('rang', (values) => void got.push(values))
    player.onMessage('mail', (values) => void got.push(values))
    expect(await inRules(overfill)).toEqual(CLAMPED)
    await inRules((_hero, room) => room.broadcast('mail', { count: 100, line: 'hello' }))
    await inRules((_hero, room) => room.emit('rang', { badge: 100 }))
    await inStep((_hero, ctx) => ctx.command('pay', { badge: 100 }))
    expect(await inStep(overfill)).toEqual(CLAMPED)
    expect([...got, ...paid]).toEqual([
      { count: 9, line: 'hel' },
      { times: 0, badge: 9 },
      { coins: 0, badge: 9 },
    ])
  })

  it('leaves the schema as it is', () => {
    const hashOf = (wrap: typeof saturates) =>
      defineGame({
        id: 'same',
        input: {},
        messages: { toClient: { mail: { line: wrap(text(3)) } } },
        entities: { hero: { fields: { health: wrap(small), name: wrap(textField(3)), bag: list(wrap(small), 2) } } },
      }).schemaHash
    expect(hashOf(saturates)).toBe(hashOf((field) => field))
  })

  it('cannot be of a kind without a range', () => {
    expect(() => saturates(angle(8))).toThrow(/BAD_DEFINITION: saturates\(…\) got a field of kind angle/)
    expect(() => saturates(list(small, 2) as never)).toThrow(/wrap the item/)
  })
})
