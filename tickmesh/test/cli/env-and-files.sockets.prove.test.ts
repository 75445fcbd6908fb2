import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { EXPORTS, projectWith, textIn } from './project-files.ts'

const ENV = {
  '.env': '\uFEFFVITE_TITLE=boats\rSECRET=hush-1\r\nTICKMESH_PATH=/play\r\nNODE_ENV=test\r\nTICKMESH_PROT=1',
  '.env.production': 'SECRET=hush-2',
  'src/server.ts': `${EXPORTS}console.log('got', process.env.SECRET, import.meta.env.VITE_TITLE, process.env.NODE_ENV)`,
}
const FILES = {
  'src/map.json': 'a',
  'src/maps/one.json': 'b',
  'levels/ö #1.txt': 'c',
  'levels/.env': 'hush',
  'src/deep/beside.txt': 'd',
  'src/deep/twice.mjs': 'export const twice = (text) => text + text',
  'src/deep/worker.mjs': `import { parentPort } from 'node:worker_threads'
    import { twice } from './twice.mjs'
    parentPort.postMessage(twice('e'))`,
  'src/deep/table.json': '"f"',
  'node_modules/words/package.json': '{ "name": "words", "main": "index.js" }',
  'node_modules/words/index.js': "exports.word = require('fs').readFileSync(__dirname + '/word.txt', 'utf8')",
  'node_modules/words/word.txt': 'g',
  'src/deep/read.ts': `import { once } from 'node:events'
    import { readdirSync, readFileSync } from 'node:fs'
    import { createRequire } from 'node:module'
    import path, { join } from 'node:path'
    import { fileURLToPath } from 'node:url'
    import { Worker } from 'node:worker_threads'
    import words from 'words'
    import raw from '../map.json?raw'
    const here = path.dirname(fileURLToPath(import.meta.url))
    const levels = new URL('../../levels/', import.meta.url)
    const map = (name: string) => readFileSync(new URL(\`../maps/\${name}.json\`, import.meta.url))
    export const read = [
      readFileSync(new URL('../map.json', import.meta.url)),
      raw,
      map('one'),
      readFileSync(join(import.meta.dirname, '..', 'maps', 'one.json')),
      readdirSync(levels).filter((name) => name !== '.env').map((name) => readFileSync(join(fileURLToPath(levels), name))),
      readFileSync(\`\${here}/beside.txt\`),
      readFileSync(__dirname + '/beside.txt'),
      await once(new Worker(new URL('./worker.mjs', import.meta.url)), 'message'),
      createRequire(import.meta.url)('./table.json'),
      words.word,
    ].join('')`,
  'src/server.ts': `${ENV['src/server.ts']}\nconsole.log('read', (await import('./deep/read.ts')).read)`,
}
const READ = /read aabbcddeefg\n/

it('dev gives .env to the server but not to pages, and follows an edit', async () => {
  const config = 'export default { define: { ALL: process.env, NOW: JSON.stringify(process.env) } }'
  const next = 'SECRET=hush-3\nVITE_TITLE=ships'
  const project = projectWith({ ...ENV, ...FILES, 'vite.config.js': config, 'next.txt': next })
  const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  await dev.prints(/got hush-1 boats development/)
  await dev.prints(READ)
  const isPrivate = async (at: string) => {
    expect(await (await fetch(`${at}play/rtc`, { method: 'POST' })).json()).toEqual({ webrtc: false })
    for (const path of ['.env', '.env?raw', '.env.production', `@fs${project.folder}/.env`, '@vite/env'])
      expect((await (await fetch(at + path)).text()).includes('hush'), path).toBe(false)
  }
  await isPrivate(address)
  // Creating and filling the file would be two changes. Vite could restart for each, and close a request's socket.
  renameSync(join(project.folder, 'next.txt'), join(project.folder, '.env.local'))
  await dev.prints(/got hush-3 ships/)
  await isPrivate([...dev.text().matchAll(/(?<!Console: )http:\S+/g)].at(-1)?.[0] ?? '')
})

it('start has .env and all files of the server, with only dist and node_modules', async () => {
  const project = projectWith({ ...ENV, ...FILES, '.env.local': 'PORT=0' })
  const build = project.run('build')
  expect([await build.exited, build.text()]).toEqual([0, expect.not.stringMatching(/got|src\//)])
  expect(textIn(project, 'dist').includes('hush')).toBe(false)
  for (const folder of ['src', 'levels']) rmSync(join(project.folder, folder), { recursive: true })
  const start = project.run('start')
  await start.prints(/got hush-2 boats production/)
  await start.prints(READ)
  const [, port] = await start.prints(/localhost:(\d+)/)
  expect(port).not.toBe('8080')
  expect(start.text()).toContain('TICKMESH_PROT')
})
