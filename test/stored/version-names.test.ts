/** If one of these names changes, an upgrade of Tickmesh looks like an edit of the game to running pages and shards. */
import { describe, expect, it } from 'vitest'
import { readStored, releasesSince } from './stored-files.ts'
import { buildName, namesOfGames } from './version-names.ts'

describe.each(releasesSince('0.8.0'))('a game keeps what %s has computed', (release) => {
  const { games, buildNames } = JSON.parse(readStored(release, 'version-names.json').toString())

  it('its schema hash', () => {
    const expected = Object.entries<{ schemaHash: number }>(games).map(([name, { schemaHash }]) => [
      name,
      { schemaHash },
    ])
    expect(namesOfGames()).toEqual(Object.fromEntries(expected))
  })

  it('its build name, as long as its source stays', async () => {
    expect(await buildName()).toBe(buildNames.without)
  })
})
