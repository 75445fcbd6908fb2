import { expect, it, onTestFinished } from 'vitest'
import { SampleProject } from '../cli/sample-project.ts'

function projectWithLibrary() {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  const install = (folder: string, name: string, version: string, code = `module.exports = ${version}`, more = {}) => {
    const type = code.startsWith('export') ? 'module' : 'commonjs'
    const manifest = { name, version, type, main: 'index.js', ...more }
    project.write({
      [`${folder}/node_modules/${name}/package.json`]: JSON.stringify(manifest),
      [`${folder}/node_modules/${name}/index.js`]: code,
    })
  }
  /** Returns the build's output, and the versions that the game and then the library get. */
  const build = async (imports: string[], resolve: object) => {
    project.write({
      'vite.config.mjs': `export default ${JSON.stringify({ environments: { game: { resolve } } })}`,
      'library/index.js': imports.map((name, at) => `export { default as v${at} } from '${name}'`).join('\n'),
      'src/server.ts': `import own from '${imports[0]}'
        import * as library from '../library/index.js'
        export * from './game.ts'
        console.info('versions', own, ...Object.values(library))`,
    })
    const run = project.run('build')
    expect(await run.exited, run.text()).toBe(0)
    const [versions] = await project.runProgram(['dist/server/game.mjs'], {}).prints(/versions.*/)
    return { output: run.text(), versions }
  }
  return { project, install, build }
}

it('the built server gives a library its own versions of packages, except for those declared external', async () => {
  const { install, build } = projectWithLibrary()
  for (const name of ['plain', '@scope/deep', 'modern', 'outer', 'inner', 'declared']) install('.', name, '1')
  for (const name of ['plain', '@scope/deep', 'inner', 'only-there', 'declared']) install('library', name, '2')
  install('library', 'modern', '2', 'export default 2')
  install('library', 'outer', '2', "require('node:os'); module.exports = require('inner')")
  const imports = ['plain', '@scope/deep/index.js', 'modern', 'outer', 'only-there', 'declared']
  const { output, versions } = await build(imports, { external: ['declared'] })
  expect(versions).toBe('versions 1 2 2 2 2 2 1')
  expect(output).not.toContain('A library imports')
})

it('a package that needs its own folder stays out of the bundle, with a warning, unless it is declared noExternal', async () => {
  const { project, install, build } = projectWithLibrary()
  const imports = ['addon', 'wrapper', 'reader', 'modern', 'declared']
  for (const name of imports) install('.', name, '1')
  for (const name of ['addon', 'binary', 'declared']) install('library', name, '2')
  install('library', 'wrapper', '2', undefined, { optionalDependencies: { binary: '2', 'other-platform': '2' } })
  install('library', 'reader', '2', "module.exports = require('node:fs').readdirSync(__dirname).length")
  install('library', 'modern', '2', "export default new URL('table.bin', import.meta.url) && 2")
  project.write({
    'library/node_modules/addon/build/Release/addon.node': '',
    'library/node_modules/binary/linux.node': '',
    'library/node_modules/declared/scripts/release.js': 'process.chdir(__dirname)',
  })
  const { output, versions } = await build(imports, { noExternal: ['declared'] })
  expect(versions).toBe('versions 1 1 1 1 1 2')
  const warned = [...output.matchAll(/A library imports (\S+) 2, but the built server will load the game's 1/g)]
  expect(warned.map(([, name]) => name).sort()).toEqual(['addon', 'modern', 'reader', 'wrapper'])
})
