/** Runs the program behind `npm run prove` on small checkouts. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS } from '../rigs/source-flags.ts'

const MAIN = fileURLToPath(new URL('../prove/main.ts', import.meta.url))
const PASSES = "it('passes', () => {})"
const HANGS = "it('hangs', () => new Promise(() => {}), 0)"
const SEARCH = `// search${'Seed'}(1)\n`

function checkout(tests: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'tickmesh-prove-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const write = (path: string, text: string) => writeFileSync(join(cwd, path), text)
  for (const folder of ['test', 'node_modules']) mkdirSync(join(cwd, folder))
  write('vitest.config.mjs', 'export default { test: { globals: true } }')
  for (const [name, text] of Object.entries(tests)) write(`test/${name}.test.ts`, text)

  async function prove(args: string[] = [], killAt?: RegExp): Promise<string> {
    const child = spawn(process.execPath, [...SOURCE_FLAGS, MAIN, ...args], { cwd })
    let text = ''
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (part) => {
        text += part
        if (killAt?.test(text)) child.kill('SIGKILL')
      })
    const [code] = await once(child, 'close')
    return `${text}exit ${code}`
  }
  return { write, prove }
}

it('continues after an interruption, but not with results of other sources unless asked', async () => {
  const { write, prove } = checkout({ a: PASSES, 'b.sockets': HANGS })
  await prove([], /1 of 2 {2}ok/)
  write('test/b.sockets.test.ts', "it('fails', () => expect(1).toBe(2))")
  expect(await prove()).toMatch(/Running 1 files.*expected 2, received 1.*1 passed, 1 failed.*exit 1/s)
  write('source.ts', '')
  expect(await prove()).toContain('Running 2 files')
  write('source.ts', '// fixed')
  write('test/b.sockets.test.ts', PASSES)
  expect(await prove(['--failed'])).toMatch(/Running 1 files.*2 passed, 0 failed.*exit 0/s)
})

it('fails on an unlisted skip, a second try, a changed checkout, a stray error and a dead worker', async () => {
  const printed = await checkout({
    skip: "it.skip('is skipped', () => {})",
    retry: "let tries = 0; it('is flaky', { retry: 1 }, () => expect(++tries).toBe(2))",
    write: "it('writes', async () => (await import('node:fs')).writeFileSync('packed.tgz', ''))",
    stray: "it('rejects', () => void Promise.reject(new Error('stray')))",
    'dead.sockets': "it('dies', () => process.kill(process.pid, 'SIGKILL'))",
  }).prove()
  for (const line of [/skip.*not listed/, /retry.*is flaky/, /changed \(packed\.tgz\)/, /stray\.test.*stray/, /dead\./])
    expect(printed.split('\n').filter((one) => one.startsWith('✗'))).toContainEqual(expect.stringMatching(line))
  expect(printed).toMatch(/exit 1$/)
})

it('a pass with fewer rounds, as in CI, may take a second try, and is not kept', async () => {
  const { write, prove } = checkout({ a: "let n = 0; it('is flaky', { retry: 1 }, () => expect(++n).toBe(2))" })
  write('vitest.config.mjs', "export default { test: { globals: true, env: { FULL_ROUNDS: 'no' } } }")
  expect(await prove()).toMatch(/passed only at the second try.*is flaky.*exit 0/s)
  expect(await prove(['--failed'])).toContain('Running 1 files')
})

it('a search prints the command that repeats its failure', async () => {
  const { prove } = checkout({ a: `${SEARCH}it('finds', () => expect.fail('case ' + process.env.SEARCH_SEED))` })
  const [, found, args = ''] = /(case \d+).*npm run prove -- ([^\n]*)/s.exec(await prove(['--search', '1h'])) ?? []
  expect(await prove(args.split(' '))).toContain(found)
})

it('a search ends when its time is up', async () => {
  const { prove } = checkout({ a: `${SEARCH}it('computes', () => { for (;;); })` })
  expect(await prove(['--search', '5s'])).toMatch(/The time is up, with 1 of 1 files unfinished.*0 failed/s)
})
