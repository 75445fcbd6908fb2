/** Tests what the journal of a room contains, and what happens when the game or the recording fails. */

import { defineGame, int, type Journal, openJournal, press, Replay } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { Recording } from '../../../src/features/recording/journal-recorder.ts'
import type { HostOptions } from '../../../src/host/host-options.ts'
import type { Rules } from '../../../src/index.ts'
import { TestServer } from '../../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../../test-game.ts'
import { failTick } from '../fail-tick.ts'

/** Starts a server that records the journal of each room in memory. */
function recorded(rules: Partial<Rules<Walkers>> = {}, options: Partial<HostOptions> = {}, game = walkers) {
  const files = new Map<string, Uint8Array[]>()
  let ended = 0
  const record: HostOptions['record'] = (room) => {
    const chunks: Uint8Array[] = []
    files.set(room, chunks)
    const end = () => {
      ended++
    }
    return { sink: { write: (bytes) => void chunks.push(bytes), end }, startedAt: 'now' }
  }
  const server = new TestServer(game, { ...walkerRules, ...rules } as Rules<Walkers>, { record, ...options })
  const journal = (room = 'main', allowTruncated = false): Journal =>
    openJournal(new Uint8Array(Buffer.concat(files.get(room) ?? [])), game, { allowTruncated })
  return { server, files, journal, ended: () => ended }
}

function replayed(journal: Journal): Replay {
  const replay = new Replay(journal)
  replay.seek(journal.firstTick)
  while (replay.step());
  return replay
}

