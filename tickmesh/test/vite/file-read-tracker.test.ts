import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { pathToFileURL } from 'node:url'
import { normalizePath, parseAst } from 'vite'
import { afterAll, expect, it } from 'vitest'
import { FileReadTracker } from '../../src/vite/file-read-tracker.ts'

type Fs = typeof import('node:fs')

const folder = normalizePath(mkdtempSync(`${tmpdir()}/tickmesh-data-`))
const root = `${folder}/game`
const map = `${root}/map.tmj`
mkdirSync(root)
for (const file of [map, `${folder}/shared.tsj`]) writeFileSync(file, '{}')
afterAll(() => rmSync(folder, { recursive: true }))

async function newGame() {
  const watched: string[] = []
  const files = new FileReadTracker(root, (file) => watched.push(file))
  const evaluator = await files.evaluator()
  const fs = (await evaluator.runExternalModule('node:fs')) as Fs & { default: Fs }
  const promises = (await evaluator.runExternalModule('fs/promises')) as Fs['promises']
  return { files, watched, fs, promises }
}

it.each<[string, (game: Awaited<ReturnType<typeof newGame>>) => unknown]>([
  ['readFileSync and a URL', ({ fs }) => expect(fs.readFileSync(pathToFileURL(map), 'utf8')).toBe('{}')],
  ['the default export', ({ fs }) => fs.default.readFileSync(Buffer.from(map))],
  ['a callback', ({ fs }) => new Promise((resolve) => fs.readFile(map, resolve))],
  ['fs.promises', ({ fs }) => fs.promises.readFile(map)],
  ['a file handle', async ({ promises }) => (await promises.open(map)).close()],
  ['a stream', ({ fs }) => fs.createReadStream(map).toArray()],
])('a file that the game reads with %s restarts the server', async (_way, read) => {
  const game = await newGame()
  expect(game.files.needsRestart(map, 'update')).toBe(false)
  await read(game)
  expect(game.files.needsRestart(map, 'update')).toBe(true)
  expect(game.watched).toEqual([])
})

it.each<[string, (fs: Fs, file: string) => void]>([
  ['writeFile', (fs, file) => fs.writeFileSync(file, '1')],
  ['open', (fs, file) => fs.closeSync(fs.openSync(file, 'a'))],
  [
    'rename',
    (fs, file) => {
      writeFileSync(`${file}.new`, '1')
      fs.renameSync(`${file}.new`, file)
    },
  ],
])('a file that the game also writes with %s restarts nothing', async (way, write) => {
  const { files, fs } = await newGame()
  const file = `${root}/${way}.json`
  expect(() => fs.readFileSync(file)).toThrow('ENOENT')
  expect(files.needsRestart(file, 'create')).toBe(true)
  write(fs, file)
  expect(files.needsRestart(file, 'update')).toBe(false)
})

it('a new file in a listed folder restarts the server, unless it is hidden or a recording', async () => {
  const { files, fs } = await newGame()
  fs.readdirSync(root)
  const names = ['new.tmj', '.map.tmj.swp', 'match.tickmesh']
  expect(names.filter((name) => files.needsRestart(`${root}/${name}`, 'create'))).toEqual(['new.tmj'])
  expect(files.needsRestart(map, 'update')).toBe(false)
})

it('a file outside the project is watched, too', async () => {
  const { watched, fs } = await newGame()
  fs.readFileSync(`${root}/../shared.tsj`)
  expect(watched).toEqual([`${folder}/shared.tsj`])
})

it('a path that the game passes to the reader of a package restarts the server', async () => {
  const { files } = await newGame()
  const code = ['io.read', 'openDatabase'].map((call) => `${call}(new URL('./${call}.bin', import.meta.url))`).join(';')
  files.noteNamedFiles({ parse: parseAst }, code, `${root}/server.js`)
  expect(files.needsRestart(`${root}/io.read.bin`, 'update')).toBe(true)
  expect(files.needsRestart(`${root}/openDatabase.bin`, 'update')).toBe(false)
})
