/** The TypeScript examples of the reference pages have right types. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { shareUncheckedSources } from './check/unchecked-sources.ts'

const root = fileURLToPath(new URL('../../', import.meta.url))
const unchecked = shareUncheckedSources()

/** The game that the examples import. */
const GAME = `
import { axis2, button, defineGame, defineRules, fixed, press, text } from 'tickmesh'
export const game = defineGame({
  id: 'reference',
  tickRate: 60,
  snapshotRate: 20,
  input: { move: axis2(), sprint: button(), kick: press() },
  attributes: { room: { phase: 'waiting', topic: '' }, player: { name: '', score: 0 } },
  messages: { toServer: { topic: { text: text(30) } } },
  events: { goal: {} },
  entities: { ball: { fields: { x: fixed(0, 800, 1 / 256), y: fixed(0, 600, 1 / 256) }, motion() {} } },
})
export const rules = defineRules(game, { onJoin: (room) => void room.spawn('ball') })
`
const SHOOTER = `
import { angle, axis2, defineGame, fixed, press } from 'tickmesh'
export const game = defineGame({
  id: 'shooter',
  tickRate: 60,
  snapshotRate: 20,
  input: { move: axis2(), yaw: angle(16), fire: press({ yaw: angle(16), pitch: fixed(-2, 2, 1 / 4096) }) },
  entities: {},
})
`
/** The components that the examples import. */
const PAGES = `
import type { RoomOf } from 'tickmesh/client'
import type { game } from './game.ts'
export const Help = (_: { onClose: () => void }) => null
export const Match = (_: { room: RoomOf<typeof game> | undefined; onHelp: () => void }) => null
`
const CONFIG = {
  extends: `${root}tsconfig.base.json`,
  compilerOptions: { lib: ['ES2026', 'DOM', 'DOM.Iterable'], types: ['node'], jsx: 'react-jsx' },
  include: ['*'],
}

it('the examples of the manual for controls, sprites and React have right types', () => {
  const folder = unchecked('reference/')
  mkdirSync(folder)
  writeFileSync(`${folder}game.ts`, GAME)
  writeFileSync(`${folder}shooter.ts`, SHOOTER)
  writeFileSync(`${folder}pages.tsx`, PAGES)
  // Otherwise `tickmesh` would be the package around this folder, which is the built one.
  writeFileSync(`${folder}package.json`, '{ "type": "module" }')
  writeFileSync(`${folder}tsconfig.json`, JSON.stringify(CONFIG))
  let examples = 0
  for (const page of ['controls', 'sprites', 'react']) {
    const text = readFileSync(`${root}docs/manual/${page}.md`, 'utf8')
    for (const [, kind, code = ''] of text.matchAll(/^```(tsx?)\n(.*?)^```$/gms))
      writeFileSync(`${folder}${page}-${++examples}.${kind}`, code)
  }
  expect(examples).toBe(7)
  expect(problemsIn(folder)).toBe('')
})

function problemsIn(project: string): string {
  try {
    execFileSync(process.execPath, [`${root}node_modules/typescript/bin/tsc`, '-p', project], { encoding: 'utf8' })
    return ''
  } catch (error) {
    return error instanceof Error && 'stdout' in error ? String(error.stdout) : String(error)
  }
}
