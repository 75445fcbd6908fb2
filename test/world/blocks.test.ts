import { openJournal, Replay, SeededRandom } from 'tickmesh'
import { watchCells } from 'tickmesh/client'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { cellsOf, painterRules, painters } from './painters.ts'

const BAD = { rttMs: 120, jitterMs: 20, loss: 0.05, link: 'webrtc' } as const
const NEAR = { grid: { x: 'x', y: 'y', radius: 40 }, budgetBytesPerSecond: 600 }

async function wander(match, players, seconds: number) {
  const random = new SeededRandom(5)
  for (let turn = 0; turn < seconds * 4; turn++) {
    for (const player of players) {
      player.hold({ move: { x: random.int(-1, 2) / 2, y: random.int(-1, 1) } })
      if (random.next() < 0.3) player.press('dig')
    }
    await match.run(250)
  }
  for (const player of players) player.release()
  await match.run(1_000)
}

function viewOf(player) {
  const seen = { view: undefined }
  player.room.onFrame((view) => (seen.view = view))
  return seen
}

describe('lists, records, texts and grids in a match', () => {
  it('a player who paints alone sees each cell at once, and is never corrected', async () => {
    const match = testMatch(painters, painterRules, { network: { rttMs: 200 } })
    const ann = await match.join()
    const seen = viewOf(ann)
    await match.run(1_000)
    const before = ann.room.stats
    ann.press('dig')
    await match.run(40)
    expect([seen.view.ground.get(22, 22), match.room.world.ground.get(22, 22)]).toEqual([1, 0])
    expect(ann.own('hero').bag).toEqual([1, 20])
    await wander(match, [ann], 5)
    const after = ann.room.stats
    expect([after.corrections - before.corrections, after.resimulatedTicks - before.resimulatedTicks]).toEqual([0, 0])
    expect(cellsOf(seen.view.ground)).toEqual(cellsOf(match.room.world.ground))
  })

  it('all players end with the same world on a bad network, also after a late join, a leave and a reconnect', {
    tags: ['long'],
  }, async () => {
    const match = testMatch(painters, painterRules, { network: BAD, record: true })
    const [ann, bob, cat] = [await match.join(), await match.join(), await match.join()]
    const drawn = new Map()
    const cells = watchCells({ cell: (x, y, value) => drawn.set(`${x},${y}`, value) })
    cat.room.onFrame((view) => cells.show(view.ground))
    await wander(match, [ann, bob, cat], 4)
    await ann.leave()
    bob.disconnect()
    await wander(match, [cat], 2)
    await bob.reconnect()
    const dan = await match.join()
    const views = [bob, cat, dan].map(viewOf)
    await wander(match, [bob, cat, dan], 4)

    const truth = cellsOf(match.room.world.ground)
    expect(truth.length).toBeGreaterThan(500)
    for (const { view } of views) expect(cellsOf(view.ground)).toEqual(truth)
    expect(
      [...drawn]
        .filter(([, value]) => value !== 0)
        .map((cell) => cell.join(':'))
        .sort(),
    ).toEqual(truth.toSorted())
    expect(drawn.size).toBe(300 * 200)
    for (const player of [bob, cat, dan]) {
      const known = match
        .state('hero')
        .map(({ plan: _plan, ...hero }) => ({ ...hero, bag: hero.owner === player.seat ? hero.bag : [] }))
      expect(player.state('hero')).toEqual(known)
    }
    expect(bob.own('hero')).toMatchObject({ name: 'héro 🦊2', home: { y: 7 } })

    const trails = match.state('hero').map(({ trail }) => trail)
    const replay = new Replay(openJournal(match.recording(), painters))
    while (replay.step());
    expect(cellsOf(replay.world.byName.ground)).toEqual(truth)
    expect(replay.world.byName.ore.get(3, 4)).toBe(2)
    replay.seek(replay.firstTick)
    replay.seek(replay.lastTick)
    expect([...replay.world.byName.hero].map(({ trail }) => trail.toArray())).toEqual(trails)
  })

  it('watchCells removes what it has drawn of another room, also where interest hides the new one', async () => {
    const drawn = new Map()
    const cells = watchCells({ cell: (x, y, value) => drawn.set(`${x},${y}`, value) })
    const farCells = []
    for (const rules of [painterRules, { ...painterRules, interest: NEAR }]) {
      const match = testMatch(painters, rules)
      const seen = viewOf(await match.join())
      match.room.call(() => match.room.world.ground.set(255, 155, 8))
      await match.run(500)
      cells.show(seen.view.ground)
      farCells.push(drawn.get('255,155'))
    }
    expect(farCells).toEqual([8, 0])
  })

  it('with interest, a player has the cells and lists near it, within a small budget, and no others', {
    tags: ['long'],
  }, async () => {
    const match = testMatch(painters, { ...painterRules, interest: NEAR }, { network: BAD, record: true })
    const players = [await match.join(), await match.join(), await match.join()]
    match.room.call(() => match.room.world.ground.fill(250, 150, 10, 10, 8))
    const views = players.map(viewOf)
    await wander(match, players, 8)
    const { ground } = match.room.world
    for (const [at, { view }] of views.entries()) {
      const { x, y } = players[at].own('hero')
      expect([view.ground.has(x + 39, y), view.ground.has(255, 155), view.ground.get(255, 155)]).toEqual([
        true,
        false,
        0,
      ])
      const known = cellsOf(ground).filter((cell) => view.ground.has(...cell.split(/[,:]/).map(Number)))
      expect(cellsOf(view.ground)).toEqual(known)
      for (const { id, trail } of players[at].state('hero')) expect(trail).toEqual(match.room.find(id).trail.toArray())
    }
    const replay = new Replay(openJournal(match.recording(), painters))
    while (replay.step());
    expect(cellsOf(replay.world.byName.ground)).toEqual(cellsOf(ground))
  })
})
