/** Opens the archives that `record/servers.ts` has stored. Their names say with which edition the match was played. */
import { readFileSync } from 'node:fs'
import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { type PostgresProcess, startPostgres } from '../stores/postgres-process.ts'
import { SERVER_SET_UPS, startServed } from './served-match.ts'
import { listStored, restoreDump, unpackStored } from './stored-files.ts'

const ARCHIVES = listStored('servers').map(({ release, name }) => ({ release, name: name.replace('.tar.gz', '') }))

let postgres: PostgresProcess | undefined
beforeAll(async () => {
  if (findServer('postgres') !== undefined) postgres = await startPostgres([])
})
afterAll(() => postgres?.end())

describe('a server restores the same room as the release that has stored it', () => {
  it.for(ARCHIVES)('$name of $release', async ({ release, name }, { skip }) => {
    const setUp = SERVER_SET_UPS.find((each) => name.endsWith(each.name))
    assert(setUp !== undefined)
    const { database, flags, lasting } = setUp
    const folder = unpackStored(release, `servers/${name}`)
    const url = database === 'PostgreSQL' && (await restoreDump(postgres ?? skip(), readFileSync(`${folder}/dump.sql`)))
    const server = startServed(folder, {
      definition: {},
      lasting,
      flags: url ? [...flags, `--database=${url}`] : flags,
    })
    onTestFinished(() => server.stop('SIGKILL'))
    const expected = JSON.parse(readFileSync(`${folder}/restored.json`, 'utf8'))
    expect(await server.restored(), server.output()).toEqual(expected)
  })
})
