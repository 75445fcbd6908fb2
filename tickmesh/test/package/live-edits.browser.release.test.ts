/** Two windows play a starter from the packed package under `tickmesh dev`, through ten kinds of edit. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it, onTestFailed, onTestFinished } from 'vitest'
import { PackedGame } from './packed-game.ts'
import { launchForStarters } from './starter-page.ts'

const [GAME, RULES] = ['src/game.ts', 'src/server.ts']
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 50 })

type Edit = [file: string, from: string | RegExp, to: string]
const EDITS: Record<string, Edit> = {
  'a constant': [GAME, /const (REACH|HERO_SPEED) = /, '$&1 + '],
  'a step': [GAME, / step\(.*ctx\) \{/, '$& if (ctx.tick < 0) return;'],
  'the rules': [RULES, 'onTick(room) {', '$& void room.tick;'],
  onCreate: [RULES, /onCreate(\(room\) \{|: \(room\) =>)/, "$& console.log('created anew') ?? "],
  'a new field': [GAME, 'points: int', 'luck: int(0, 9), $&'],
  'a wider range': [GAME, 'points: int(0, 999)', 'points: int(0, 9999)'],
  'a removed field': [GAME, 'luck: int(0, 9), ', ''],
  'a new entity type': [GAME, 'entities: {', '$& banner: { fields: { size: int(0, 9) } },'],
}
const MISTAKES = { 'a syntax error': '] oops', 'a throw': "throw new Error('oops');" }

let browser: Browser

beforeAll(async () => {
  browser = await launchForStarters()
})
afterAll(() => browser?.close())

/** Each player gets a random score, and the number of the edit that the server runs. Bots would move the players. */
async function newProject(starter: string, type: string) {
  const game = new PackedGame()
  onTestFinished(() => game.remove())
  onTestFailed(() => void process.stderr.write(game.output()))
  await game.create(starter)
  await game.install()
  let edits = 0
  const edit = (...[file, from, to]: Edit) => {
    const source = game.read(file)
    expect(source).toMatch(from)
    const rest = source.replace(from, to).replace(/\nglobalThis.edits.*/, '')
    game.write({ [file]: `${rest}\nglobalThis.edits = Math.max(globalThis.edits ?? 0, ${++edits})` })
    return edits
  }
  edit(RULES, /^export \{ bots \}.*/m, '')
  edit(GAME, /^ {6}fields: \{/m, '$& points: int(0, 999), edit: int(0, 99),')
  const scoring = `for (const one of room.world.${type}) { one.points ||= 1 + Math.floor(Math.random() * 998); one.edit = loaded }`
  edit(
    RULES,
    /onTick\(room\) \{([\s\S]*)/,
    `onTick(room) { ${scoring} $1\nlet loaded = 0; queueMicrotask(() => { loaded = globalThis.edits })`,
  )
  return { game, edit }
}

async function play(game: PackedGame, type: string) {
  const url = await game.listen(['tickmesh', 'dev', '--host=127.0.0.1'])
  const pages: Page[] = []
  for (const name of ['Ann', 'Bob']) {
    const context = await browser.newContext({ viewport: { width: 640, height: 360 } })
    onTestFinished(() => context.close())
    pages.push(await context.newPage())
    await pages.at(-1)?.goto(`${url}/?name=${name}`, { timeout: 180_000 })
  }
  const own = `const room = tickmesh.rooms.at(-1), own = room.debug.server.${type}.ownedBy(room.seat)`
  const read = (what: string) => Promise.all(pages.map((page) => page.evaluate(`{ ${own}; ${what} }`).catch(() => 0)))
  await soon(() => read('own.points > 0')).toEqual([true, true])
  return { pages, read, runs: (edit: number) => soon(() => read('own.edit')).toEqual([edit, edit]) }
}

it.each([
  ['quest', 'hero'],
  ['football', 'player'],
])('both players of %s keep seat, place and score through ten kinds of edit', async (starter, type) => {
  const { game, edit } = await newProject(starter, type)
  const { pages, read, runs } = await play(game, type)
  const players = () => read('[room.seat, room.players.get(room.seat).id, own.id, Math.round(own.x), own.points]')
  const loads = () => read('performance.timeOrigin')
  const before = await players()
  for (const [kind, change] of Object.entries(EDITS)) {
    const loaded = await loads()
    await runs(edit(...change))
    if (change[0] === RULES) expect(await loads(), kind).toEqual(loaded)
    else await soon(async () => (await loads()).every((at) => at && !loaded.includes(at))).toBe(true)
    await soon(players).toEqual(before)
  }
  const loaded = await loads()
  for (const [kind, mistake] of Object.entries(MISTAKES)) {
    edit(RULES, 'onTick(room) {', `$&${mistake}`)
    for (const page of pages) await page.locator('vite-error-overlay .window', { hasText: 'oops' }).waitFor()
    await runs(edit(RULES, mistake, ''))
    for (const page of pages) await page.locator('vite-error-overlay').waitFor({ state: 'detached' })
    expect([await players(), await loads()], kind).toEqual([before, loaded])
  }
  expect(game.output()).not.toContain('created anew')
})
