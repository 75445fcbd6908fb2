/** Game code keeps the object of an entity, while other entities come and go. */
import { openJournal, Replay, toPlain } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { quarry, ROCK } from './quarry-game.ts'
import { MODES, playQuarry, present } from './quarry-match.ts'

describe.each(MODES)('in $mode, a kept entity', ({ development }) => {
  it('stays the own hero, on the page and in the rules, when an earlier player leaves', async () => {
    const { lab, join, first, room } = await playQuarry(development)
    const [{ page, view }] = [await join(), await join()]
    const kept = [view.hero, page.debug.server.hero, room.world.hero].map((table) => present(table.ownedBy(2)))
    const other = present(view.hero.ownedBy(1))
    const hero = present(room.world.hero.ownedBy(2))
    first.page.leave()
    await lab.run(500)
    room.call(() => (hero.health -= 30))
    await lab.run(500)
    expect(page.debug.server.hero.ownedBy(2)).toBe(kept[1])
    expect(view.hero.ownedBy(2)).toBe(kept[0])
    for (const me of kept) expect(me).toMatchObject({ owner: 2, x: 200, health: 70, alive: true })
    expect([...room.world.hero].map(({ health }) => health)).toEqual([70, 100])
    expect(other).toMatchObject({ owner: 1, x: 100, alive: false })
  })

  it('takes its flags, lists and records along to another row', async () => {
    const change = () => {
      marks.hot = true
      ores.push(5)
      home.x = 9
    }
    const { lab, room } = await playQuarry(development, { timers: { change } })
    const [before, rock, after] = [
      room.call(() => room.spawn('rock')),
      room.call(() => room.spawn('rock', ROCK)),
      room.call(() => room.spawn('rock')),
    ]
    const { marks, ores, home } = rock
    room.call(() => {
      room.schedule('change', 200)
      room.despawn(before)
    })
    await lab.run(400)
    expect(toPlain(rock)).toMatchObject({ marks: { wet: true, hot: true }, ores: [3, 4, 5], home: { x: 9 } })
    expect(toPlain(after)).toMatchObject({ marks: { wet: false, hot: false }, ores: [], home: { x: 0 } })
  })

  it('keeps its last values for good once it is despawned, and changes no other entity', async () => {
    const { lab, room, first } = await playQuarry(development)
    const rock = room.call(() => room.spawn('rock', ROCK))
    await lab.run(400)
    const shown = first.view.rock.at(0)
    const { id } = rock
    room.call(() => room.despawn(rock))
    for (let size = 0; size < 40; size++) {
      const other = room.call(() => room.spawn('rock', { size, ores: [size], label: `${size}` }))
      await lab.run(200)
      room.call(() => room.despawn(other))
    }
    const last = room.call(() => room.spawn('rock', { size: 1 }))
    await lab.run(100)
    for (const gone of [rock, shown]) expect(toPlain(gone)).toMatchObject({ ...ROCK, id, alive: false })
    const write = () => room.call(() => Object.assign(rock, { size: 99 }))
    expect(write).toThrow(expect.objectContaining({ code: 'READ_ONLY' }))
    room.call(() => room.despawn(rock))
    expect([rock.size, last.size, last.alive]).toEqual([40, 1, true])
  })

  it('explains why it cannot be written once it is despawned', async () => {
    const { room } = await playQuarry(development)
    const rock = room.call(() => room.spawn('rock', ROCK))
    room.call(() => room.despawn(rock))
    expect(() => room.call(() => Object.assign(rock, { size: 99 }))).toThrow(
      /this entity is gone.*Check `alive`.*keep its `id`/,
    )
  })

  it('stays gone when a later player on its seat spawns an entity with the same id', async () => {
    const { lab, join, room, first } = await playQuarry(development)
    room.call(() => room.spawn('rock', ROCK))
    const split = async () => {
      const { page } = await join()
      page.press('split')
      await lab.run(400)
      const rocks = [present(room.world.rock.ownedBy(2)), present(first.view.rock.ownedBy(2))]
      return { page, rocks }
    }
    const earlier = await split()
    earlier.page.leave()
    await lab.run(400)
    // A player whose press counters begin at 0 again gets the same ids.
    const { game, ints } = present(lab.host.runner.roomNamed('main')).match.sim.world
    for (let column = 0; column <= game.inputWidth; column++) ints[game.seatBase + column * game.seatRows + 2] = 0
    const later = await split()
    expect(later.rocks.map(({ id }) => id)).toEqual(earlier.rocks.map(({ id }) => id))
    expect([...earlier.rocks, ...later.rocks].map(({ alive }) => alive)).toEqual([false, false, true, true])
  })

  it('is no longer alive on a page whose room has ended', async () => {
    const { lab, first } = await playQuarry(development)
    const me = present(first.view.hero.ownedBy(1))
    first.page.leave()
    await lab.run(400)
    expect(me).toMatchObject({ owner: 1, x: 100, alive: false })
  })
})

it('an entity of a replay stays the same while the replay plays and seeks', async () => {
  const match = testMatch(quarry, {}, { record: true })
  await match.join()
  const rocks = [10, 20, 30].map((size) => match.room.call(() => match.room.spawn('rock', { size })))
  await match.run(500)
  const { tick } = match.room
  match.room.call(() => match.room.despawn(present(rocks[0])))
  await match.run(500)
  const replay = new Replay(openJournal(match.recording(), quarry))
  replay.seek(tick)
  const [gone, kept] = present(replay.world.byName.rock)
  replay.seek(replay.lastTick)
  expect([gone, kept]).toMatchObject([
    { size: 10, alive: false },
    { size: 20, alive: true },
  ])
  replay.seek(tick)
  expect(replay.world.byName.rock?.at(1)).toBe(kept)
})
