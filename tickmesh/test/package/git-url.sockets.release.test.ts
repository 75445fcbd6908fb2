import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { repository, run } from './commands.ts'
import { tarball } from './shared-packages.ts'

const ENTRIES = ['', '/client', '/server', '/netgraph', '/testing', '/local', '/controls']
const INDEX = 'lib/tickmesh/dist/index.js'

it('a git URL gives the same package as the tarball', async () => {
  const project = await mkdtemp(join(tmpdir(), 'from git '))
  onTestFinished(() => rm(project, { recursive: true, force: true }))
  await writeFile(join(project, 'package.json'), '{ "private": true, "type": "module" }')
  await run(project, ['npm', 'install', `git+file://${repository}`])
  await writeFile(join(project, 'all.js'), ENTRIES.map((entry) => `import 'tickmesh${entry}'`).join('\n'))
  await run(project, ['node', 'all.js'])
  const packed = await run(project, ['tar', '-xzOf', await tarball(), `package/${INDEX}`])
  expect(await readFile(join(project, 'node_modules/tickmesh', INDEX), 'utf8')).toBe(packed)
})
