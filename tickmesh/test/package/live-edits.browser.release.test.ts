/**
 * Two windows play a starter from the packed package under `tickmesh dev`, through ten kinds of edit. The test also prints how
 * long an edit takes until both play again, with and without kept matches.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { renderWebGl, skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { repository, run } from './commands.ts'
import { PackedPackage } from './packed-package.ts'

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 })
const [GAME, RULES] = ['src/game.ts', 'src/server.ts']
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 50 })

type Edit = [file: string, from: string | RegExp, to: string]
const CONSTANT: Edit = [GAME, /const (REACH|HERO_SPEED) = /, '$&1 + ']
const OF_RULES: Edit = [RULES, 'onTick(room) {', '$& void room.tick;']
const EDITS: Record<string, Edit> = {
  'a constant': CONSTANT,
  'a step': [GAME, / step\(.*ctx\) \{/, '$& if (ctx.tick < 0) return;'],
  'the rules': OF_RULES,
  onCreate: [RULES, /onCreate(\(room\) \{|: \(room\) =>)/, "$& console.log('created anew') ?? "],
  'a new field': [GAME, 'points: int', 'luck: int(0, 9), $&'],
  'a wider range': [GAME, 'points: int(0, 999)', 'points: int(0, 9999)'],
  'a removed field': [GAME, 'luck: int(0, 9), ', ''],
  'a new entity type': [GAME, 'entities: {', '$& banner: { fields: { size: int(0, 9) } },'],
}
const MISTAKES = { 'a syntax error': '] oops', 'a throw': "throw new Error('oops');" }

let packed: PackedPackage
let browser: Browser

beforeAll(async () => {
  packed = await PackedPackage.install('live-edits-')
  browser = skipWebGl(await launchChromium())
})
afterEach(() => packed.stop())
afterAll(async () => {
  await browser?.close()
  await packed?.remove()
})

/** Each player gets a random score, and the number of the edit that the server runs. Bots would move the players. */
async function newProject(starter: string, type: string) {
  const folder = join(packed.folder, starter)
  await run(packed.folder, ['npx', 'tickmesh', 'new', folder, '--starter', starter])
  await run(folder, ['npm', 'install'])
  let edits = 0
  const edit = async (...[file, from, to]: Edit) => {
    const source = await readFile(join(folder, file), 'utf8')
    expect(source).toMatch(from)
    const rest = source.replace(from, to).replace(/\nglobalThis.edits.*/, '')
    await writeFile(join(folder, file), `${rest}\nglobalThis.edits = Math.max(globalThis.edits ?? 0, ${++edits})`)
    return edits
  }
  await edit(RULES, /^export \{ bots \}.*/m, '')
  await edit(GAME, /^ {6}fields: \{/m, '$& points: int(0, 999), edit: int(0, 99),')
  if (starter === 'strike') await edit(RULES, 'commands: {', 'onTick(room) {}, $&')
  const scoring = `for (const one of room.world.${type}) { one.points ||= 1 + Math.floor(Math.random() * 998); one.edit = loaded }`
  await edit(
    RULES,
    /onTick\(room\) \{([\s\S]*)/,
    `onTick(room) { ${scoring} $1\nlet loaded = 0; queueMicrotask(() => { loaded = globalThis.edits })`,
  )
  return { folder, edit }
}

async function play(folder: string, type: string, ...flags: string[]) {
  const port = await freePort()
  const dev = ['node', 'node_modules/tickmesh/bin/tickmesh.js', 'dev', `--port=${port}`, '--host=127.0.0.1', ...flags]
  const url = await packed.serve(folder, port, dev)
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
  ['strike', 'soldier'],
  ['football', 'player'],
])('both players of %s keep seat, place and score through ten kinds of edit', async (starter, type) => {
  onTestFailed(() => void process.stderr.write(packed.output()))
  const { folder, edit } = await newProject(starter, type)
  const { pages, read, runs } = await play(folder, type)
  const players = () => read('[room.seat, room.players.get(room.seat).id, own.id, Math.round(own.x), own.points]')
  const loads = () => read('performance.timeOrigin')
  const before = await players()
  for (const [kind, change] of Object.entries(EDITS)) {
    const loaded = await loads()
    await runs(await edit(...change))
    if (change[0] === RULES) expect(await loads(), kind).toEqual(loaded)
    else await soon(async () => (await loads()).every((at) => at && !loaded.includes(at))).toBe(true)
    await soon(players).toEqual(before)
  }
  const loaded = await loads()
  for (const [kind, mistake] of Object.entries(MISTAKES)) {
    await edit(RULES, 'onTick(room) {', `$&${mistake}`)
    for (const page of pages) await page.locator('vite-error-overlay .window', { hasText: 'oops' }).waitFor()
    await pages[0]?.screenshot({ path: join(repository, `test-output/live-edits/${starter} ${kind}.png`) })
    await runs(await edit(RULES, mistake, ''))
    for (const page of pages) await page.locator('vite-error-overlay').waitFor({ state: 'detached' })
    expect([await players(), await loads()], kind).toEqual([before, loaded])
  }
  expect(packed.output()).not.toContain('created anew')
  for (const page of pages.slice(1)) {
    await renderWebGl(page)
    await page.screenshot({ path: join(repository, `test-output/live-edits/${starter}.png`) })
  }

  /** The median of five. A page that reloads counts once it has the new code, too. */
  const timeOf = async (change: Edit, seen: typeof read) => {
    const times: number[] = []
    while (times.length < 5) {
      const [startMs, number] = [performance.now(), await edit(...change)]
      const hasCode = change[0] === RULES || `globalThis.edits === ${number}`
      await soon(() => seen(`${hasCode} && own.edit`)).toEqual([number, number])
      times.push(performance.now() - startMs)
    }
    return Math.round(times.sort((a, b) => a - b)[2] ?? 0)
  }
  const kept = [await timeOf(CONSTANT, read), await timeOf(OF_RULES, read)]
  for (const page of pages) await page.close()
  await packed.stop()
  const fresh = await play(folder, type, '--no-keep-matches')
  const anew = [await timeOf(CONSTANT, fresh.read), await timeOf(OF_RULES, fresh.read)]
  process.stdout.write(
    `${starter}, ms for a constant and for the rules: ${kept.join(', ')} kept; ${anew.join(', ')} anew\n`,
  )
})
