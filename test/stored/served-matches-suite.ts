/** Opens the archives that `record/servers.ts` has stored. Their names say with which edition the match was played. */
import { readFileSync } from 'node:fs'
import { assert, describe, expect, it, onTestFinished } from 'vitest'
import { SERVER_SET_UPS, startServed } from './served-match.ts'
import { type IsChosen, type LoadDump, listStored, unpackStored } from './stored-files.ts'

const ARCHIVES = listStored('servers').map(({ release, name }) => ({ release, name: name.replace('.tar.gz', '') }))

export function servedMatchesSuite(isChosen: IsChosen, loadDump: LoadDump): void {
  describe('a server restores the same room as the release that has stored it', () => {
    it.for(ARCHIVES.filter(({ release, name }) => isChosen(release, `servers/${name}`)))(
      '$name of $release',
      async ({ release, name }, { skip }) => {
        const setUp = SERVER_SET_UPS.find((each) => name.endsWith(each.name))
        assert(setUp !== undefined)
        const { database, flags, lasting } = setUp
        const folder = unpackStored(release, `servers/${name}`)
        const url = database === 'PostgreSQL' && (await loadDump(readFileSync(`${folder}/dump.sql`), skip))
        const server = startServed(folder, {
          lasting,
          flags: url ? [...flags, `--database=${url}`] : flags,
        })
        onTestFinished(() => server.stop('SIGKILL'))
        const expected = JSON.parse(readFileSync(`${folder}/restored.json`, 'utf8'))
        expect(await server.restored(), server.output()).toEqual(expected)
      },
    )
  })
}
