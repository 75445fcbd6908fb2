/** The table of editions, and the defaults that no other test file has a rig for. */
import { codeFingerprint, EDITIONS, SERVER_EDITIONS } from '@tickmesh/shared/internal'
import { bool, defineBots, defineCharacter, defineGame, fixed, int, level, press } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const place = fixed(-128, 128, 1 / 256)
const gameOf = (edition, more = {}) =>
  defineGame({ id: 'pond', edition, input: {}, entities: { hero: { fields: { x: place, y: place } } }, ...more })
const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })

describe('an edition', () => {
  it('never changes once it is released', () => {
    // A column that is missing here must be false in the editions 1, 2 and 3.
    const released = {
      jumpsUphill: [false, true, true],
      drawsCarried: [false, true, true],
      raysStartAtHitbox: [false, true, true],
      keepsOmittedScores: [false, true, true],
      budgetSparesMovement: [false, true, true],
      interpolatesHiddenMoves: [false, false, true],
      steadyRiders: [false, false, true],
      guessesLandings: [false, false, true],
      directBots: [false, false, true],
      strictEdits: [false, false, true],
      resumeAfterReload: [false, false, true],
      upgrade: [false, false, true],
      keepMatches: [false, false, true],
      failsOverByDisk: [false, false, true],
      replicatesPhysicsState: [false, false, true],
      batchesDatagrams: [false, false, true],
      link: ['websocket', 'websocket', 'auto'],
      afterThrow: ['close', 'close', 'suspend'],
      watchAfterMove: ['ends', 'continues', 'endsWithCallback'],
      pressRolls: ['currentTick', 'pressTick', 'pressTickOnceRead'],
      restoresCutValues: [true, true, true],
    }
    const columns = Object.keys(EDITIONS[1]).map((name) => [name, [1, 2, 3].map((edition) => EDITIONS[edition][name])])
    expect(Object.keys(SERVER_EDITIONS)).toEqual(Object.keys(EDITIONS))
    expect(Object.fromEntries(columns.filter(([, values]) => values.some((value) => value !== false)))).toEqual(
      released,
    )
  })

  it('4 stays as 0.7.0 released it', () => {
    const changed = Object.entries(EDITIONS[4]).filter(([name, value]) => value !== EDITIONS[3][name])
    expect(Object.fromEntries(changed)).toEqual({
      drawsLifetimes: true,
      pressRolls: 'own',
      interpolatesHiddenMoves: false,
      guessesLandings: false,
      declaresGrounded: true,
      rewindsPredicted: true,
      coastsFarBodies: true,
      shedsExtras: true,
      parksClients: true,
      restoresCutValues: false,
      watchAfterMove: 'continues',
      strictCheck: true,
      afterThrow: 'resume',
      waitsForDisk: true,
      editsKeepMatches: true,
      measuresContainer: true,
    })
  })

  it('has the server columns in `game.defaults`, as 0.6.0 had', () => {
    for (const edition of [1, 2, 3, 4]) expect(gameOf(edition).defaults).toMatchObject(SERVER_EDITIONS[edition])
  })

  it('is 2 if the game names none', () => {
    expect(gameOf(undefined)).toMatchObject({ edition: 2, defaults: EDITIONS[2] })
  })

  it.each([
    [6, 'is 6'],
    [0, 'is 0'],
    [2.5, 'is 2.5'],
    [2026, 'is 2026'],
    [null, 'is null'],
    [Number.NaN, 'is NaN'],
    ['3', 'is the string "3"'],
    ['constructor', 'is the string "constructor"'],
  ])('%j is refused, with the editions that exist', (edition, text) => {
    expect(() => gameOf(edition)).toThrow(
      `pond.edition ${text}, but this release of Tickmesh has the editions 1, 2, 3, 4, 5.`,
    )
  })

  it('changes no schema, and the fingerprint only if a replay would differ', () => {
    const walkers = { level: level(), entities: { hero: { fields: { grounded: bool() } } } }
    const distinct = (more, of) => {
      const all = [undefined, 2, 3, 1, 4].map((edition) => of(gameOf(edition, more)))
      return all.map((one) => all.indexOf(one))
    }
    expect(distinct(walkers, (game) => game.schemaHash)).toEqual([0, 0, 0, 0, 0])
    expect(distinct({}, codeFingerprint)).toEqual([0, 0, 0, 0, 0])
    expect(distinct(walkers, codeFingerprint)).toEqual([0, 0, 0, 3, 0])
    expect(distinct({ input: { fire: press() } }, codeFingerprint)).toEqual([0, 0, 0, 0, 4])
  })
})

