/** Tests what rooms do with links that keep messages until they are polled. Real ones are in polled-socket.sockets.test.ts. */
import { axis, defineGame, int } from '@tickmesh/shared'
import { createLinkPair, type Link, type LinkReceiver } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { RawClient, TestServer } from '../raw-client.ts'

const TICK_MS = 1000 / 60

function start(mayKeep = true, more = {}) {
  const game = defineGame({
    id: 'dots',
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 2,
    input: { move: axis() },
    entities: {
      dot: {
        max: 2,
        fields: { x: int(-1_000, 1_000) },
        step(dot, input) {
          dot.x += Math.sign(input.move)
        },
      },
    },
    ...more,
  })
  const leftAt: number[] = []
  const server = new TestServer(game, {
    onJoin: (room, player) => void room.spawn('dot', { owner: player.seat }),
    onLeave: (room) => void leftAt.push(room.tick),
  })
  const [near, far] = createLinkPair(server.scheduler, { delayMs: 3 }, { delayMs: 3 }, { ordered: true })
  const kept: { bytes: Uint8Array; atMs: number }[] = []
  const state = { keeps: false, isExact: true, polled: 0 }
  let receiver: LinkReceiver
  const link: Link = {
    ordered: true,
    bufferedBytes: 0,
    send: (lane, bytes) => far.send(lane, bytes),
    close: (reason) => far.close(reason),
    attach(to) {
      receiver = to
      far.attach({
        onMessage: (lane, bytes) =>
          state.keeps ? kept.push({ bytes: bytes.slice(), atMs: server.scheduler.now() }) : to.onMessage(lane, bytes),
        onClose: (reason) => to.onClose(reason),
      })
    },
    poll(arrival, pollsAgain) {
      state.keeps = mayKeep && pollsAgain
      for (const { bytes, atMs } of kept.splice(0)) {
        Object.assign(arrival, { waitedMs: server.scheduler.now() - atMs, isExact: state.isExact })
        state.polled++
        receiver.onMessage('reliable', bytes)
      }
    },
  }
  server.host.accept(link, {})
  const client = new RawClient(game, near)
  client.hello({ room: 'main' })
  server.run(1_205)
  server.play([client], 10, [1])
  const room = server.host.runner.rooms.get('main')
  if (room === undefined) throw new Error('the room has not opened')
  return { server, client, room, state, kept, leftAt }
}

describe('a link that keeps messages until it is polled', () => {
  it('gives the same snapshots, margins, round trip and tick of a leave as one that does not', () => {
    const [polled, plain] = [true, false].map((mayKeep) => {
      const { server, client, room, state, leftAt } = start(mayKeep)
      server.play([client], 60, [-1])
      const rttMs = room.seats.players[0]?.snapshots.rtt.meanMs.toFixed(6)
      const received = client.received.slice(1)
      client.control({ t: 'leave' })
      server.run(100)
      return { count: state.polled, seen: { received, leftAt, rttMs } }
    })
    expect(polled?.count).toBeGreaterThan(60)
    expect(polled?.seen.leftAt).toHaveLength(1)
    expect(polled?.seen).toEqual(plain?.seen)
  })

  it('measures nothing by an input whose time of arrival is uncertain, but uses it', () => {
    const { server, client, room, state } = start()
    state.isExact = false
    server.play([client], 6, [1])
    const samples = room.seats.players[0]?.snapshots.rtt.samples
    server.play([client], 12, [1])
    expect(client.heads.at(-1)).toMatchObject({ marginMs: Number.NaN, echo: -1, lateInputs: 0, usedMask: 7 })
    expect(room.seats.players[0]?.snapshots.rtt.samples).toBe(samples)
  })

  it.each([
    ['ticks are rare', { tickRate: 5, snapshotRate: 5 }],
    ['the game has messages, whose order of arrival counts', { messages: { toServer: { grab: {} } } }],
  ])('keeps none if %s', (_name, more) => {
    expect(start(true, more).state.polled).toBe(0)
  })

  it.each([
    ['stops for a migration', (room: ReturnType<typeof start>['room']) => room.lifecycle.stop()],
    ['is paused', (room: ReturnType<typeof start>['room']) => room.ticksPaused()],
  ])('delivers what it has kept when the room %s', (_name, stop) => {
    const { server, client, room, state, kept } = start()
    const tick = server.nextTick(client) + 1
    client.input(tick, [1])
    server.run(TICK_MS / 4)
    expect(kept).toHaveLength(1)
    stop(room)
    expect([state.keeps, room.seats.players[0]?.input.buffer.ring.newestTick]).toEqual([false, tick])
  })

  it('is read soon even if ticks end without notice', () => {
    const { server, client, room, state } = start()
    room.time.handle.pause()
    client.control({ t: 'ping', id: 1 })
    server.run(500)
    expect([state.keeps, client.of('pong').length]).toEqual([false, 1])
  })
})
