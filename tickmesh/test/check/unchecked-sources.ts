/**
 * TypeScript skips the declarations of an installed package, but checks each source file of a linked one, which takes
 * many seconds. This copy of the packages has the same types, and tells TypeScript to skip its files.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll } from 'vitest'

const REPOSITORY = fileURLToPath(new URL('../../../', import.meta.url))
const PACKAGES = ['shared', 'server', 'client-sdk', 'tickmesh']

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

function copyPackage(name: string, folder: string): void {
  const manifest = readFileSync(join(REPOSITORY, name, 'package.json'), 'utf8')
  write(join(folder, name, 'package.json'), manifest)
  const sources = join(REPOSITORY, name, 'src')
  for (const file of readdirSync(sources, { recursive: true, encoding: 'utf8' }))
    if (/\.tsx?$/.test(file))
      write(join(folder, name, 'src', file), `// @ts-nocheck\n${readFileSync(join(sources, file), 'utf8')}`)
  const link = join(folder, 'node_modules', JSON.parse(manifest).name)
  mkdirSync(dirname(link), { recursive: true })
  symlinkSync(join(folder, name), link, 'junction')
}

/** Makes one copy for the tests of a file. The result returns the path of a file or folder in that copy. */
export function shareUncheckedSources(): (path: string) => string {
  let folder = ''
  beforeAll(() => {
    // Inside the repository, the copy finds the packages of others.
    mkdirSync(join(REPOSITORY, 'test-output'), { recursive: true })
    folder = mkdtempSync(join(REPOSITORY, 'test-output', 'unchecked-sources-'))
    for (const name of PACKAGES) copyPackage(name, folder)
  })
  afterAll(() => rmSync(folder, { recursive: true }))
  return (path) => join(folder, path)
}