describe('a recorded room', () => {
  it('has its own journal, which names the room and says why it ended', () => {
    const { server, files, journal, ended } = recorded()
    server.join('den')
    server.join('attic')
    server.host.close()
    expect([...files.keys()]).toEqual(['den', 'attic'])
    expect(ended()).toBe(2)
    expect(journal('den').head).toMatchObject({ game: 'walkers', room: 'den', startedAt: 'now', tickRate: 60 })
    expect(journal('attic').endReason).toMatch(/^SERVER_STOPPING: /)
  })

  it('can continue in further files, each of which replays by itself', () => {
    const files: Uint8Array[][] = []
    const record = (): Recording => {
      const chunks: Uint8Array[] = []
      files.push(chunks)
      const next = () => (chunks.length > 1 ? record() : undefined)
      return { sink: { write: (bytes) => void chunks.push(bytes), end() {} }, startedAt: 'now', next }
    }
    const { server } = recorded({}, { record })
    server.play([server.join()], 100, [60])
    const x = [...(server.host.rooms.get('main')?.world.walker ?? [])][0]?.x
    server.host.close()
    const parts = files.map((chunks) => replayed(openJournal(new Uint8Array(Buffer.concat(chunks)), walkers)))
    expect(parts.length).toBeGreaterThan(2)
    expect(parts.slice(1).map(({ journal }) => journal.firstTick)).toEqual(parts.slice(0, -1).map(({ tick }) => tick))
    expect(parts[1]?.players.size).toBe(1)
    expect([...(parts.at(-1)?.world.byName.walker ?? [])][0]).toMatchObject({ x })
  })

  it('records who sits in a seat at each tick, even if the seat changes hands within one tick', () => {
    const { server, journal } = recorded({
      onJoin(room, player) {
        player.setAttributes({ name: `N${player.id.slice(0, 2)}` })
        room.spawn('walker', { owner: player.seat })
      },
    })
    const first = server.join()
    const firstId = [...(server.host.rooms.get('main')?.players.values() ?? [])][0]?.id
    const next = server.connect()
    first.link.close({ code: 'LEFT', message: 'bye' })
    server.run(1)
    next.hello()
    server.run(200)
    const secondId = [...(server.host.rooms.get('main')?.players.values() ?? [])][0]?.id
    server.host.close()
    const replay = new Replay(journal())
    const seen = new Set<string | undefined>()
    while (replay.step()) seen.add(replay.players.get(1)?.id)
    expect(firstId).not.toBe(secondId)
    expect([...seen]).toEqual([firstId, secondId])
    expect(replay.players.get(1)?.attributes.name).toBe(`N${secondId?.slice(0, 2)}`)
  })

  it('can be replayed past a lost connection, and the resumed player is still the same', () => {
    const { server, journal } = recorded({}, { syncTest: true, development: true })
    const client = server.join()
    server.play([client], 40, [60])
    client.link.close({ code: 'CONNECTION_LOST', message: '' })
    server.run(500)
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume })
    server.run(1)
    server.play([again], 40, [-60])
    expect(again.newest).toBeGreaterThan(client.newest)
    const room = server.host.rooms.get('main')
    const [tick, x] = [room?.tick, [...(room?.world.walker ?? [])][0]?.x]
    server.host.close()
    const replay = new Replay(journal())
    const seen: (string | undefined)[] = []
    while (replay.step()) {
      const id = replay.players.get(1)?.id
      if (id !== seen.at(-1)) seen.push(id)
    }
    expect(seen.filter((id) => id !== undefined)).toEqual([client.welcome?.playerId])
    expect(replay.tick).toBe(tick)
    expect([...(replay.world.byName.walker ?? [])][0]).toMatchObject({ x })
  })

  it('does not record a player for whom onJoin threw', () => {
    const { server, journal } = recorded({
      onJoin() {
        throw new Error('no')
      },
    })
    const client = server.connect()
    client.hello()
    server.run(300)
    server.host.close()
    expect(replayed(journal()).players.size).toBe(0)
  })

  it('records what room.call does between ticks', () => {
    const { server, journal } = recorded()
    server.join()
    server.call((room) => room.spawn('walker', { x: 77 } as never))
    server.call((room) => room.setAttributes({ round: 9 }))
    server.run(100)
    server.host.close()
    const replay = replayed(journal())
    expect(replay.world.byName.walker?.count).toBe(2)
    expect(replay.attributes).toMatchObject({ map: 'plain', round: 9 })
  })

  it('can be replayed if the sync test was on and the server fell behind', () => {
    const { server, journal } = recorded({}, { syncTest: true, development: true })
    const client = server.join()
    server.play([client], 40, [1])
    const before = server.host.rooms.get('main')?.tick ?? 0
    server.spentMs += 700
    server.play([client], 40, [-1])
    server.host.close()
    const replay = new Replay(journal())
    replay.seek(before)
    const tickZeroMs = replay.epochMs
    while (replay.step());
    expect(replay.epochMs).toBeGreaterThan(tickZeroMs)
  })

  it('has a complete journal up to the tick before its room failed, and the journal says why it ends', () => {
    const { server, journal } = recorded({ onTick: ({ tick }) => void (tick === 60 && failTick()) })
    server.join()
    server.run(2_000)
    expect(server.host.rooms.size).toBe(0)
    expect(journal().lastTick).toBe(59)
    expect(journal().endReason).toMatch(/^INTERNAL: /)
    expect(replayed(journal()).tick).toBe(59)
  })

  it('with interest replays what the server decided, though shots depended on what each client was sent', () => {
    const game = defineGame({
      id: 'hunters',
      tickRate: 60,
      snapshotRate: 20,
      input: { fire: press() },
      entities: {
        hunter: {
          max: 4,
          fields: { seen: int(0, 4) },
          step(hunter, input, ctx) {
            if (input.fire > 0) hunter.seen = ctx.seenBy(hunter).world.hunter.count
          },
        },
      },
    })
    const rules: Rules<NonNullable<typeof game.shape>> = {
      // So the server keeps more than 3,600 snapshots.
      interest: { visible: (_room, viewer, { owner }) => owner === viewer?.seat, maxStalenessMs: 60_000 },
      onJoin: (room, { seat }) => void room.spawn('hunter', { owner: seat }),
    }
    const chunks: Uint8Array[] = []
    const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
    const server = new TestServer(game, rules, { record: () => ({ sink, startedAt: '' }) })
    const clients = [server.join(), server.join()]
    for (let n = 0; n < 30; n++) {
      for (const client of clients) client.input(server.nextTick(client), [], [1], [client.newest, client.newest, 0])
      server.run(1000 / 60)
    }
    server.host.close()
    const replay = replayed(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
    expect([...(replay.world.byName.hunter ?? [])]).toMatchObject([{ seen: 1 }, { seen: 1 }])
  })

  it('keeps running if its journal cannot be written, and logs that once', () => {
    let writes = 0
    const write = () => {
      if (++writes > 2) throw new Error('the sink is full')
    }
    const { server } = recorded({}, { record: () => ({ sink: { write, end: () => {} }, startedAt: '' }) })
    const client = server.join()
    server.play([client], 120, [1])
    expect(server.host.rooms.get('main')?.players.size).toBe(1)
    const lines = server.lines.filter(({ event }) => event === 'recording-failed')
    expect(lines).toHaveLength(1)
    expect(lines[0]?.message).toContain('the sink is full')
    expect(writes).toBe(3)
    server.host.close()
  })
})
