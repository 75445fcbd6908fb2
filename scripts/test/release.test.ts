import { existsSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { docsFiles } from '../../docs/.vitepress/files.ts'
import { llmsTxt } from '../../docs/.vitepress/llms.ts'
import { asPublished, packageReadme, readRelease, withoutClone } from '../release/release.ts'

const ENV = {
  GITHUB_SERVER_URL: 'https://git.example',
  GITHUB_REPOSITORY: 'a/b',
  GITHUB_REF_NAME: 'v1.2.3',
  DOCS_URL: 'https://site.example',
}
const release = readRelease(ENV, '1.2.3', '# Changelog\n\n## 1.2.3\n')

it("a release needs the repository's address, and a tag and a changelog that name its version", () => {
  expect(() => readRelease({ ...ENV, GITHUB_REPOSITORY: '' }, '1.2.3', '## 1.2.3')).toThrow('is missing')
  expect(() => readRelease({ ...ENV, DOCS_URL: '' }, '1.2.3', '## 1.2.3')).toThrow('DOCS_URL')
  expect(() => readRelease(ENV, '1.2.4', '## 1.2.4')).toThrow('Tag v1.2.4')
  expect(() => readRelease(ENV, '1.2.3', '## Unreleased\n## 1.2.3')).toThrow('begins with "Unreleased"')
})

it('links and pictures lead to the tag, while code, anchors and URLs stay', () => {
  expect(packageReadme('[![`a`](a.svg)](b.md#c)', release)).toBe(
    '[![`a`](https://git.example/a/b/raw/v1.2.3/a.svg)](https://git.example/a/b/blob/v1.2.3/b.md#c)',
  )
  const others = '[a](#b) [a](https://c.example) `a[0](b)`\n```ts\na[0](b)\n```'
  expect(packageReadme(others, release)).toBe(others)
})

it('the README of the package page has no relative link, and names the command that needs no clone', () => {
  const root = new URL('../../', import.meta.url)
  const readme = packageReadme(withoutClone(readFileSync(new URL('README.md', root), 'utf8'), release), release)
  expect(readme).not.toMatch(/(\]\(|\]: |src="|href=")(?!https?:|#)|not on npm/)
  expect(readme.match(/^ {4}\S.*/m)?.[0]).toContain('npm create tickmesh@latest')
  expect(readme).toContain('[Play in your browser](https://site.example)')
  expect(readme).not.toMatch(/clone|WASD/i)
  expect(() => withoutClone('# Tickmesh', release)).toThrow('have changed')
  const paths = readme.match(/(?<=\/v1\.2\.3\/)[^)#]+/g) ?? []
  expect(paths).toContain('docs/guide/index.md')
  expect(paths.filter((path) => !existsSync(new URL(path, root)))).toEqual([])
})

it('the docs of a release start a game from npm, and none says that it is not there', () => {
  const read = (file: string) => readFileSync(new URL(`../../docs/${file}`, import.meta.url), 'utf8')
  expect(read('guide/index.md')).toContain('not on npm yet')
  expect(asPublished(read('guide/index.md'))).toContain(
    'npm create tickmesh@latest -- my-game --starter dots\ncd my-game',
  )
  const pages = [...docsFiles(/\.md$/).map(read), read('.vitepress/home.md'), llmsTxt(new Map())]
  expect(pages.flatMap((page) => asPublished(page).match(/.*(on npm yet|is on npm).*/) ?? [])).toEqual([])
})