it.each([
  [1, {}, []],
  [2, { richest: null }, []],
  [2, {}, ['Ann']],
  [3, {}, ['Ann']],
])('in edition %d, the scores %j leave %j on the leaderboard', async (edition, scores, names) => {
  const character = defineCharacter({
    initial: { isListed: false },
    boards: ({ isListed }) => ({ name: 'Ann', scores: isListed ? { richest: 90 } : scores }),
  })
  const match = testMatch(gameOf(edition, { tickRate: 5 }), { character })
  await match.join()
  const listedAfter = async (isListed) => {
    character.change(match.room.players.get(1), (data) => Object.assign(data, { isListed }))
    const board = match.room.save().then(() => match.room.board('richest'))
    // The server keeps a leaderboard for two seconds.
    await match.run(2_200)
    return (await board).top.map(({ name }) => name)
  }
  expect([await listedAfter(true), await listedAfter(false)]).toEqual([['Ann'], names])
})

it('the default budget of interest delays unpredictable movement only in edition 1', { tags: ['long'] }, async () => {
  async function bytesOf(edition, budget = {}) {
    function step(fish, _input, ctx) {
      fish.x += (ctx.random() - 0.5) / 8
    }
    const fields = { x: place, y: place }
    const match = testMatch(gameOf(edition, { entities: { hero: { fields }, fish: { max: 900, fields, step } } }), {
      interest: { grid: { radius: 60, around: ['hero'] }, ...budget },
      onCreate(room) {
        for (let n = 0; n < 900; n++) room.spawn('fish', { x: n % 30, y: n / 30 })
      },
      onJoin,
    })
    const ann = await match.join()
    await match.run(3_000)
    return ann.room.stats.bytesIn
  }
  const limited = await bytesOf(2, { budgetBytesPerSecond: 4_000 })
  expect(await bytesOf(1)).toBe(limited)
  expect(await bytesOf(2)).toBeGreaterThan(1.5 * limited)
  expect(await bytesOf(1, { budgetBytesPerSecond: Infinity })).toBeGreaterThan(1.5 * limited)
})

it.each([
  [2, undefined, false],
  [2, true, true],
  [3, undefined, true],
  [3, false, false],
])('in edition %d, bots with direct: %s read the room directly: %s', async (edition, direct, isDirect) => {
  const game = gameOf(edition, { tickRate: 10 })
  let ticks = 0
  const rules = { onJoin, rests: true, onTick: () => void ticks++ }
  const match = testMatch(game, rules, { bots: defineBots(game, { fill: 2, direct, play: () => ({}) }) })
  await match.join()
  await match.run(8_000)
  // Only a room with direct bots goes on ticking while nothing changes.
  const before = ticks
  await match.run(1_000)
  expect(ticks > before).toBe(isDirect)
})

it.each([
  [2, undefined, 1],
  [3, undefined, 0],
  [3, false, 1],
])('in edition %d with upgrade: %s, %d matches stay on their version', async (edition, upgrade, failed) => {
  const from = gameOf(2)
  const match = testMatch(from, { onJoin }, { record: true })
  await match.join()
  await match.run(100)
  const game = gameOf(edition, { entities: { hero: { fields: { x: place, y: place, hp: int(0, 9) } } } })
  const options = { from, recordings: [match.recording()], times: 1, playMs: 100 }
  expect(await testUpgrade(game, { onJoin, upgrade }, options)).toMatchObject({ tried: 1, failed })
})
