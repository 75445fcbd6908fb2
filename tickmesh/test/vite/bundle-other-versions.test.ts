// @module-tag long
import { expect, it, onTestFinished } from 'vitest'
import { SampleProject } from '../cli/sample-project.ts'

it('the built server gives a library its own versions of packages, except for those declared external', async () => {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  const install = (folder: string, name: string, version: string, code = `module.exports = ${version}`) => {
    const type = code.startsWith('export') ? 'module' : 'commonjs'
    project.write({
      [`${folder}/node_modules/${name}/package.json`]: JSON.stringify({ name, version, type, main: 'index.js' }),
      [`${folder}/node_modules/${name}/index.js`]: code,
    })
  }
  for (const name of ['plain', '@scope/deep', 'modern', 'outer', 'inner', 'declared']) install('.', name, '1')
  for (const name of ['plain', '@scope/deep', 'inner', 'only-there', 'declared']) install('library', name, '2')
  install('library', 'modern', '2', 'export default 2')
  install('library', 'outer', '2', "require('node:os'); module.exports = require('inner')")
  const imports = ['plain', '@scope/deep/index.js', 'modern', 'outer', 'only-there', 'declared']
  project.write({
    'vite.config.mjs': "export default { environments: { game: { resolve: { external: ['declared'] } } } }",
    'library/index.js': imports.map((name, at) => `export { default as v${at} } from '${name}'`).join('\n'),
    'src/server.ts': `import own from 'plain'
      import * as library from '../library/index.js'
      export * from './game.ts'
      console.info('versions', own, ...Object.values(library))`,
  })
  const build = project.run('build')
  expect(await build.exited, build.text()).toBe(0)
  const [line] = await project.runProgram(['dist/server/game.mjs'], {}).prints(/versions.*/)
  expect(line).toBe('versions 1 2 2 2 2 2 1')
})
