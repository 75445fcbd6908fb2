/** A project whose Vite config has a `root` and an entry of its own. */
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectWith } from './project-files.ts'

const CONFIG = ['--config', 'tools/web.mjs']
const LOCAL = ['--host', 'localhost', '--port', '0']

function projectWithRoot() {
  const project = projectWith({
    'package.json': '{}',
    'tools/web.mjs': `export default {
      root: 'web',
      resolve: { alias: { '@': import.meta.dirname + '/../src' } },
      build: { outDir: '../site', rollupOptions: { input: { play: import.meta.dirname + '/../web/play.html' } } },
    }`,
    'web/play.html': '<title>Play</title><script type="module" src="/main.ts"></script>',
    'web/main.ts': "import '@/page.ts'",
    'web/public/level.txt': 'level',
    'src/names.txt': 'names',
    'src/server.ts': `import { readFileSync } from 'node:fs'
      export { game, rules } from '@/game.ts'
      console.info('read', readFileSync(new URL('names.txt', import.meta.url), 'utf8'))`,
  })
  rmSync(join(project.folder, 'index.html'))
  return project
}

async function expectPage(url: string): Promise<void> {
  expect(await (await fetch(`${url}/play.html`)).text()).toContain('<title>Play')
  expect(await (await fetch(`${url}/level.txt`)).text()).toBe('level')
}

it('dev serves the root, and reloads the server outside of it', async () => {
  const project = projectWithRoot()
  project.write({ 'data/journals/a.txt': 'secret' })
  const dev = project.run('dev', ...CONFIG, ...LOCAL)
  const [url] = await dev.prints(/http:\/\/localhost:\d+/)
  await dev.prints(/Console/)
  await expectPage(url)
  expect((await fetch(`${url}/@fs${project.folder}/data/journals/a.txt`)).status).toBe(403)
  project.change('src/server.ts', "console.info('read'", "missing('read'")
  await dev.prints(/^src\/server\.ts:3:\d+: ReferenceError/m)
})

it("the build goes into the project's folder, and starts without the sources", async () => {
  const project = projectWithRoot()
  await project.run('build', ...CONFIG).prints(/Built site and dist\/server/)
  expect(readdirSync(join(project.folder, 'web'))).toEqual(['main.ts', 'play.html', 'public'])
  for (const folder of ['src', 'web', 'site']) rmSync(join(project.folder, folder), { recursive: true })
  const start = project.run('start', ...LOCAL)
  await start.prints(/read names/)
  await expectPage((await start.prints(/http:\/\/[\w.:[\]]+/))[0])
})

it('diff builds each version with its own copy of the config', async () => {
  const project = projectWithRoot()
  for (const name of ['src', 'tools', 'web'])
    cpSync(join(project.folder, name), join(project.folder, 'old', name), { recursive: true })
  project.change('old/src/game.ts', 'export const game', "console.info('the old game')\nexport const game")
  const diff = project.run('diff', 'old', ...CONFIG)
  await diff.prints(/the old game/)
  expect(await diff.exited, diff.text()).toBe(0)
})
