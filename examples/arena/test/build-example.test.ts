/** Which build a server of an example gets. The checkout is a small fake, whose `tickmesh build` copies one file. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { buildExample, builtExample } from '../../build-example.ts'

const BUILT = 'dist/server/game.mjs'
const FILES = {
  'tickmesh/src/cli/main.ts': `import('../../../fake-build.mjs')`,
  'fake-build.mjs': `import { cpSync } from 'node:fs'; cpSync('src/game.ts', '${BUILT}'); process.exit()`,
  'shared/src/index.ts': '',
  'client-sdk/src/index.ts': '',
  'package-lock.json': '',
  'examples/game/src/game.ts': 'first',
}

function example(): string {
  const checkout = mkdtempSync(join(tmpdir(), 'tickmesh-example-'))
  onTestFinished(() => rmSync(checkout, { recursive: true }))
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(checkout, path)), { recursive: true })
    writeFileSync(join(checkout, path), text)
  }
  return join(checkout, 'examples/game')
}

const builtIn = (folder: string) => readFileSync(join(folder, BUILT), 'utf8')

it('servers that start at once get a build each, and leave the folder of `npm run build` alone', {
  tags: ['long'],
}, async () => {
  const root = example()
  const folders = await Promise.all([builtExample(root), builtExample(root)])
  expect(folders.map(builtIn)).toEqual(['first', 'first'])
  expect(folders[0]).not.toBe(folders[1])
  expect(existsSync(join(root, BUILT))).toBe(false)
})

it('a server uses the result of `npm run build` if no source has changed', async () => {
  const root = example()
  await buildExample(root)
  expect(await builtExample(root)).toBe(root)
})

it.for(['src/game.ts', '../../shared/src/index.ts'])(
  'a server builds for itself after a change of %s',
  { tags: ['long'] },
  async (path) => {
    const root = example()
    await buildExample(root)
    writeFileSync(join(root, path), 'second')
    expect(await builtExample(root)).not.toBe(root)
    expect(builtIn(root)).toBe('first')
  },
)

it('a later server gets the cached build, unless a source or a variable of Vite has changed', {
  tags: ['long'],
}, async () => {
  const root = example()
  await builtExample(root)
  writeFileSync(join(root, 'src/game.ts'), 'other')
  expect(builtIn(await builtExample(root))).toBe('other')
  writeFileSync(join(root, '../../fake-build.mjs'), 'throw new Error("built again")')
  expect(builtIn(await builtExample(root))).toBe('other')
  vi.stubEnv('VITE_SERVER_URL', 'ws://game.test')
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(builtExample(root)).rejects.toThrow('built again')
})
