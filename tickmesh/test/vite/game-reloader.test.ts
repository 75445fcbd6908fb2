import { defineGame, int } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { gameModule } from '../../src/project/game-module.ts'
import { GameReloader } from '../../src/vite/game-reloader.ts'
import { suspectedRenames } from '../../src/vite/suspected-renames.ts'

interface World {
  /** The newest code; an Error if it does not load. */
  code: string | Error
  readonly log: string[]
  readonly running: Set<string>
  /** Called while code loads, to change it meanwhile. */
  whileLoading?: (() => void) | undefined
}

function world(code: string): World & { readonly reloader: GameReloader<string, { close(): Promise<void> }> } {
  const state: World = { code, log: [], running: new Set() }
  const reloader = new GameReloader<string, { close(): Promise<void> }>({
    async load() {
      const { code: loaded, whileLoading } = state
      state.whileLoading = undefined
      whileLoading?.()
      if (loaded instanceof Error) throw loaded
      return loaded
    },
    async start(started) {
      if (started.startsWith('bad')) throw new Error(`${started} does not start`)
      state.running.add(started)
      state.log.push(`start ${started}, running: ${state.running.size}`)
      return {
        async close() {
          await Promise.resolve()
          state.running.delete(started)
        },
      }
    },
    onReplace: () => void state.log.push(reloader.hasFailed ? 'replace, as if it had failed' : 'replace'),
    onFailure: (error) => void state.log.push(String(error)),
  })
  return Object.assign(state, { reloader })
}

describe('the reloader of a game server', () => {
  it('stops the old server before the new one starts', async () => {
    const { reloader, log, running } = world('one')
    await reloader.reload()
    await reloader.reload()
    expect(log).toEqual(['start one, running: 1', 'replace', 'start one, running: 1'])
    await reloader.close()
    expect(running.size).toBe(0)
  })

  it('starts only the newest code after changes in quick succession', async () => {
    const state = world('one')
    state.whileLoading = () => {
      state.code = 'two'
      void state.reloader.reload()
      state.whileLoading = () => {
        state.code = 'three'
        void state.reloader.reload()
      }
    }
    await state.reloader.reload()
    expect(state.log).toEqual(['start three, running: 1'])
    expect(await state.reloader.running()).toBeDefined()
  })

  it('keeps the old server while the code does not load, and replaces it when the code is mended', async () => {
    const state = world('one')
    await state.reloader.reload()
    state.code = new Error('a comma is missing')
    await state.reloader.reload()
    expect([...state.running]).toEqual(['one'])
    expect(state.reloader.hasFailed).toBe(true)
    state.code = 'two'
    await state.reloader.reload()
    expect([...state.running]).toEqual(['two'])
    expect(state.reloader.hasFailed).toBe(false)
    expect(state.log.slice(1)).toEqual(['Error: a comma is missing', 'replace', 'start two, running: 1'])
  })

  it('reports a failure once until the game changes, even if its report goes to a file in the same folder', async () => {
    const state = world('one')
    await state.reloader.reload()
    state.code = new Error('a comma is missing')
    await state.reloader.reload()
    for (let line = 0; line < 3; line++) await state.reloader.retry()
    expect(state.log.slice(1)).toEqual(['Error: a comma is missing'])
    await state.reloader.reload()
    expect(state.log.slice(1)).toEqual(['Error: a comma is missing', 'Error: a comma is missing'])
    state.code = new Error('a file is missing')
    await state.reloader.retry()
    expect(state.log.at(-1)).toBe('Error: a file is missing')
    state.code = 'two'
    await state.reloader.retry()
    expect([...state.running]).toEqual(['two'])
  })

  it('starts the old code again if the new one loads but does not start', async () => {
    const state = world('one')
    await state.reloader.reload()
    state.code = 'bad'
    await state.reloader.reload()
    expect([...state.running]).toEqual(['one'])
    expect(state.log.at(-1)).toBe('Error: bad does not start')
  })

  it('starts nothing after it was closed', async () => {
    const state = world('one')
    const loading = state.reloader.reload()
    await state.reloader.close()
    await loading
    expect(state.running.size).toBe(0)
    expect(await state.reloader.running()).toBeUndefined()
  })
})

describe('an edit of the fields', () => {
  const moduleOf = (type: string, names: string[], upgrade: object = {}) => {
    const fields = Object.fromEntries(names.map((name) => [name, int(0, 9)]))
    const game = defineGame({ id: 'boxes', input: {}, entities: { [type]: { fields } } })
    return gameModule({ game, rules: { upgrade } }, 'src/game.ts')
  }
  const old = moduleOf('box', ['size', 'gold'])

  it.each([
    ['box', ['size', 'coins'], undefined, /drops box\.gold and adds box\.coins.*renamedFrom: { 'box\.coins': 'gold' }/],
    ['chest', ['size', 'gold'], undefined, /drops box and adds chest.*renamedFrom: { 'chest': 'box' }/],
    ['chest', ['size', 'coins'], { renamedFrom: { chest: 'box' } }, /renamedFrom: { 'chest\.coins': 'gold' }/],
  ])('that drops one name and adds another suggests renamedFrom: %s %j', (type, names, upgrade, text) => {
    expect(suspectedRenames(old, moduleOf(type, names, upgrade))).toEqual([expect.stringMatching(text)])
  })

  it.each([
    [['size'], undefined],
    [['gold', 'size', 'coins'], undefined],
    [['size', 'coins'], { renamedFrom: { 'box.coins': 'gold' } }],
    [['size', 'coins'], { dropped: ['box.gold'] }],
  ])('to %j, with the upgrade %j, causes no warning', (names, upgrade) => {
    expect(suspectedRenames(old, moduleOf('box', names, upgrade))).toEqual([])
  })
})
