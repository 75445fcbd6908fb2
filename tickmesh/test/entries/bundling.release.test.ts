import { runInNewContext } from 'node:vm'
import { minifySync } from 'vite'
import { expect, it } from 'vitest'
import { OPAQUE_MATH } from '../../src/vite/deterministic-math-hoister.ts'
import { bundle, ENTRIES, importing, PAGE_ENTRIES } from './entries.ts'

const RAPIER = ['@dimforge/*']

it('all entries for pages go into a classic script for ES2020, without a warning', async () => {
  expect((await bundle(importing(PAGE_ENTRIES), { external: RAPIER })).warnings).toEqual([])
})

it('deterministic-math survives tree shaking, and reports a minifier that replaces calls of Math', async () => {
  async function errorsWith(define: Record<string, string>): Promise<string[]> {
    const { code } = await bundle("import 'tickmesh/deterministic-math'", { define })
    const errors: string[] = []
    const console = { error: (text: string) => errors.push(text) }
    expect(runInNewContext(`${minifySync('page.js', code).code};String(Math.sin)`, { console })).not.toContain('native')
    return errors
  }
  expect(await errorsWith({})).toEqual([expect.stringContaining('NON_DETERMINISTIC')])
  expect(await errorsWith(OPAQUE_MATH)).toEqual([])
})

it('a bundler for Node needs none of the optional packages, and webpack is told to leave them alone', async () => {
  const alias = { 'node-datachannel': 'missing-1', 'uWebSockets.js': 'missing-2', pg: 'missing-3' }
  const entries = ENTRIES.filter((entry) => entry !== 'tickmesh/vite')
  const options = { platform: 'node', format: 'esm', target: 'node26', external: RAPIER, alias } as const
  const { code, warnings } = await bundle(importing(entries), options)
  expect(warnings).toEqual([])
  const ignored = [...code.matchAll(/webpackIgnore: true \*\/\s*"(.*?)"/g)].map(([, name]) => name)
  expect(ignored.sort()).toEqual(['node-datachannel', 'node-datachannel', 'pg', 'uWebSockets.js'])
})

it('no file of the console is in a page, not even in one that runs its own server', async () => {
  const OF_THE_CONSOLE =
    /dashboard|lit-html|uplot|\/operations\/|\/(inspect|past)\/|operator|admin-operations|audit-log/i
  // esbuild writes the path of each file above what it has kept of it.
  const filesOf = ({ code }: { code: string }) => code.match(/(?<=^ *\/\/ )\S+\.[cm]?[jt]s$/gm) ?? []
  const entries = PAGE_ENTRIES.filter((entry) => !entry.startsWith('tickmesh/testing'))
  const files = filesOf(await bundle(importing(entries), { external: RAPIER }))
  expect(files).toContainEqual(expect.stringContaining('server/src/room/room.ts'))
  expect(files.filter((file) => OF_THE_CONSOLE.test(file))).toEqual([])
})
