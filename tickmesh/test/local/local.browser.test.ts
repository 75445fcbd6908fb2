import { fileURLToPath } from 'node:url'
import type { Browser } from 'playwright-core'
import { build } from 'vite'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'

interface Bundle {
  readonly code: string
  /** The files that it consists of. */
  readonly files: readonly string[]
}

async function bundle(): Promise<Bundle> {
  const built = await build({
    configFile: false,
    logLevel: 'silent',
    // As in `tickmesh build`. Under a test, Vite would choose `development`.
    resolve: { conditions: ['source', 'module', 'browser', 'production'] },
    // Only games that save load `in-browser-saves.ts`. Without it, the page is one script.
    build: {
      write: false,
      rolldownOptions: { input: fileURLToPath(new URL('page/main.ts', import.meta.url)), external: /in-browser-saves/ },
    },
  })
  const outputs = [built].flat().flatMap((result) => ('output' in result ? result.output : []))
  const chunks = outputs.filter((output) => output.type === 'chunk')
  return { code: chunks.map(({ code }) => code).join('\n'), files: chunks.flatMap(({ moduleIds }) => moduleIds) }
}

let browser: Browser
let page: Bundle

beforeAll(async () => {
  page = await bundle()
  browser = await launchHeadlessShell()
})

afterAll(() => browser?.close())

it('Vite bundles the server for a page without Node code, and with only the packages that it needs', () => {
  const foreign = page.files.filter((file) => /node_modules|browser-external/.test(file))
  const packages = new Set(foreign.map((file) => /.*node_modules\/([^/]+)/.exec(file)?.[1] ?? file))
  expect([...packages].sort()).toEqual(['@stablelib', 'msgpackr'])
})

it('two players of a server in the page see each other move', async () => {
  const tab = await browser.newPage()
  const errors: string[] = []
  tab.on('pageerror', (error) => errors.push(error.message))
  tab.on('console', (line) => errors.push(line.text()))
  await tab.setContent(`<body><script type="module">${page.code.replaceAll('</script', '<\\/script')}</script></body>`)
  const circlesOf = (name: string) =>
    tab
      .locator(`#${name} circle`)
      .evaluateAll((circles) =>
        circles.map((circle) => ({ x: Number(circle.getAttribute('cx')), y: Number(circle.getAttribute('cy')) })),
      )
  for (const name of ['ann', 'ben']) {
    const isMoved = async () => {
      const [ann, ben] = await circlesOf(name)
      return ann !== undefined && ann.x > 150 && ann.y === 100 && ben !== undefined && ben.y > 150 && ben.x === 100
    }
    await expect.poll(isMoved, { timeout: 30_000 }).toBe(true)
  }
  expect(errors).toEqual([])
})
