import { afterEach, describe, expect, it, vi } from 'vitest'
import { withSyncTest } from '../src/join/join.ts'
import { ClientSyncTest } from '../src/prediction/client-sync-test.ts'
import { makePond } from './pond-game.ts'
import { PondLab, TestHost } from './pond-lab.ts'

afterEach(() => vi.unstubAllGlobals())

async function codeOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => 'joined',
    (error: { code?: unknown }) => error.code,
  )
}

describe('joining', () => {
  it('sends a hello with all options, and resolves when there is a world to show', async () => {
    const lab = new PondLab({ roomAttributes: { wind: 7 } })
    const { room } = await lab.join({ room: 'bay', options: { name: 'Ada' } })
    expect(lab.server.hellos).toHaveLength(1)
    expect(lab.server.hellos[0]).toMatchObject({
      t: 'hello',
      game: 'pond',
      room: 'bay',
      create: true,
      options: { name: 'Ada' },
    })
    expect({ id: room.id, seat: room.seat, open: room.open }).toEqual({ id: 'main', seat: 1, open: true })
    expect(room.attributes).toEqual({ wind: 7 })
    expect(room.players.get(1)).toMatchObject({ seat: 1, connected: true, attributes: { name: 'p1', score: 0 } })
    expect(room.debug.server.boat.count).toBe(1)
    expect(room.tick).toBeGreaterThan(0)
  })

  it.each(['ROOM_FULL', 'SCHEMA_MISMATCH', 'PROTOCOL_MISMATCH', 'JOIN_REFUSED'])(
    'fails with %s if the server refuses with this code',
    async (code) => {
      const lab = new PondLab({ refuse: { code, message: 'no' } })
      const { joined } = lab.dial()
      expect(await codeOf(lab.settle(joined))).toBe(code)
    },
  )

  it('joins the next room with `overflow` if a room is full', async () => {
    const lab = new PondLab()
    const full = { t: 'refused', code: 'ROOM_FULL', message: '' }
    lab.server.turnsAway.push({ ...full }, { ...full })
    const { joined } = lab.joinByAddress(new TestHost(lab.scheduler, 0, 60), { overflow: true })
    await lab.settle(joined)
    expect(lab.server.hellos.map(({ room }) => room)).toEqual(['main', 'main-2', 'main-3'])
  })

  it('gives up with `overflow` after 30 full rooms', async () => {
    const lab = new PondLab({ refuse: { code: 'ROOM_FULL', message: 'no' } })
    const { joined } = lab.joinByAddress(new TestHost(lab.scheduler, 0, 60), { overflow: true, room: 'lake-9' })
    expect(await codeOf(lab.settle(joined))).toBe('ROOM_FULL')
    expect(lab.server.hellos).toHaveLength(30)
    expect(lab.server.hellos.at(-1)).toMatchObject({ room: 'lake-38' })
  })

  it('fails with TIMED_OUT if the server never answers', async () => {
    const lab = new PondLab({ silent: true })
    const { joined } = lab.dial({ timeoutMs: 3000 })
    const started = lab.scheduler.now()
    expect(await codeOf(lab.settle(joined))).toBe('TIMED_OUT')
    expect(lab.scheduler.now() - started).toBeLessThan(3010)
    expect(lab.scheduler.now() - started).toBeGreaterThan(2990)
  })

  it('gives the server a moment to answer if the page stood still until its time was over', async () => {
    const lab = new PondLab()
    const wait = () =>
      new Promise<string>((resolve) => lab.scheduler.at(lab.scheduler.now() + 3_043, () => resolve('me')))
    const { joined } = lab.joinByAddress(new TestHost(lab.scheduler, 0, 60), { timeoutMs: 3_000, auth: wait })
    expect((await lab.settle(joined)).open).toBe(true)
  })

  it('fails with TIMED_OUT if no frame follows the welcome', async () => {
    const lab = new PondLab()
    const { joined, player } = lab.dial({ timeoutMs: 3000 })
    player.muted = true
    expect(await codeOf(lab.settle(joined))).toBe('TIMED_OUT')
    await lab.run(100)
    expect(lab.server.players).toHaveLength(0)
  })

  it('fails with MALFORMED if another kind of server answers', async () => {
    const lab = new PondLab({ silent: true })
    const { joined, player } = lab.dial()
    player.link.send('reliable', Uint8Array.from([72, 84, 84, 80]))
    expect(await codeOf(lab.settle(joined))).toBe('MALFORMED')
  })

  it('fails with MALFORMED if the first frame is invalid', async () => {
    const lab = new PondLab()
    const { joined, player } = lab.dial()
    player.mangle = () => Uint8Array.from([3, 255])
    expect(await codeOf(lab.settle(joined))).toBe('MALFORMED')
  })

  it('fails with the code of a bye, before and after the welcome', async () => {
    for (const waitMs of [0, 45]) {
      const lab = new PondLab({ silent: waitMs === 0 })
      const { joined, player } = lab.dial()
      player.muted = true
      const settled = lab.settle(joined)
      lab.scheduler.at(lab.scheduler.now() + waitMs, () =>
        player.tell({ t: 'bye', code: 'SERVER_STOPPING', message: 'later' }),
      )
      expect(await codeOf(settled)).toBe('SERVER_STOPPING')
    }
  })

  it('fails with SCHEMA_MISMATCH if the welcome does not match the game definition', async () => {
    const lab = new PondLab({}, makePond('own', 60))
    const { joined, player } = lab.dial()
    const tell = player.tell.bind(player)
    player.tell = (message) => tell({ ...message, ...('maxPlayers' in message ? { maxPlayers: 500 } : {}) })
    expect(await codeOf(lab.settle(joined))).toBe('SCHEMA_MISMATCH')
  })

  it('can be cancelled, also before it has begun', async () => {
    const lab = new PondLab({ silent: true })
    const controller = new AbortController()
    const { joined } = lab.dial({ signal: controller.signal })
    await lab.run(100)
    controller.abort()
    expect(await codeOf(lab.settle(joined))).toBe('LEFT')
    const { joined: again } = lab.dial({ signal: controller.signal })
    expect(await codeOf(lab.settle(again))).toBe('LEFT')
    await lab.run(100)
    expect(lab.server.players).toHaveLength(0)
  })

  it('fails at once if the options are too large, and sends no hello', async () => {
    const lab = new PondLab()
    const { joined } = lab.dial({ options: { big: 'x'.repeat(100_000) } })
    expect(await codeOf(joined)).toBe('TOO_LARGE')
    await lab.run(200)
    expect(lab.server.hellos).toHaveLength(0)
  })

  it('fails with the reason for which the link closed', async () => {
    const lab = new PondLab({ silent: true })
    const { joined, player } = lab.dial()
    player.link.close({ code: 'CONNECTION_LOST', message: '' })
    expect(await codeOf(lab.settle(joined))).toBe('CONNECTION_LOST')
  })

  it('loads the code of the sync test only if `development` or `syncTestTicks` ask for it', async () => {
    expect((await withSyncTest({ development: true })).SyncTest).toBe(ClientSyncTest)
    expect((await withSyncTest({ syncTestTicks: 3 })).SyncTest).toBe(ClientSyncTest)
    expect((await withSyncTest({ development: true, syncTestTicks: 0 })).SyncTest).toBe(ClientSyncTest)
    expect(await withSyncTest({ syncTestTicks: 0 })).toEqual({ syncTestTicks: 0 })
    expect(await withSyncTest({})).toEqual({})
  })
})
