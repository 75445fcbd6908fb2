import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { defineCharacter, defineGame, defineRules, int } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { run } from '../../tickmesh/src/cli/undo.ts'

const game = defineGame({ id: 'bank', input: {}, entities: {} })
const tenth = ({ gold }: { gold: number }) => ({ gold: gold / 10 })

async function release(database: string, migrations: (typeof tenth)[]) {
  const character = defineCharacter({ initial: { gold: 1_000 }, migrations })
  const seen: number[] = []
  const rules = defineRules(game, { character, onJoin: (_room, player) => void seen.push(character.of(player).gold) })
  const server = await serve(game, rules, {
    database,
    host: '127.0.0.1',
    port: 0,
    log() {},
    authenticate: ({ auth }) => auth,
  })
  onTestFinished(() => server.close())
  async function visit(auth: string) {
    const page = await join(game, server.url, { auth })
    await server.rooms.get('main')?.save()
    await page.leave()
    return seen.at(-1)
  }
  return { server, visit }
}

function newDatabase() {
  const folder = mkdtempSync(joinPath(tmpdir(), 'tickmesh-undo-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const file = joinPath(folder, 'game.db')
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  const undo = (...args: string[]) => run([...args, '--database', file]).then(() => log.mock.calls.splice(0).join('\n'))
  return { file, undo }
}

it('after a bad migration and a rollback, the operator sees the plan, undoes it, and the old build loads', async () => {
  const { file, undo } = newDatabase()
  for (const migrations of [[], [tenth]]) {
    const { server, visit } = await release(file, migrations)
    for (const account of ['ann', 'bob']) await visit(account)
    await server.close()
  }
  const { server, visit } = await release(file, [])
  expect(await undo()).toMatch(/^main@1: 2 characters, converted from /)
  expect(await undo('main@1')).toMatch(/"player:main:ann".*progress since then is lost.*doubled.*add --yes/s)
  await expect(visit('ann')).rejects.toThrow('JOIN_REFUSED')
  expect(await undo('main@1', '--account', 'ann', '--yes')).toContain(
    'Undid the conversion of 1. To reverse this: npx tickmesh undo undo:main@1 --account ann',
  )
  expect(await visit('ann')).toBe(1_000)
  const { earlier = [] } = (await server.accounts?.export('bob')) ?? {}
  expect(earlier.filter(({ cause }) => cause !== 'save')).toMatchObject([
    { name: 'main', cause: 'main@1', data: { gold: 1_000 } },
  ])
  expect(await undo()).toMatch(/^main@1: 1 character,.*\nundo:main@1: 1 character,/)
  await expect(undo('main@2', '--yes')).rejects.toThrow('Nothing is left to undo of "main@2"')
  await expect(undo('--yes')).rejects.toThrow('Name the conversion')
  await expect(undo('main@1', '--before', 'monday')).rejects.toThrow('a time with its zone')
}, 60_000)

it('an undo names the players who first joined the bad build, and --reset lets them into the old one', async () => {
  const { file, undo } = newDatabase()
  const good = await release(file, [])
  await good.visit('ann')
  await good.server.close()
  const bad = await release(file, [tenth])
  for (const account of ['ann', 'cy', 'di']) await bad.visit(account)
  await bad.server.close()
  expect(await undo('main@1', '--yes')).toMatch(
    /Undid.*"player:main:cy".*"player:main:di".*locks their players out.*undo main@1 --database .+ --reset --yes/s,
  )
  await expect(undo('main@1', '--yes')).rejects.toThrow('Nothing is left to undo')
  const { visit } = await release(file, [])
  await undo('main@1', '--reset', '--yes', '--account', 'cy')
  expect(await visit('cy')).toBe(1_000)
  await expect(visit('di')).rejects.toThrow('JOIN_REFUSED')
  expect(await undo('main@1', '--reset', '--yes')).toContain('Undid the conversion of 1.')
  expect(await visit('di')).toBe(1_000)
}, 60_000)

it('a world that a release has converted badly wakes as it was before', async () => {
  const { file, undo } = newDatabase()
  /** Returns the gold in the chest. A build with another `max` is another version. */
  async function wake(max: number) {
    const mine = defineGame({ id: 'mine', input: {}, entities: { chest: { fields: { gold: int(0, max) } } } })
    const seen: number[] = []
    const rules = defineRules(mine, {
      lasting: true,
      upgrade:
        max === 1_000
          ? {}
          : { entities: { chest: (old, chest) => void Object.assign(chest, { gold: Number(old.gold) / 10 }) } },
      onCreate: (room) => void room.spawn('chest', { gold: 1_000 }),
      onJoin: (room) => void seen.push(...[...room.world.chest].map(({ gold }) => gold)),
    })
    const server = await serve(mine, rules, { database: file, host: '127.0.0.1', port: 0, log() {} })
    onTestFinished(() => server.close())
    await (await join(mine, server.url)).leave()
    await server.close()
    return seen
  }
  expect([await wake(1_000), await wake(2_000), await wake(2_000)]).toEqual([[1_000], [100], [100]])
  const [cause = ''] = (await undo('--world', 'main')).split(': 1 world')
  expect(await undo(cause, '--yes')).toContain('Undid the conversion of 1')
  expect(await wake(1_000)).toEqual([1_000])
}, 60_000)
