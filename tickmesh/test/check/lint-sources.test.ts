import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { expect, it, onTestFinished, vi } from 'vitest'
import { adviseOnKeys, adviseOnSource } from '../../src/commands/check/lint-sources.ts'
import { adviseOnDatabase } from '../../src/commands/check/unnamed-database.ts'
import { checkGame } from '../../src/testing/check/check-game.ts'

const adviceOn = (text: string) => adviseOnSource([{ name: 'src/server.ts', text }])

it.each([
  ['function end(room: Room) { setTimeout(() => begin(room), 9) }', 'GLOBAL_TIMER end'],
  ['const rules = { onJoin(room) { setInterval(tell, 9, room) } }', 'GLOBAL_TIMER onJoin'],
  ['let worth = 0; const offer = (room) => { worth = roll(room); worth++ }', 'ROOMS_SHARE_STATE worth'],
  ['export var n; defineGame({ step() { n += 1 } }); function other() { let n }', 'ROOMS_SHARE_STATE n'],
  ['let begun; function begin(room) { if (!begun) begun = true }', 'ROOMS_SHARE_STATE begun'],
  ['defineRules(game, { character: defineCharacter({}) })', 'UNUSED_CHARACTER rules.character'],
  ["({ savedFields: { hero: ['hp'] } }); room.spawn('hero', { owner, hp: 9 })", 'IGNORED_VALUE hero.hp'],
])('the source shows the mistake in: %s', (text, found) => {
  expect(adviceOn(text).map(({ code, where }) => `${code} ${where}`)).toEqual([found])
})

it.each([
  'setInterval(report, 9); async function a(room) { await new Promise((go) => setTimeout(go, room.tick)) }',
  'function a(room) { setTimeout(() => request.abort(), 9) }',
  'let paths, map; function a(room) { paths ??= find(); if (!map) map = load() }',
  'let db; db = 1; function connect() { db = open() }',
  'let n; function a(room) { let n; n = 1 } function b(room, n) { n++ } function c(room) { for (let n = 0; ; n++); }',
  'function a(room) { room.attributes.chat.push(1); room.attributes.score++ }',
  'defineRules(game, { character: defineCharacter({}), savedFields })',
  'const hero = defineCharacter({}); hero.change(player, edit)',
  "({ savedFields: { hero: ['hp'] } }); room.spawn('hero', { hp: 9 }); room.spawn('hero', { owner, x: 1, hp: old.hp })",
])('the source shows no mistake in: %s', (text) => {
  expect(adviceOn(text)).toEqual([])
})

it('a finding has its line and column, also behind letters of several bytes', () => {
  expect(adviceOn('// 🙂 é\n  defineCharacter({})')).toMatchObject([{ place: 'src/server.ts:2:3' }])
})

it('a game that saves must name its database if a variable offers PostgreSQL', () => {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh-offer-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(root, { recursive: true })
  })
  const game = defineGame({ id: 'offered', input: {}, entities: {} })
  const saving = { character: defineCharacter({ initial: { gold: 0 } }) }
  const codes = (given: object, options = {}) =>
    adviseOnDatabase({ game, rules: { ...given, commands: {} }, bots: undefined, options, page: {} }, root).map(
      ({ code }) => code,
    )
  vi.stubEnv('DATABASE_URL', 'postgres://127.0.0.1:1/game')
  expect([codes(saving), codes({}), codes(saving, { database: 'memory' })]).toEqual([['DATABASE_NOT_NAMED'], [], []])
  writeFileSync(join(root, 'package.json'), '{ "scripts": { "start": "tickmesh start --database data/a.db" } }')
  expect(codes(saving)).toEqual([])
  rmSync(join(root, 'package.json'))
  writeFileSync(join(root, '.env.production'), 'TICKMESH_DATABASE=env://DATABASE_URL')
  expect(codes(saving)).toEqual([])
})

it('checkGame names what development warns of', { tags: ['long'] }, async () => {
  const attributes = { room: { chat: [] as string[], score: 0 } }
  const game = defineGame({ id: 'warned', tickRate: 10, input: {}, entities: {}, attributes })
  const rules = defineRules(game, {
    onJoin(room) {
      room.attributes.chat.push('hello')
      if (room.tick < 0) setTimeout(() => {})
    },
    // This must compile, too.
    timers: { respawn: (_room, { id }: { id: number }) => id },
  })
  const problems = await checkGame({ game, rules }, { seconds: 1 })
  expect(problems.map(({ code, where }) => `${code} ${where}`).sort()).toEqual(['GLOBAL_TIMER rules.onJoin'])
})

it.each([
  ["controls({ buttons: { bomb: { keys: ['Space', 'b'], label: 'b' } } })", ['KeyB']],
  ["useControls({ keys: { 'up': ['UP'] as const } })", ['ArrowUp']],
  ["const buttons = { bomb: { keys: ['1'] } }; controls({ buttons })", ['Digit1']],
  ["netGraph(room, { key: 'g' })", ['KeyG']],
  ["const keys = ['b']; other({ keys: { up: keys } }); controls({ keys: { up: [codeOf('w')] }, stick: 'both' })", []],
  ["const up = ['w']; controls({ keys: { up: ['KeyW'], down: up.map(codeOf) } })", []],
])('the source of a page shows which keys are wrong in: %s', (code, meant) => {
  const found = adviseOnKeys([{ name: 'src/page.ts', text: `import 'tickmesh/controls'; ${code}` }])
  expect(found.map(({ remedy }) => remedy)).toEqual(meant.map((key) => `Write "${key}".`))
})
