/** What `tickmesh dev` does with a level after an edit, and what its terminal says. */
import { defineGame, level } from 'tickmesh'
import { join } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { SampleProject } from './sample-project.ts'

vi.setConfig({ testTimeout: 120_000 })
const PATIENT = { timeoutMs: 20_000 }
const RULES = 'src/server.ts'

const LANDS = { id: 'lands', level: level<{ size: number }>(), input: {}, entities: {} } as const
const LANDS_GAME = `import { defineGame, int, level } from 'tickmesh'
  export const game = defineGame({ id: 'lands', level: level(), input: {}, entities: {} })`
const LANDS_RULES = `import { readFileSync } from 'node:fs'
  import { defineRules } from 'tickmesh'
  import { readTiled } from 'tickmesh/tiled'
  import json from './land.json'
  import raw from './raw.tsx?raw'
  import { game } from './game.ts'
  import { grow } from './land.ts'
  export { game }
  const files = { 'raw.tsx': raw, 'read.tsx': readFileSync(new URL('read.tsx', import.meta.url)) }
  const { tilesets } = readTiled(readFileSync(new URL('land.tmx', import.meta.url)), { files })
  const land = () => ({ size: grow(1) + json.size + tilesets[0].count + tilesets[1].count })
  export const rules = defineRules(game, { upgrade: {}, onCreate: (room) => room.setLevel(land()) })`

async function developLands(database = 'memory') {
  const project = SampleProject.light(new URL('vault-game', import.meta.url))
  Object.assign(project.variables, { TICKMESH_MAX_BUSY_SHARE: '1', TICKMESH_DATABASE: database })
  project.write({
    'src/game.ts': LANDS_GAME,
    [RULES]: LANDS_RULES,
    'src/land.ts': 'export const grow = (seed: number) => seed * 1',
    'src/land.json': '{ "size": 0 }',
    'src/land.tmx': `<map orientation="orthogonal" width="0" height="0" tilewidth="8" tileheight="8">
      <tileset firstgid="1" source="raw.tsx"/><tileset firstgid="5000" source="read.tsx"/></map>`,
    'src/raw.tsx': '<?xml version="1.0"?><tileset tilecount="0"/>',
    'src/read.tsx': '<?xml version="1.0"?><tileset tilecount="0"/>',
  })
  const dev = project.runWithInput('dev', '--port', '0', '--host', '127.0.0.1')
  onTestFinished(() => project.remove())
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  await dev.prints(/Console/)
  const lands = defineGame(LANDS)
  const enter = async (id = 'main') => {
    const room = await join(lands, `${address.replace('http', 'ws')}tickmesh`, {
      room: id,
      link: 'websocket',
      ...PATIENT,
    })
    onTestFinished(() => void room.leave())
    return room
  }
  const size = async (id?: string) => (await enter(id)).level.size
  return { project, dev, address, enter, size }
}

it('an edit brings the new level, or the terminal says that the match keeps its old one', async () => {
  const { project, dev, size } = await developLands()
  expect(await size()).toBe(1)
  const dataEdits = [
    ['src/land.json', '0', '10', 11],
    ['src/raw.tsx', '"0"', '"100"', 111],
    ['src/read.tsx', '"0"', '"1000"', 1111],
  ] as const
  for (const [file, from, to, expected] of dataEdits) {
    project.change(file, from, to)
    await dev.prints(new RegExp(`A new match starts, because ${file} has changed`))
    expect(await size()).toBe(expected)
  }

  project.change('src/land.ts', '* 1', '* 2')
  await dev.prints(/the match continues.*\n.*old level stays in the room "main".*new match.*rules\.upgrade\.level/)
  expect([await size(), await size('cave')]).toEqual([1111, 1112])
  project.change(RULES, 'grow(1)', 'grow(2)')
  await dev.prints(/old level stays in the rooms "(main|cave)", "(main|cave)"/)

  project.change(RULES, 'upgrade: {}', 'upgrade: { level: (old) => (old.size === 1111 ? land() : old) }')
  await dev.prints(/rules\.upgrade\.level returned the same level for the room "cave"\./)
  expect([await size(), await size('cave')]).toEqual([1114, 1112])
})

it('a client that Vite does not reload is asked to reload for a new level, and stays through other edits', async () => {
  const { project, dev, enter } = await developLands()
  project.change(RULES, 'upgrade: {}', 'upgrade: { level: land }')
  await dev.prints(/starting its server anew/)
  const room = await enter()
  const closed = new Promise((end) => room.onClose(end))
  project.change('src/land.ts', 'seed * 1', '1 * seed')
  await dev.prints(/the match continues/)
  project.change('src/land.json', '0', '10')
  await dev.prints(/The level has changed in the room "main"\. Pages must reload/)
  expect(await closed).toMatchObject({
    code: 'SCHEMA_MISMATCH',
    message: expect.stringMatching(/new level.*seat is kept/),
  })
  expect(dev.text()).not.toMatch(/same level|old level|SCHEMA_MISMATCH/)
})

it('the terminal says that a saved world keeps its level in a new match, too', async () => {
  const { project, dev, size } = await developLands('data/tickmesh.db')
  project.change(RULES, 'upgrade: {}', 'lasting: true')
  await dev.prints(/starting its server anew/)
  expect(await size()).toBe(1)
  project.change('src/land.json', '0', '10')
  await dev.prints(/A new match starts[\s\S]*persistent room keeps the level of its saved world.*rules\.upgrade\.level/)
  expect(await size()).toBe(1)
  project.change(RULES, 'lasting: true', 'lasting: true, upgrade: { level: land }')
  await dev.prints(/the match continues/)
  expect(await size()).toBe(11)
})

it('the terminal says which matches continue, and is silent about clients that have yet to reload', async () => {
  const { project, dev, address, enter } = await developLands()
  project.change(RULES, 'land()) })', 'room.id === "cave" ? { size: 0 } : land()) })')
  await dev.prints(/starting its server anew/)
  const [main] = [await enter(), await enter('cave')]
  const isClosed = new Promise((end) => main.onClose(({ code }) => end(code)))
  project.change(RULES, 'upgrade: {}', 'upgrade: { level: (old) => { if (old.size === 0) throw 1; return old } }')
  await dev.prints(/Room "cave": the match ends[\s\S]*the match continues in the room "main"\./)

  project.change('src/game.ts', 'entities: {}', 'entities: { rock: { fields: { x: int(0, 9) } } }')
  await dev.prints(/the match continues/)
  expect(await isClosed).toBe('SCHEMA_MISMATCH')
  // No version of the project has had this schema, so a reload would not help.
  const foreign = defineGame({ ...LANDS, tickRate: 7 })
  await expect(join(foreign, `${address.replace('http', 'ws')}tickmesh`, { link: 'websocket' })).rejects.toThrow()
  await dev.prints(new RegExp(`SCHEMA_MISMATCH.*${foreign.schemaHash.toString(16)}`))
  expect(dev.text().match(/SCHEMA_MISMATCH/g)).toHaveLength(1)
})
