/** The package has its pages as they are here. So they may link only to what `files` of package.json names. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { brokenLinks } from '../../scripts/checks/doc-links.ts'
import { pages } from '../.vitepress/contents.ts'
import { ASSISTANTS, PICTURE, sitePath } from '../.vitepress/pages.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const read = (path: string) => readFileSync(join(root, path), 'utf8')

function withContent(path: string): string[] {
  if (!statSync(join(root, path)).isDirectory()) return [path]
  return [path, ...readdirSync(join(root, path)).flatMap((name) => withContent(`${path}/${name}`))]
}

const { files } = JSON.parse(read('package.json')) as { files: string[] }
const FILM = 'docs/pictures/killed-server.webp'

/** npm always adds the README and the licence. `lib` exists only after a build. */
const shipped = ['README.md', 'LICENSE', ...files.filter((path) => path !== 'lib')].flatMap(withContent)

test('the package has every page of the docs', () => {
  const written = pages.filter(({ file }) => file !== sitePath(ASSISTANTS))
  expect(shipped).toEqual(expect.arrayContaining(written.map(({ file }) => `docs/${file}`)))
})

test('no page of the package links to a file that the package lacks: name such a file in backticks', () => {
  const texts = shipped.filter((path) => path.endsWith('.md')).map((path) => ({ path, lines: read(path).split('\n') }))
  expect(brokenLinks(root, texts, (path) => shipped.includes(path.replace(/\/$/, '')))).toEqual([])
})

test('the source files that the pages name in backticks exist', () => {
  const text = shipped.flatMap((path) => (path.endsWith('.md') ? [read(path)] : [])).join('\n')
  const named = text.match(/(?<=`)(?:(?:bench|client-sdk|server|shared|tickmesh)\/src|scripts)\/[\w/.-]+(?=`)/g) ?? []
  expect(named).not.toEqual([])
  expect(named.filter((path) => !existsSync(join(root, path)))).toEqual([])
})

test("the pages that a new game's AGENTS.md names are in the package", () => {
  const named = read(ASSISTANTS).match(/(?<=`)[\w/-]+\.md(?=`)/g) ?? []
  expect(named).toContain('guide/index.md')
  expect(named.filter((page) => !shipped.includes(`docs/${page}`))).toEqual([])
})

test('the pictures of the package take less than 500 kB, and the moving one less than 1.5 MB', () => {
  const sizes = shipped
    .filter((path) => PICTURE.test(path) && path !== FILM)
    .map((path) => statSync(join(root, path)).size)
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(500_000)
  expect(statSync(join(root, FILM)).size).toBeLessThan(1_500_000)
})
