/** Tests whom a busy server lets in, lets wait, and turns away. */
import { decodeControl } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import type { HostOptions } from '../../src/host/host-options.ts'
import { tickHealthOf } from '../../src/host/tick-health.ts'
import { notReady } from '../../src/operations/health-route.ts'
import { CpuHeadroom } from '../../src/tick/cpu-headroom.ts'
import { STRAINED_LOAD, withBusyTime } from '../../src/tick/reported-load.ts'
import type { RawClient } from '../raw-client.ts'
import { BusyServer } from './busy-server.ts'

const TICKETS = { audience: 'walkers', keys: [{ id: 'k1', secret: 'a very secret secret of 32 bytes!' }] }
const isIn = ({ welcome }: RawClient) => welcome !== undefined

function retryAfterMs({ received: [first] }: RawClient): number {
  const decoded = first && decodeControl(first.subarray(1))
  return decoded?.ok === true ? Number(Reflect.get(Object(decoded.value), 'retryAfterMs')) : Number.NaN
}

function readiness({ server: { host } }: BusyServer): string {
  return notReady({ ...tickHealthOf(host.runner), phase: 'serving', connections: 0, maxConnections: 1 }) ?? 'ready'
}

/** Sixteen play, and then another program takes the core. */
async function fullServer(options: Partial<HostOptions> = {}) {
  const busy = new BusyServer(100, options)
  const inside = busy.rush(16)
  await busy.run(300)
  busy.taken = 1
  await busy.run(1_500)
  return { busy, inside }
}

describe('in a rush', () => {
  it('a server lets in what it holds, and gives each of the others a time of its own', { tags: ['long'] }, async () => {
    const busy = new BusyServer(60)
    const crowd = busy.rush(240)
    await busy.run(3_000)
    const refused = crowd.filter((client) => !isIn(client))
    expect(240 - refused.length).toBeGreaterThan(40)
    expect(240 - refused.length).toBeLessThan(54)
    for (const { closed } of refused) expect(closed?.code).toBe('TOO_MANY_CONNECTIONS')
    expect(refused[0]?.closed?.message).toBe('the server is too busy for more players. Try again in 2 s.')
    const times = refused.map(retryAfterMs)
    expect(new Set(times).size).toBe(refused.length)
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThan(3_000)
    expect(busy.server.host.counts.turnedAway).toBe(refused.length)
    expect(busy.server.lines.filter(({ event }) => event === 'peer-dropped')).toEqual([])
  })

  it('a server with enough time refuses nobody, although it stands still meanwhile', { tags: ['long'] }, async () => {
    const busy = new BusyServer(2_000)
    const crowd = busy.rush(100)
    await busy.run(300)
    busy.stoodMs += 3_000
    await busy.run(1_700)
    expect(crowd.every(isIn)).toBe(true)
  })

  it('those who give up while they wait use no turn', async () => {
    const busy = new BusyServer(2_000)
    busy.rush(16)
    const leaving = busy.rush(100)
    const [patient] = busy.rush(1)
    await busy.run(50)
    for (const client of leaving) client.control({ t: 'leave' })
    await busy.run(300)
    expect(patient?.welcome).toBeDefined()
    expect(busy.server.host.stats).toMatchObject({ players: 17, authenticating: 0 })
  })
})

it('busy time raises the load of a shard, also without clients, but makes it neither strained nor full', async () => {
  const none = () => ({ kind: 'none' }) as const
  const busy = new BusyServer(100, { directory: { find: none, create: none, carry: () => undefined } })
  const loads: number[] = []
  for (const taken of [0, 0.05, 0.35, 0.65, 0]) {
    busy.taken = taken
    await busy.run(1_000)
    loads.push(busy.server.host.runner.load)
  }
  expect(loads).toEqual([0, 0, 0.3 * STRAINED_LOAD, 0.6 * STRAINED_LOAD, 0])
  expect(withBusyTime(0.5, 1)).toBeLessThan(STRAINED_LOAD)
  expect(withBusyTime(1, 1)).toBe(1)
})

it('a single server without clients reports its busy time since the last reading, and sets no timer for it', async () => {
  const busy = new BusyServer(100)
  const { host, scheduler } = busy.server
  const shares = [host.counts.busyShare]
  for (const taken of [0.9, 0.1, 0]) {
    busy.taken = taken
    await busy.run(2_000)
    shares.push(host.counts.busyShare)
  }
  expect(shares).toEqual([0, 0.9, 0.1, 0].map((share) => expect.closeTo(share)))
  expect(scheduler.pending).toBe(0)
})

