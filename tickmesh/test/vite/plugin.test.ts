import { basename, join } from 'node:path'
import { createServer, type Plugin, resolveConfig } from 'vite'
import { expect, it, onTestFinished } from 'vitest'
import { tickmesh } from '../../src/vite/plugin.ts'

/** Vite 8.4 warns of each of these in a plugin that `applyToEnvironment` returns. */
const IGNORED_HOOKS = ['config', 'configEnvironment', 'configureServer', 'configResolved']
const root = `${import.meta.dirname}/../cli/sample-game`

it("gives a build's environments its hooks for builds, and none that Vite ignores there", async () => {
  const { environments } = await resolveConfig({ root, configFile: false, plugins: [tickmesh()] }, 'build')
  for (const { plugins } of Object.values(environments)) {
    const hooks = plugins.filter(({ name }) => name.startsWith('tickmesh')).flatMap((plugin) => Object.keys(plugin))
    expect(hooks).toEqual(expect.arrayContaining(['moduleParsed', 'generateBundle', 'buildEnd']))
    expect(hooks.filter((hook) => IGNORED_HOOKS.includes(hook))).toEqual([])
  }
})

/** Returns the name of the file that Tickmesh's own import `id` gets in a page. */
async function resolvedInPage(id: string, conditions: string[], ...plugins: Plugin[]): Promise<string> {
  const vite = await createServer({
    root,
    configFile: false,
    plugins: [tickmesh(), ...plugins],
    resolve: { conditions },
    server: { middlewareMode: true, watch: null, ws: false },
    optimizeDeps: { noDiscovery: true },
  })
  onTestFinished(() => vite.close())
  const importer = join(import.meta.dirname, '../../../shared/src/internal.ts')
  return basename((await vite.environments.client.pluginContainer.resolveId(id, importer))?.id ?? '')
}

it("gives a page the development client under the dev server, whatever the author's conditions are", async () => {
  expect(await resolvedInPage('#texts', ['production'])).toBe('error-texts-full.ts')
})

it('leaves the conditions to Vitest', async () => {
  expect(await resolvedInPage('#texts', ['production'], { name: 'vitest' })).toBe('error-texts-short.ts')
})
