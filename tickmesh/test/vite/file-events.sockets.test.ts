/** The dev server's watcher is off here. The tests emit its events, in the orders that a busy machine produces. */
import { basename } from 'node:path'
import { createServer, type Plugin } from 'vite'
import { expect, it, onTestFinished, vi } from 'vitest'
import { devGameOf, tickmesh } from '../../src/vite/plugin.ts'
import { GAME_ENVIRONMENT } from '../../src/vite/server-environment.ts'
import { SampleProject } from '../cli/sample-project.ts'

const SERVER = `import { readFileSync } from 'node:fs'
  import './words.ts'
  process.env.FOUND_FILES = Object.keys(import.meta.glob('./*.level.ts')).join()
  export { game, rules } from './game.ts'
  process.env.DATA_WORD = readFileSync(import.meta.dirname + '/words.txt', 'utf8')`

async function started() {
  const project = new SampleProject()
  project.write({
    'src/server.ts': SERVER,
    'src/words.txt': 'first',
    'src/words.ts': "process.env.CODE_WORD = 'first'",
  })
  const server = { watch: null, host: '127.0.0.1', port: 0 }
  let handled = () => {}
  const compiled: string[] = []
  const last: Plugin = {
    name: 'last',
    transform: (_code, id) => void compiled.push(basename(id)),
    hotUpdate() {
      if (this.environment.name === GAME_ENVIRONMENT) handled()
    },
  }
  const plugins = [tickmesh(), last]
  // The dependency optimizer can still write into the project after `close`, while the test deletes it.
  const optimizeDeps = { noDiscovery: true }
  const vite = await createServer({
    root: project.folder,
    configFile: false,
    logLevel: 'silent',
    server,
    plugins,
    optimizeDeps,
  })
  onTestFinished(async () => {
    vi.useRealTimers()
    await vite.close()
    await project.remove()
  })
  await vite.listen()
  const reloader = devGameOf(vite)?.reloader
  if (reloader === undefined) throw new Error('The plugin has started no game.')
  expect(await reloader.running()).toBeDefined()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  /** Returns the server that runs after the event. */
  const report = async (event: 'add' | 'change', file: string) => {
    await new Promise<void>((resolve) => {
      handled = resolve
      vite.watcher.emit(event, `${vite.config.root}/${file}`)
    })
    return reloader.running()
  }
  return { project, reloader, report, compiled }
}

it.each([
  ['src/words.txt', 'second', 'DATA_WORD'],
  ['src/words.ts', "process.env.CODE_WORD = 'second'", 'CODE_WORD'],
])('a save of %s counts if only its first step is reported', { tags: ['long'] }, async (file, text, word) => {
  const { project, reloader, report } = await started()
  project.write({ [file]: '' })
  await report('change', file)
  project.write({ [file]: text })
  vi.advanceTimersByTime(200)
  await reloader.running()
  expect(process.env[word]).toBe('second')
})

it('a change that the server has already read does not restart it again', { tags: ['long'] }, async () => {
  const { project, reloader, report } = await started()
  project.write({ 'src/words.txt': 'second' })
  const server = await report('change', 'src/words.txt')
  expect(process.env.DATA_WORD).toBe('second')
  await report('add', 'src/words.txt')
  await report('change', 'src/words.txt')
  vi.advanceTimersByTime(200)
  expect((await reloader.running()) === server).toBe(true)
})

it('an edit compiles only its script again, unless a file has been added', { tags: ['long'] }, async () => {
  const { project, report, compiled } = await started()
  const edit = async (word: string) => {
    compiled.length = 0
    project.write({ 'src/words.ts': `process.env.CODE_WORD = '${word}'` })
    await report('change', 'src/words.ts')
    expect(process.env.CODE_WORD).toBe(word)
  }
  await edit('second')
  expect(compiled).toContain('words.ts')
  expect(compiled).not.toContain('game.ts')

  project.write({ 'src/cave.level.ts': '' })
  await report('add', 'src/cave.level.ts')
  await edit('third')
  expect(process.env.FOUND_FILES).toBe('./cave.level.ts')
})
