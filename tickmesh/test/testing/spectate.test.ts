import { defineGame, defineRules, defineState, stateOf } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { game, rules } from './tag-game.ts'

it('a spectator of a test sees entities, events and attributes after its delay, and can reconnect and leave', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join({ options: { name: 'Ann' } })
  const spectator = await match.spectate({ delayMs: 500 })
  expect(spectator.state('dot')).toMatchObject([{ owner: ann.seat, x: 400 }])
  expect(spectator.room.players.get(ann.seat)?.attributes.name).toBe('Ann')
  ann.press('shout')
  await match.run(400)
  expect(spectator.events('shouted')).toEqual([])
  await match.run(1_000)
  expect(spectator.events('shouted')).toMatchObject([{ x: 400 }])
  spectator.disconnect()
  await spectator.reconnect()
  expect(match.room.stats.spectators).toBe(1)
  await spectator.leave()
  await match.until(() => match.room.stats.spectators === 0, 200)
})

it('the limits of the server apply to the spectators of a test', async () => {
  const match = testMatch(game, rules, { server: { spectators: { minDelayMs: 1_000 } } })
  await match.join()
  await expect(match.spectate()).rejects.toThrow('a delay of 0 ms cannot be chosen')
})

it('`view` runs again when a team changes, and runs for spectators only once a test has one', async () => {
  const teams: unknown[] = []
  const state = defineState({
    initial: () => ({}),
    view(_state, viewer) {
      teams.push(viewer?.team)
      return { team: viewer?.team ?? -1 }
    },
  })
  const game = defineGame({ id: 'teams', input: {}, entities: {}, state: stateOf<typeof state>() })
  const match = testMatch(game, defineRules(game, { state }))
  const ann = await match.join()
  await match.run(3_000)
  match.room.call(() => {
    for (const player of match.room.players.values()) player.team = 2
  })
  await match.run(100)
  expect([ann.room.state, teams]).toEqual([{ team: 2 }, [0, 2]])
  expect((await match.spectate()).room.state).toEqual({ team: -1 })
})
