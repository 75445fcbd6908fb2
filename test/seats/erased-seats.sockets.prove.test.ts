import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { backUp } from '../../server/src/database/back-up.ts'
import { restore } from '../../server/src/database/restore.ts'
import { cardGame } from './card-table.ts'

/** The names in the file's worlds, and in their earlier states. */
function namesIn(file: string): string[] {
  using database = new DatabaseSync(file, { readOnly: true })
  const texts = database
    .prepare(`SELECT data FROM tickmesh_saved UNION ALL SELECT data FROM tickmesh_earlier`)
    .all()
    .map(({ data }) => Buffer.from(data.slice(8), 'base64').toString('latin1'))
  return ['Annabel', 'Kicked', 'Zebediah'].filter((name) => texts.some((text) => text.includes(name)))
}

it('erasing an account reaches its saved seats and kicks, also in earlier states and a restored backup', {
  timeout: 60_000,
}, async () => {
  const folder = mkdtempSync(joinPath(tmpdir(), 'tickmesh-erased-seats-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [database, backup] = [joinPath(folder, 'game.db'), joinPath(folder, 'backup.db')]
  const left = []
  const rules = {
    lasting: true,
    onCreate: (room) => room.setGrace('match'),
    onJoin: (_room, player) => player.setAttributes({ name: player.options.name }),
    onLeave: (_room, { identity, attributes }) => void left.push([identity.id, attributes.name]),
  }
  async function start(room: object) {
    const game = cardGame({ maxPlayers: 3, attributes: { room, player: { name: '' } } })
    const server = await serve(game, rules, {
      ...{ host: '127.0.0.1', port: 0, database, keepMatches: false, limits: { maxBusyShare: 1 }, log: () => {} },
      authenticate: ({ auth }) => ({ id: `${auth}-id`, mail: `${auth}@example.com` }),
    })
    onTestFinished(() => server.close())
    async function enter(name: string) {
      const client = await join(game, server.url, { room: 'table', link: 'websocket', auth: name, options: { name } })
      onTestFinished(() => client.leave())
      const player = server.rooms.get('table').players.get(client.seat)
      await vi.waitFor(() => expect(player.stats.rttMs).toBeGreaterThan(0), 10_000)
      return player
    }
    return { server, enter }
  }
  const first = await start({})
  const [, , kicked] = await Promise.all(['Annabel', 'Zebediah', 'Kicked'].map(first.enter))
  const table = first.server.rooms.get('table')
  table.call(() => table.kick(kicked, 'Goodbye, Kicked.'))
  await vi.waitFor(() => expect(left).toHaveLength(1))
  await first.server.close()

  // The conversion keeps an earlier state.
  const second = await start({ round: 0 })
  await second.enter('Annabel')
  await second.server.rooms.get('table').save()
  await backUp(database, backup)
  expect(namesIn(backup)).toEqual(['Annabel', 'Kicked', 'Zebediah'])
  await second.server.accounts.delete('Kicked-id')
  await second.server.accounts.delete('Zebediah-id')
  await vi.waitFor(() => expect(left.splice(1)).toEqual([['Zebediah-id', 'Zebediah']]), 10_000)
  await second.server.close()
  expect(namesIn(database)).toEqual(['Annabel'])
  await restore(backup, database, 'own')
  expect(namesIn(database)).toEqual(['Annabel'])

  const last = await start({ round: 0 })
  await expect(last.enter('Kicked')).rejects.toMatchObject({ code: 'KICKED' })
  await last.enter('Annabel')
  expect(left.slice(1)).toEqual([[expect.stringMatching(/^erased-/), '']])
})
