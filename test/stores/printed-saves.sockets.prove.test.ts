import { rmSync } from 'node:fs'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import * as account from '../../tickmesh/src/cli/account.ts'
import * as undo from '../../tickmesh/src/cli/undo.ts'
import { folder, newPath, SQLITE, using } from './restore-suite.ts'

afterAll(() => rmSync(folder, { recursive: true, force: true }))

it("commands print a player's text so that a terminal does not obey it", async () => {
  const [file, name] = [newPath(), 'ann\u009b2J\u202e']
  await using(SQLITE, file, async ({ sql }) => {
    const key = `'player:main:${name}'`
    sql(`INSERT INTO tickmesh_saved (key, account, data) VALUES (${key}, 'ann', '{"name":"${name}"}')`)
    sql(`INSERT INTO tickmesh_earlier VALUES (${key}, 1, 'main@1', 1, 1, 0, NULL, '{}', NULL)`)
    sql(`INSERT INTO tickmesh_scores (board, account, name, score) VALUES ('gold', 'ann', '${name}', 1)`)
  })
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  await account.run(['export', 'ann', '--database', file])
  await account.run(['board', 'gold', '--database', file])
  await undo.run(['main@1', '--database', file])
  expect(JSON.parse(log.mock.calls[0]?.[0]).characters[0].data).toEqual({ name })
  expect(log.mock.calls.join().match(/ann\\u009b2J\\u202e/g)).toHaveLength(4)
}, 120_000)

it('the command finds a player, looks after a leaderboard, and shows its own record', async () => {
  const file = newPath()
  await using(SQLITE, file, ({ play }) => play('id-7', 'Annabel'))
  const [log, error] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
  onTestFinished(() => void vi.restoreAllMocks())
  const run = (line: string) =>
    account.run([...line.split(' '), '--database', file]).then(() => log?.mock.lastCall?.[0])
  expect(await run('find anna')).toContain('"account":"id-7"')
  await run('remove-score gold id-7')
  expect(await run('new-season gold --gain')).toContain('"gold@1"')
  expect(await run('board gold')).toContain('"isRemoved":true')
  expect(await run('record')).toMatch(/command line\)","action":"new-season".*\n.*"remove-score","account":"id-7"/)
  expect(error?.mock.calls).toHaveLength(2)
  await expect(run('remove-score gold')).rejects.toThrow('remove-score NAME ID')
  await expect(run('unban id-7 --hours 1')).rejects.toThrow('--hours and --reason belong to ban, not to unban.')
}, 120_000)

it('the command bans the one account of a name, and no one for an ambiguous name or an unknown id', async () => {
  const file = newPath()
  const names = { 'id-1': 'Annabel', 'id-2': 'Bob', 'id-3': 'bob', 'id-4': '203.0.113.7' }
  await using(SQLITE, file, async ({ play }) => {
    for (const [id, name] of Object.entries(names)) await play(id, name)
  })
  const [log] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
  onTestFinished(() => void vi.restoreAllMocks())
  const run = (line: string) =>
    account.run([...line.split(' '), '--database', file]).then(() => log?.mock.lastCall?.[0])
  const banned = async () => (await run('bans')).match(/(?<="subject":")[^"]+/g)
  for (const line of ['ban Bob', 'ban Anna', 'unban Bob']) await expect(run(line)).rejects.toThrow('exactly one')
  for (const line of ['ban id-9', 'unban id-9']) await expect(run(line)).rejects.toThrow('no known id')
  expect(await run('ban annabel --hours 2')).toBe('Banned "id-1" (annabel) for 2 h.')
  for (const line of ['ban id-2', 'ban 203.0.113.7', 'ban id-9 --force', 'ban Annabel --force']) await run(line)
  expect(await banned()).toEqual(['203.0.113.7', 'Annabel', 'id-1', 'id-2', 'id-9'])
  for (const id of ['203.0.113.7', 'Annabel', 'id-9']) await run(`unban ${id}`)
  expect(await banned()).toEqual(['id-1', 'id-2'])
  expect(await run('unban Annabel')).toBe('"id-1" (Annabel) has no ban now.')
  expect(await banned()).toEqual(['id-2'])
}, 120_000)
