import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, posix } from 'node:path'
import { normalizePath, parseAst } from 'vite'
import { afterAll, expect, it } from 'vitest'
import { sourceFiles } from '../../src/project/source-files.ts'
import { anchorsOf } from '../../src/vite/asset-path-finder.ts'
import { referencedFiles } from '../../src/vite/resolve-asset-paths.ts'

const root = normalizePath(mkdtempSync(join(tmpdir(), 'tickmesh-files-')))
afterAll(() => rmSync(root, { recursive: true }))
for (const file of [
  'src/server.js',
  'src/a ö.json',
  'maps/a.json',
  'maps/b.txt',
  'maps/.hidden.json',
  'maps/tls.key',
]) {
  mkdirSync(dirname(join(root, file)), { recursive: true })
  writeFileSync(join(root, file), '')
}

function named(code: string) {
  const file = `${root}/src/server.js`
  const uses = anchorsOf(parseAst(code), file).flatMap((anchor) => anchor.uses)
  const all = uses.map((use) => referencedFiles(use, uses, file, root))
  const paths = all.flatMap((one) => one.paths.map((path) => posix.relative(root, path)))
  return { paths, warnings: all.flatMap(({ warning }) => warning ?? []).join() }
}

it.each([
  ["read(new URL('a ö.json?v=1', import.meta.url).pathname)", ['src/a ö.json']],
  ["read(new URL('./a%20%C3%B6.json', import.meta.url))", ['src/a ö.json']],
  ["const name = '../maps/b.txt'; read(new URL(name, import.meta.url))", ['maps/b.txt']],
  ["read(new URL('../maps/' + name + '.json', import.meta.url))", ['maps', 'maps/a.json']],
  ["readdir(new URL('../maps', import.meta.url))", ['maps', 'maps/a.json', 'maps/b.txt']],
  ["const top = new URL('..', import.meta.url); read(new URL('maps/a.json', top))", ['maps/a.json']],
  ["const __dirname = dirname(fileURLToPath(import.meta.url)); read(__dirname + '/../maps/b.txt')", ['maps/b.txt']],
  ["read(new URL(import.meta.resolve('../maps/b.txt')))", ['maps/b.txt']],
  ["createRequire(import.meta.url)('../maps/a')", ['maps/a.json']],
  ["import.meta.resolve('ws'); createRequire(import.meta.url)('ws'); log(import.meta.url)", []],
  ["fetch(new URL('https://example.com/a.json', import.meta.url))", []],
])('finds the files of %s', (code, paths) => {
  expect(named(code)).toEqual({ paths, warnings: '' })
})

it.each([
  ["config({ path: join(__dirname, '../.env') })", 'may be secret'],
  ["const file = join(__dirname, '../maps/a.json'); read(file); writeFile(file, '')", 'is written'],
  ["export const top = join(__dirname, '..')", 'any file of the project'],
  ["read(join(__dirname, 'lost', name))", 'does not exist'],
])('copies nothing for %s, and says why', (code, warning) => {
  expect(named(code)).toEqual({ paths: [], warnings: expect.stringContaining(warning) })
})

it('tells a Tiled tileset beside the code from a React component', () => {
  writeFileSync(join(root, 'src/set-rock.tsx'), '\ufeff<?xml version="1.0"?>\n<tileset name="rock"/>')
  writeFileSync(join(root, 'src/set-menu.tsx'), 'export const menu = <tileset name="rock" />')
  expect(named("read(new URL('./set-' + name, import.meta.url))").paths).toEqual(['src', 'src/set-rock.tsx'])
  expect(sourceFiles(root).filter((file) => file.endsWith('.tsx'))).toEqual([join(root, 'src/set-menu.tsx')])
})
