import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { copyStarter, nameProblem, starters } from '../../src/cli/starters.ts'
import { readPackageFile } from '../../src/project/package-file.ts'

const IMPORTED_PACKAGE = /(?<=\b(?:from |import |import\()')(?:@[\w.-]+\/)?\w[\w.-]*(?=['/])/g
const folder = mkdtempSync(join(tmpdir(), 'starters ö '))
afterAll(() => rmSync(folder, { recursive: true }))

describe('the starters', () => {
  it('begin with the smallest game', () => {
    expect(starters()[0]?.name).toBe('dots')
  })

  it('become new projects with their own name and ignored files, without what playing them left behind', () => {
    const files = {
      'package.json': '{"name":"tag","description":"A game of tag","dependencies":{"tickmesh":"*","three":"1"}}',
      'src/game.ts': 'export {}\n',
      'node_modules/.vite/x': '',
      'dist/page/index.html': '',
    }
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(join(folder, 'tag', name, '..'), { recursive: true })
      writeFileSync(join(folder, 'tag', name), text)
    }
    const [tag] = starters(folder)
    expect(tag).toEqual({ name: 'tag', description: 'A game of tag', folder: join(folder, 'tag') })
    if (tag === undefined) return
    const target = join(folder, 'my-game')
    copyStarter(tag, target)
    expect(JSON.parse(readFileSync(join(target, 'package.json'), 'utf8'))).toEqual({
      name: 'my-game',
      dependencies: { tickmesh: expect.stringMatching(/./), three: '1' },
    })
    expect(readFileSync(join(target, '.gitignore'), 'utf8').split('\n')).toEqual(
      expect.arrayContaining([
        'node_modules',
        '*.key',
        '*.view.json',
        '.env*',
        '!.env.example',
        'data/journals',
        '*.crash',
      ]),
    )
    for (const name of ['node_modules', 'dist']) expect(existsSync(join(target, name))).toBe(false)
    for (const name of ['src/game.ts', 'pnpm-workspace.yaml', '.yarnrc.yml'])
      expect(existsSync(join(target, name))).toBe(true)
  })

  it('get only names that npm accepts', () => {
    for (const name of ['my-game', 'game2', 'a.b_c']) expect(nameProblem(name)).toBeUndefined()
    for (const name of ['', 'My-Game', '.hidden', '_x', 'ä', 'a b', '../x', 'x'.repeat(215)]) {
      expect(nameProblem(name)).toContain('cannot be a game')
    }
    for (const name of ['http', 'node_modules', 'tickmesh']) expect(nameProblem(name)).toContain('already means')
  })
})

// With npm, such an import works as long as another package happens to need the same one.
it.each(starters())('$name names each package that it imports in its package.json', (starter) => {
  const { dependencies, devDependencies, optionalDependencies } = readPackageFile(starter.folder)
  const named = { ...dependencies, ...devDependencies, ...optionalDependencies }
  const imported = globSync('{.,src/**,test/**,level}/*.{ts,tsx,js}', { cwd: starter.folder }).flatMap(
    (file) => readFileSync(join(starter.folder, file), 'utf8').match(IMPORTED_PACKAGE) ?? [],
  )
  expect(imported).toContain('tickmesh')
  expect(imported.filter((name) => !(name in named))).toEqual([])
})
