/** These pages import types of code for Node, so `npm run check` compiles them with Node's `lib`. */
import { spawnSync } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { shareUncheckedSources } from '../check/unchecked-sources.ts'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const unchecked = shareUncheckedSources()
const CONSOLE = 'server/dashboard'
const REPORT = 'tickmesh/src/commands/bench/report-page/page'
const STARTERS = 'examples/starters'

it("the console, the bench's report and the starters' pages use only what the supported browsers have", () => {
  const filter = (path: string) => !/node_modules$|dist$/.test(path.slice(root.length))
  for (const folder of [CONSOLE, REPORT, STARTERS])
    cpSync(root + folder, unchecked(folder), { recursive: true, filter })
  writeFileSync(unchecked('too-new.ts'), 'export const { promise } = Promise.withResolvers()')
  const config = {
    extends: `${root}tickmesh/tsconfig.browser.json`,
    compilerOptions: { checkJs: true, types: ['node', 'vite/client'], customConditions: ['source'] },
    include: [`${CONSOLE}/*.js`, REPORT, `${STARTERS}/*/src/page.*`, 'too-new.ts'],
  }
  writeFileSync(unchecked('tsconfig.json'), JSON.stringify(config))
  const tsc = [`${root}node_modules/typescript/bin/tsc`, '--checkers', '1']
  const { stdout } = spawnSync(process.execPath, tsc, { cwd: unchecked(''), encoding: 'utf8' })
  // With this `lib`, some types of the server become an implicit `any` (TS70…).
  expect(stdout.match(/^.*error TS(?!70\d\d).*/gm)).toEqual([expect.stringMatching(/^too-new\.ts.*withResolvers/)])
})
