/** The site's settings for VitePress. `main.ts` writes its pages into `cache/site` first. */
import { existsSync, readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defineConfig, type MarkdownRenderer } from 'vitepress'
import { parts } from './contents.ts'

const site = fileURLToPath(new URL('cache/site', import.meta.url))
/** GitHub Pages serves a site below its repository's name. VitePress adds this only to links to pages. */
const base = process.env.DOCS_BASE ?? '/'
const link = (file: string) => `/${file.replace(/(index)?\.md$/, '')}`
const reference = (existsSync(`${site}/reference`) ? readdirSync(`${site}/reference`) : [])
  .filter((file) => file.startsWith('tickmesh'))
  .map((file) => file.replace(/\.md$/, ''))
  .sort()
const icon = `data:image/svg+xml,${encodeURIComponent('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle cx="4" cy="4" r="4" fill="#f5b301"/></svg>')}`

/** Makes the anchor of a heading as GitHub does, so that the same link works there and on the site. */
const slugify = (heading: string) =>
  heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-')

const highlighted = new Map<string, string>()

/** VitePress renders each page for the browser, for its HTML file and for the search. Colouring code takes most of that time. */
function highlightOnce({ options }: MarkdownRenderer): void {
  const { highlight } = options
  options.highlight = (...block) => {
    const key = block.join('\0')
    const html = highlighted.get(key) ?? highlight?.(...block) ?? ''
    highlighted.set(key, html)
    return html
  }
}

const style = `
.play { width: 100%; height: 360px; margin: 16px 0 4px; border: 0 }
.vp-doc [class*='code-group'] { margin-top: 12px }
@media (max-width: 500px) { .play { height: 380px } .players-2 { height: 560px } }
`

export default defineConfig({
  title: 'Tickmesh',
  description: 'Multiplayer browser games in TypeScript: the server decides, and players feel no delay.',
  lang: 'en',
  base,
  srcDir: '.vitepress/cache/site',
  outDir: '.vitepress/dist',
  cleanUrls: true,
  ignoreDeadLinks: 'localhostLinks',
  markdown: { anchor: { slugify }, config: highlightOnce },
  head: [
    ['style', {}, style],
    ['link', { rel: 'icon', href: icon }],
  ],
  themeConfig: {
    search: { provider: 'local' },
    nav: [
      { text: 'Guide', link: '/guide/' },
      { text: 'Recipes', link: '/recipes/' },
      { text: 'Manual', link: '/manual/' },
      { text: 'Reference', link: '/reference/options' },
      { text: 'llms.txt', link: `${base}llms.txt`, target: '_blank' },
    ],
    outline: 'deep',
    sidebar: [
      ...parts.map(({ title, folded, pages }) => ({
        text: title,
        ...(folded === true ? { collapsed: true } : {}),
        items: pages.map((page) => ({ text: page.title, link: link(page.file) })),
      })),
      {
        text: 'API',
        items: reference.map((name) => ({ text: name.replaceAll('-', '/'), link: `/reference/${name}` })),
      },
    ],
  },
})
