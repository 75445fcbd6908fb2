import { readFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { tankRules, tanks } from './games/tanks.ts'
import { contentsOf } from './room-contents.ts'
import { startPair } from './shard-pair.ts'
import { type IsChosen, readStored, releasesSince, restoreTab, unpackStored } from './stored-files.ts'

const PATIENCE = { timeout: 60_000 }
const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'))

export function shardFoldersSuite(isChosen: IsChosen): void {
  for (const release of releasesSince('0.1.0').filter((each) => isChosen(each, 'tanks-shard')))
    it(`a shard resumes a restart file of ${release}, and a tab's session gets its seat`, async () => {
      const { duel } = JSON.parse(readStored(release, 'tanks.json').toString())
      const folder = unpackStored(release, 'tanks-shard')
      const folders = { dataDir: `${folder}/data`, standby: { holders: 0, journalDir: `${folder}/journals` } } as const
      const cluster = { cluster: 'compat', name: 'shard-1', port: 0, ...folders }
      let restored: unknown
      const server = await serve(
        tanks,
        {
          ...tankRules,
          onRestore(room) {
            restored = contentsOf(room, room.world)
          },
        },
        { host: '127.0.0.1', logLevel: 'silent', graceMs: 60_000, cluster },
      )
      onTestFinished(() => server.close())
      await expect.poll(() => restored, PATIENCE).toEqual(duel)

      restoreTab(folder, server.url)
      const room = await join(tanks, server.url, { room: 'duel', resumeAfterReload: true, retryMs: 30_000 })
      onTestFinished(() => room.leave())
      expect([room.seat, room.players.get(1)?.attributes]).toEqual([1, duel.players[0].attributes])
      await expect.poll(() => room.attributes.rounds, PATIENCE).toBeGreaterThan(duel.attributes.rounds)
    })

  for (const release of releasesSince('0.2.0').filter((each) => isChosen(each, 'pair')))
    it(`two shards continue from the data folders and the tie-breaker's record of ${release}`, async () => {
      const folder = unpackStored(release, 'pair')
      const record = () => readJson(`${folder}/authority.json`)
      const [before, { generation, number }] = [record(), readJson(`${folder}/a/pair.view.json`)]
      const shards = await startPair(folder, 'new.test')
      onTestFinished(async () => void (await Promise.all(shards.map((shard) => shard.close()))))
      await expect.poll(() => record().view.generation, PATIENCE).toBeGreaterThan(before.view.generation)
      expect(record().writers).toEqual(
        expect.arrayContaining([
          ...before.writers,
          expect.objectContaining({ name: 'a', knows: { generation, number } }),
        ]),
      )

      const refusalOf = async (origin: string) =>
        (await (await fetch(`http://127.0.0.1:${shards[0].port}/tickmesh/origin`, { headers: { origin } })).json()).code
      await expect.poll(() => refusalOf('http://c.old.test'), PATIENCE).toBe('ORIGIN_REFUSED')
      expect(await refusalOf('http://b.old.test')).toBeUndefined()
    })
}
