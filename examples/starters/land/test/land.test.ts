import type { ReadonlyGrid } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { SEATS, SIZE } from '../src/ground.ts'
import { bots, game, rules } from '../src/server.ts'

const newMatch = (rttMs = 0) => testMatch(game, rules, { network: { rttMs } })
type Match = ReturnType<typeof newMatch>
type Player = Awaited<ReturnType<Match['join']>>

/** How many cells each seat has, as in the attribute `land`. */
function census(ground: ReadonlyGrid<number>): number[] {
  const land = new Array<number>(SEATS + 1).fill(0)
  for (let y = 0; y < SIZE; y++) {
    for (let x = 0; x < SIZE; x++) {
      const seat = ground.get(x, y)
      if (seat) land[seat] = (land[seat] ?? 0) + 1
    }
  }
  return land
}

/** Runs a square of about 22 cells to the right and down, and stops at the moment when the page shows it filled. */
async function runLoop(match: Match, player: Player) {
  for (const move of [
    { x: 1, y: 0 },
    { x: 0, y: 1 },
    { x: -1, y: 0 },
  ]) {
    player.hold({ move })
    await match.run(1_500)
  }
  player.hold({ move: { x: 0, y: -1 } })
  await match.until(() => player.own('runner').trail.length === 0, 3_000)
}

test('a loop becomes land at once, in spite of a slow network', async () => {
  const match = newMatch(200)
  const ann = await match.join()
  const { x, y } = ann.own('runner')
  let shown = 0
  ann.room.onFrame((view) => {
    shown = view.ground.get(x + 12, y + 12)
  })
  await runLoop(match, ann)
  expect([shown, match.room.world.ground.get(x + 12, y + 12)]).toEqual([ann.seat, 0])
  await match.run(300)
  expect([shown, match.room.world.ground.get(x + 12, y + 12)]).toEqual([ann.seat, ann.seat])
  expect(match.room.world.ground.get(x + 12, y + 30)).toBe(0)
  expect(ann.room.attributes.land).toEqual(census(match.room.world.ground))
  expect(ann.room.stats.ownCorrections).toBe(0)
})

test('a trail that closes a bay takes the whole bay, with the land of others in it', async () => {
  const match = newMatch()
  const ann = await match.join()
  const { ground, runner } = match.room.world
  match.room.call(() => {
    ground.fill(10, 10, 100, 100, ann.seat)
    ground.fill(50, 20, 20, 90, 0)
    ground.set(60, 25, 9)
    Object.assign(runner.at(0), { x: 45, y: 105 })
  })
  ann.hold({ move: { x: 1, y: 0 } })
  await match.until(() => ann.events('took').length > 0)
  await match.run(100)
  expect([ground.get(60, 25), ground.get(50, 90), ground.get(60, 108)]).toEqual([ann.seat, ann.seat, 0])
})

test('a player whose trail is cut loses its land, and begins again', async () => {
  const match = newMatch()
  const ann = await match.join()
  const bob = await match.join()
  const { x, y } = ann.own('runner')
  ann.hold({ move: { x: 1, y: 0 } })
  await match.run(1_500)
  match.room.call(() => Object.assign(match.room.world.runner.ownedBy(bob.seat) ?? {}, { x: x + 15, y: y - 5 }))
  bob.hold({ move: { x: 0, y: 1 } })
  await match.run(1_000)
  expect(ann.events('out')).toMatchObject([{ seat: ann.seat, by: bob.seat }])
  expect(census(match.room.world.ground)[ann.seat]).toBe(0)
  await match.run(2_500)
  expect(ann.own('runner').state).toBe('running')
  expect(ann.room.attributes.land[ann.seat]).toBeGreaterThan(100)
})

test('the player with the most land wins, and a new round begins on empty ground', async () => {
  const match = newMatch()
  const ann = await match.join()
  const bob = await match.join()
  await runLoop(match, bob)
  match.room.call(() => (match.room.world.clock.at(0).left = 0.3))
  await match.run(1_000)
  expect(ann.room.attributes.winner).toBe(bob.seat)
  await match.run(6_000)
  const land = census(match.room.world.ground)
  expect(ann.room.attributes).toMatchObject({ winner: 0, land })
  expect(land[bob.seat]).toBe(land[ann.seat])
})

test('the end of a round does not pull a runner back', async () => {
  const match = newMatch(200)
  const ann = await match.join()
  ann.hold({ move: { x: 1, y: 0 } })
  match.room.call(() => (match.room.world.clock.at(0).left = 1))
  await match.until(() => ann.own('runner').state === 'out')
  expect(match.room.world.runner.at(0).state).toBe('running')
  await match.run(500)
  expect(ann.own('runner').x).toBe(match.room.world.runner.at(0).x)
})

test('others see a new name, and a name that is too long is cut', async () => {
  const match = newMatch()
  const ann = await match.join({ options: { name: '🦊'.repeat(40) } })
  const bob = await match.join()
  bob.send('rename', { name: 'Bob' })
  await match.run(500)
  expect(ann.state('runner').map(({ name }) => name)).toEqual(['🦊'.repeat(16), 'Bob'])
})

test('land stays when its player leaves, but the next person in that seat begins anew', async () => {
  const match = newMatch()
  await match.join()
  const bob = await match.join()
  await runLoop(match, bob)
  await match.run(200)
  await bob.leave()
  expect(census(match.room.world.ground)[bob.seat]).toBeGreaterThan(400)
  const cleo = await match.join()
  expect(cleo.seat).toBe(bob.seat)
  expect(census(match.room.world.ground)[cleo.seat]).toBeLessThan(200)
})

test('bots take land, and a player who comes late gets all of it', async () => {
  const match = testMatch(game, rules, { bots, network: { rttMs: 100, loss: 0.02 } })
  await match.join()
  await match.run(12_000)
  expect(match.room.attributes.land.filter((cells) => cells > 300).length).toBeGreaterThan(3)
  match.room.call(() => (match.room.world.clock.at(0).left = 0))
  const bob = await match.join()
  await match.run(500)
  let seen: number[] = []
  bob.room.onFrame((view) => {
    seen = census(view.ground)
  })
  await match.until(() => seen.length > 0)
  expect(seen).toEqual(census(match.room.world.ground))
  expect(seen).toEqual(bob.room.attributes.land)
})