describe('a full server', () => {
  it('refuses at once, without authentication or a new room, says so, and opens again when it has time', async () => {
    let checks = 0
    const { busy } = await fullServer({ authenticate: () => ({ n: ++checks }) })
    const { host, lines } = busy.server
    const [late] = busy.rush(1)
    await busy.run(50)
    expect(late?.closed?.code).toBe('TOO_MANY_CONNECTIONS')
    expect([checks, host.stats.roomsMade]).toEqual([16, 4])
    expect([readiness(busy), host.runner.load]).toEqual(['overloaded: no time for more players', STRAINED_LOAD])
    busy.taken = 0
    await busy.run(750)
    const later = busy.rush(1)
    await busy.run(100)
    expect([later.every(isIn), readiness(busy)]).toEqual([true, 'ready'])
    expect(lines.flatMap(({ event }) => (event.startsWith('door') ? event : []))).toEqual(['door-closed', 'door-open'])
  })

  it('lets a player come back to its seat', async () => {
    const { busy, inside } = await fullServer()
    const back = busy.rush(1, { room: 'room-0', resume: inside[0]?.welcome?.resume })
    await busy.run(100)
    expect(back[0]?.welcome?.seat).toBe(1)
  })

  it('honours a seat that it has reserved, and reserves no more', async () => {
    const busy = new BusyServer(100, { tickets: TICKETS })
    const { host } = busy.server
    const ticket = await host.reserve({ room: 'kept' })
    busy.rush(16)
    busy.taken = 0.5
    await busy.run(500)
    busy.taken = 1
    await busy.run(1_500)
    await expect(host.reserve({ room: 'other' })).rejects.toThrow('too busy')
    const [holder] = busy.rush(1, { room: 'kept', ticket })
    // The signature is checked in another thread.
    while (holder?.welcome === undefined && holder?.closed === undefined) await busy.run(50)
    expect(holder.welcome).toBeDefined()
  })

  it('lets a traveller in, even if it comes before its reservation, but not a client that has made up its pass', async () => {
    const { busy } = await fullServer()
    const { host } = busy.server
    const [real, forged] = ['a', 'b'].flatMap((digit) =>
      busy.rush(1, { room: 'cave', options: { 'tickmesh:seat': [digit.repeat(32), true] } }),
    )
    await busy.run(300)
    host.holdSeats('cave', host.games.first.version, ['a'.repeat(32)])
    await busy.run(2_500)
    expect([real?.welcome?.seat, forged?.closed?.code]).toEqual([1, 'TOO_MANY_CONNECTIONS'])
  })
})

it('a throttled process refuses players, although its event loop seems idle', { tags: ['long'] }, async () => {
  const busy = new BusyServer(2_000)
  busy.rush(16)
  await busy.run(300)
  busy.throttledMs = 450
  await busy.run(1_250)
  const [late] = busy.rush(1)
  await busy.run(50)
  expect(late?.closed?.code).toBe('TOO_MANY_CONNECTIONS')
})

it('a handful of players get in at once, however busy the machine is', async () => {
  const busy = new BusyServer(100)
  busy.taken = 1
  busy.rush(1)
  await busy.run(2_000)
  const handful = busy.rush(14)
  await busy.run(100)
  expect([handful.every(isIn), readiness(busy)]).toEqual([true, 'ready'])
})

it('a reservation that waits for its turn rejects when the server stops', async () => {
  const busy = new BusyServer(100, { tickets: TICKETS })
  busy.rush(16)
  await busy.run(50)
  const reserved = busy.server.host.reserveAll('late', [{}])
  busy.server.host.close()
  await expect(reserved).rejects.toThrow('SERVER_STOPPING')
  await expect(busy.server.host.reserveAll('later', [{}])).rejects.toThrow('SERVER_STOPPING')
})

it("a server with time gives a backend all its tickets at once, although their players don't come yet", async () => {
  const { host } = new BusyServer(100, { tickets: TICKETS }).server
  const tickets = await Promise.all(Array.from({ length: 40 }, (_, n) => host.reserve({ room: `cup-${n >> 2}` })))
  expect(new Set(tickets).size).toBe(40)
})

it('clients that get their turn together keep to limits.pendingAuthentications', async () => {
  let [isSlow, running] = [false, 0]
  const authenticate = () => (isSlow ? new Promise<never>(() => running++) : {})
  const busy = new BusyServer(2_000, { authenticate, limits: { pendingAuthentications: 8 } })
  for (let n = 0; n < 2; n++) {
    busy.rush(8)
    await busy.run(50)
  }
  isSlow = true
  const crowd = busy.rush(12)
  await busy.run(50)
  expect([running, crowd.filter(({ closed }) => closed).length]).toEqual([0, 0])
  await busy.run(300)
  expect([running, crowd.filter(({ closed }) => closed).length]).toEqual([8, 4])
})

it('a process whose rooms leave out snapshots is full sooner', () => {
  const isFull = (isDegraded: boolean): boolean => {
    const headroom = new CpuHeadroom()
    for (let n = 0; n < 8; n++)
      headroom.look({ nowMs: 250 * n, idleMs: 125 * n, limit: 0.8, isDegraded, isCrowded: true })
    return headroom.isFull
  }
  expect([isFull(false), isFull(true)]).toEqual([false, true])
})
