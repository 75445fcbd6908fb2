import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { copyAsDocker } from '../../../scripts/rigs/carried-out-dockerfile.ts'

const repository = fileURLToPath(new URL('../../../', import.meta.url))
const TAKEN = ['.npmrc', 'package.json', 'bench/package.json', 'server/src/serve.ts', 'server/dashboard/page.js']
const LEFT_OUT = [
  '.env',
  '.git/config',
  'bench/src/main.ts',
  'deploy/cluster.key',
  'deploy/cluster.key.old',
  'examples/arena/.env.production',
  'examples/arena/dist/page/index.html',
  'examples/arena/tls.pem',
  'my-notes.txt',
  'node_modules/ws/index.js',
  'server/cluster.key',
  'server/node_modules/ws/index.js',
  'test-output/log.txt',
]

it('docker build gets the sources, but no keys and no other files of an operator', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'context-'))
  try {
    const context = join(folder, 'from')
    for (const name of [...TAKEN, ...LEFT_OUT]) {
      await mkdir(dirname(join(context, name)), { recursive: true })
      await writeFile(join(context, name), '')
    }
    await cp(join(repository, '.dockerignore'), join(context, '.dockerignore'))
    await copyAsDocker(context, '.', join(folder, 'to'))
    const files = await readdir(join(folder, 'to'), { recursive: true, withFileTypes: true })
    const names = files.filter((file) => file.isFile()).map((file) => join(file.parentPath, file.name))
    expect(names.sort()).toEqual(TAKEN.map((name) => join(folder, 'to', name)).sort())
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
})
