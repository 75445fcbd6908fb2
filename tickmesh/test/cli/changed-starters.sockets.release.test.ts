/** Each starter's matches survive a deploy of a changed game, under a plain `tickmesh start`. */
import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { starters } from '../../src/cli/starters.ts'
import { SampleProject } from './sample-project.ts'

const STARTERS = new URL('../../../examples/starters/', import.meta.url)
const PACKAGES = ['@dimforge', 'three', 'navcat', 'vite', '@vitejs', 'react', 'react-dom']

it.each(starters().map(({ name }) => name))(
  'a match of %s resumes in a new version',
  { timeout: 180_000 },
  async (name) => {
    const project = new SampleProject(new URL(name, STARTERS), PACKAGES)
    onTestFinished(() => project.remove())
    project.write({ 'index.html': '<!doctype html>' })
    async function play(build: string) {
      const built = project.run('build')
      expect(await built.exited, built.text()).toBe(0)
      const server = project.run('start', '--port=0', '--host=127.0.0.1', '--log-level=info')
      const [, url = ''] = await server.prints(/players connect at (\S+),/)
      const { game } = await import(`${project.folder}/src/game.ts?${build}`)
      const room = await join(game, url, {
        link: 'websocket',
        retryMs: 30_000,
        guest: `the-secret-of-the-${build}-guest`,
      })
      onTestFinished(() => void room.leave())
      server.process.kill('SIGTERM')
      await server.exited
      return server.text()
    }
    await play('old')
    const added = 'added: { max: 1, fields: { is: flag() } },'
    if (name === 'werewolf') project.change('src/game.ts', '  messages: {', `  entities: { ${added} }, messages: {`)
    else project.change('src/game.ts', '  entities: {', `  entities: { ${added}`)
    project.change('src/game.ts', 'import ', "import { bool as flag } from 'tickmesh'\nimport ")
    const log = await play('new')
    expect(log).toContain('1 of 1 matches of the previous server resume')
    expect(log).not.toContain('"level":"error"')
  },
)
