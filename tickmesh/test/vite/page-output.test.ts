/** What a build writes for the server of its page. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type BuildOptions, build } from 'vite'
import { expect, it, onTestFinished } from 'vitest'
import { readManifest } from '../../src/static-page/page-manifest.ts'
import { tickmesh } from '../../src/vite/plugin.ts'

const FILES = {
  'index.html': '<script type="module" src="/src/page.js"></script>',
  'src/page.js': "import './look.css'\nimport map from './map.png?no-inline'\nconsole.log(map)",
  'src/look.css': 'p { color: red }',
  'src/map.png': 'map',
  'src/game.js': '',
  'public/assets/hero-portrait.png': 'hero',
}

async function built(options: BuildOptions): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), 'page-output-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  await build({ root, configFile: false, logLevel: 'silent', plugins: [tickmesh()], build: options })
  return root
}

const cssOnly = ({ names }: { names: string[] }) => (names[0]?.endsWith('.css') ? '[hash:8].css' : 'map-12345678.png')

it.each<[string, BuildOptions, string[]]>([
  ['the usual names', {}, ['css', 'js', 'png']],
  ['another assetsDir', { assetsDir: 'static' }, ['css', 'js', 'png']],
  ['assets without a hash', { rollupOptions: { output: { assetFileNames: 'assets/[name][extname]' } } }, ['js']],
  [
    'names by a function',
    { rollupOptions: { output: { assetFileNames: cssOnly, entryFileNames: 'assets/a.js' } } },
    ['css'],
  ],
])(
  'the manifest lists only the files that were hashed, with %s',
  { tags: ['long'] },
  async (_name, options, extensions) => {
    const page = join(await built(options), 'dist/page')
    const { hashed } = readManifest(page)
    expect(hashed.map((name) => name.split('.').at(-1)).sort()).toEqual(extensions)
    expect(hashed.filter((name) => !existsSync(join(page, name)))).toEqual([])
  },
)

it('the page goes to build.outDir, and dist gets a copy', async () => {
  const root = await built({ outDir: 'www' })
  expect(readdirSync(join(root, 'dist/page'))).toEqual(['.copy-of', ...readdirSync(join(root, 'www'))])
  expect(readFileSync(join(root, 'dist/page/.copy-of'), 'utf8')).toBe('www')
})

it("the page never shares a folder with the server's code", async () => {
  expect(readdirSync(join(await built({ outDir: 'dist' }), 'dist'))).toEqual(['page'])
  for (const outDir of ['.', 'dist/server'])
    await expect(built({ outDir })).rejects.toThrow('overlaps with dist/server')
})
