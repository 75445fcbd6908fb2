/** A single server's journal records one state per write, for ticks that change only the world. */
import { defineGame, int, list } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { readRestartFile } from '../../server/src/journal/restart-file.ts'
import { replayJournal } from '../../server/src/journal/resume-journal.ts'
import { runToCompletion } from '../../shared/src/time/incremental-work.ts'
import { hostsRig } from './hosts-rig.ts'

const game = defineGame({
  id: 'clocks',
  attributes: { room: { rangAt: 0 } },
  events: { rang: { at: int(0, 1e6) } },
  entities: {
    clock: {
      fields: { time: int(0, 1e6), last: list(int(0, 1e6), 4) },
      step(clock, _input, ctx) {
        clock.time = ctx.tick
        if (clock.last.length === 4) clock.last.clear()
        clock.last.push(ctx.tick)
      },
    },
  },
})

async function ticking(onTick = (_room) => {}) {
  const rig = hostsRig()
  const rules = { onCreate: (room) => void room.spawn('clock'), onTick }
  const server = rig.start({ game, rules })
  const client = await rig.join('visitor', 'hall', game)
  await rig.run(1_000)
  const bytes = () => Buffer.concat(server.files.get('hall')['.journal'].chunks)
  const replay = (file = bytes()) =>
    runToCompletion(replayJournal({ host: server.host.runner }, 'hall', readRestartFile(file).journal))
  return { rig, rules, server, client, bytes, replay, room: server.host.runner.roomNamed('hall') }
}

function expectWorldOfItsTick({ tick, match, diverged }) {
  const clock = match.sim.world.byName.clock.at(0)
  expect([diverged, clock.time, [...clock.last].at(-1)]).toEqual([undefined, tick, tick])
}

it('a journal has one state per write, and is at most a quarter of a second behind', async () => {
  const { rig, room, bytes, replay } = await ticking()
  for (let n = 0; n < 12; n++) {
    await rig.run(190)
    const copy = replay()
    expectWorldOfItsTick(copy)
    expect(room.match.tick - copy.tick).toBeLessThanOrEqual(15)
  }
  const { records } = readRestartFile(bytes()).journal
  expect(records.slice(-4).map(({ stillTicks }) => stillTicks)).toEqual([14, undefined, 14, undefined])
})

it('events and attributes are recorded in their own ticks', async () => {
  const { rig, replay } = await ticking((room) => {
    if (room.tick === 100) room.emit('rang', { at: room.tick })
    if (room.tick === 107) room.setAttributes({ rangAt: room.tick })
  })
  await rig.run(1_200)
  const copy = replay()
  expectWorldOfItsTick(copy)
  expect([copy.match.sim.events.count(100), copy.match.book.attributes]).toEqual([1, { rangAt: 107 }])
  expect([100, 107].map((tick) => copy.match.history.find(tick)[0])).toEqual([100, 107])
})

it('a file that is cut after skipped ticks resumes from the state before them', async () => {
  const { rig, bytes, replay } = await ticking()
  await rig.run(600)
  const file = bytes()
  const cut = replay(file.subarray(0, file.length - 1))
  expectWorldOfItsTick(cut)
  expect(cut.tick).toBe(replay().tick - 15)
})

it('after a crash, no snapshot builds on a tick that the journal has skipped', async () => {
  const { rig, rules, server, client } = await ticking()
  // The client misses the last ticks before the crash.
  for (const link of server.links) link.send = () => {}
  await rig.run(400)
  server.kill()
  const next = rig.start({ game, rules })
  await rig.finish(next.keeper.resumeStored())
  await rig.run(3_000)
  expect(client.connection.state).toBe('connected')
  expect(client.stats.checkFailures).toBe(0)
})
