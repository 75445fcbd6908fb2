import { readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path/posix'
import { expect, test } from 'vitest'
import { pages } from '../.vitepress/contents.ts'
import { docsFiles } from '../.vitepress/files.ts'
import { llmsTxt } from '../.vitepress/llms.ts'
import { ASSISTANTS, sitePath, withSiteBlocks, withSiteLinks } from '../.vitepress/pages.ts'
import { projectsOf } from '../.vitepress/projects.ts'

const written = docsFiles(/\.md$/)

test('docs/.vitepress/contents.ts lists every page but the single decisions, and no other file', () => {
  const listed = pages.map(({ file }) => file).filter((file) => file !== sitePath(ASSISTANTS))
  expect(listed.sort()).toEqual(written.filter((file) => !/^decisions\/\d/.test(file)).sort())
})

test.each(['recipes/index.md', 'manual/index.md', 'decisions/README.md'])(
  '%s links to every page of its folder',
  (index) => {
    const text = readFileSync(new URL(`../${index}`, import.meta.url), 'utf8')
    const others = written.filter((file) => dirname(file) === dirname(index) && file !== index)
    expect(others.filter((file) => !text.includes(`](${basename(file)})`))).toEqual([])
  },
)

test('links lead to pages of the site, to the repository, or nowhere', () => {
  const known = new Map([
    ['docs/a.md', 'a.md'],
    ['docs/guide/b.md', 'guide/b.md'],
    ['NOTES.md', 'project/NOTES.md'],
  ])
  const text =
    '[a](../a.md#x) [n](../../NOTES.md) [code](../../src/x.ts) [web](https://example.com)\n```\n[a](../a.md)\n```'
  const on = (repository?: string) => withSiteLinks('docs/guide/b.md', text, { pages: known, repository })
  expect(on()).toBe('[a](../a.md#x) [n](../project/NOTES.md) code [web](https://example.com)\n```\n[a](../a.md)\n```')
  expect(on('https://example.com/blob/main/')).toContain('[code](https://example.com/blob/main/src/x.ts)')
})

test('a page plays the files that it has shown so far', () => {
  const page = [
    '```ts src/game.ts\none\n```',
    '<!-- play 2 -->',
    '```ts src/game.ts {1}\ntwo\n```',
    '<!-- play 0 -->',
  ].join('\n')
  const projects = projectsOf('guide/x.md', page)
  expect(projects.map(({ name, players, files }) => [name, players, files.get('src/game.ts')])).toEqual([
    ['guide/x/1', 2, 'one\n'],
    ['guide/x/2', 0, 'two\n'],
  ])
  expect(withSiteBlocks('guide/x.md', page).match(/src="[^"]*"/g)).toEqual(['src="../play/guide/x/1/stage.html"'])
})

test('llms.txt names each page once, with a link to its Markdown', () => {
  const text = llmsTxt(new Map([['tickmesh/client', 'reference/tickmesh-client.md']]))
  const links = [...text.matchAll(/\]\(([^)]+)\)/g)].map(([, file]) => file)
  expect(links.slice().sort()).toEqual([...pages.map(({ file }) => file), 'reference/tickmesh-client.md'].sort())
})

// If this fails after an update, move `vite` and `@vitejs/plugin-vue` below `node_modules/vitepress/` in the lock file.
test("the older Vite of VitePress does not hide the project's Vite from the files in docs/", () => {
  const { packages } = JSON.parse(readFileSync(new URL('../package-lock.json', import.meta.url), 'utf8'))
  expect(Object.keys(packages).filter((path) => path.endsWith('node_modules/vite'))).toEqual([
    'node_modules/vitepress/node_modules/vite',
  ])
})
