/** The rules of each recipe, which know nothing of ranking, in a ranked room whose players are absent at each stage. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Game, Rules, Shape } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, test } from 'vitest'
import { allProjects, writeProjects } from '../.vitepress/projects.ts'

const folder = fileURLToPath(new URL('../.vitepress/cache/ranked', import.meta.url))
const recipes = allProjects().filter(({ name, files }) => name.startsWith('recipes/') && files.has('src/game.ts'))
writeProjects(folder, recipes)

const GRACE_MS = 2_000

describe.each(recipes)('$name in a ranked room', ({ name, files }) => {
  async function start(teams = [['ann'], ['bob']]) {
    const code = join(folder, name, files.has('src/server.ts') ? 'src/server.ts' : 'src/game.ts')
    const { game, rules }: { game: Game<Shape>; rules: Rules<Shape> } = await import(code)
    const ranked = { queue: 'cup', teams: teams.map((team) => team.slice(0, game.maxPlayers >> 1)) }
    const match = testMatch(game, rules, { ranked, server: { graceMs: GRACE_MS } })
    async function enter(auth: string) {
      const page = await match.join({ auth, options: { name: auth } })
      await match.run(200)
      return page
    }
    /** The accounts that have gained. Undefined if no rating has changed. */
    async function winners(): Promise<string[] | undefined> {
      await match.run(500)
      const accounts = ranked.teams.flat()
      const ratings = await new Promise<readonly ({ readonly mu: number } | null)[]>((resolve) =>
        match.database.ask('ratings', { board: 'cup', accounts }, (answer) => resolve(answer.ok ? answer.result : [])),
      )
      return ratings.some(Boolean) ? accounts.filter((_account, at) => (ratings[at]?.mu ?? 0) > 25) : undefined
    }
    return { match, enter, winners, teams: ranked.teams }
  }

  test('three play against three, in whatever order they come', async () => {
    const { match, enter, winners, teams } = await start([
      ['ann', 'al', 'amy'],
      ['bob', 'bo', 'ben'],
    ])
    for (const account of teams.flat().reverse()) await enter(account)
    expect(match.room.call(() => match.room.rate([1, 2]))).toBe(true)
    expect(await winners()).toEqual(teams[0])
  })

  test('it is called off if a player does not come', async () => {
    const { match, enter, winners } = await start()
    const { room } = await enter('bob')
    await match.until(() => !room.open, 31_000)
    expect(await winners()).toBeUndefined()
  })

  test('it waits for a player who has come and left again', async () => {
    const { match, enter } = await start()
    await (await enter('bob')).leave()
    const { room } = match
    await match.run(20_000)
    await enter('ann')
    await enter('bob')
    expect(room.ranked?.state).toBe('playing')
  })

  test('it begins only when a player who was cut off is back', async () => {
    const { match, enter } = await start()
    const bob = await enter('bob')
    bob.disconnect()
    await enter('ann')
    expect(match.room.ranked?.state).toBe('waiting')
    await bob.reconnect()
    await match.run(200)
    expect(match.room.ranked?.state).toBe('playing')
  })

  test.each(['leaves', 'is cut off'])('a player who %s loses', async (how) => {
    const { match, enter, winners } = await start()
    const bob = await enter('bob')
    await enter('ann')
    if (how === 'leaves') await bob.leave()
    else bob.disconnect()
    await match.until(() => match.room.ranked?.state === 'over', 20_000)
    expect(await winners()).toEqual(['ann'])
  })

  test('no player loses if both are cut off', async () => {
    const { match, enter, winners } = await start()
    for (const page of [await enter('bob'), await enter('ann')]) page.disconnect()
    await match.run(2 * GRACE_MS)
    expect(await winners()).toBeUndefined()
  })

  test('a player who leaves after the result keeps its win', async () => {
    const { match, enter, winners } = await start()
    const bob = await enter('bob')
    await enter('ann')
    match.room.call(() => match.room.rate([2, 1]))
    await bob.leave()
    expect(await winners()).toEqual(['bob'])
  })
})
