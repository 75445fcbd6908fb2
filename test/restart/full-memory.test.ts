/** What clients and stored matches get from a single server whose memory is full. */
import { expect, it } from 'vitest'
import { MemoryHeadroom } from '../../server/src/tick/memory-headroom.ts'
import { hostsRig } from './hosts-rig.ts'

const ROOM_BYTES = 100 * 2 ** 20

/** Starts a server with memory for `rooms` rooms. */
function startFor(rig, rooms) {
  const read = () => {
    const bytes = server.host.runner.rooms.size * ROOM_BYTES
    return {
      limits: [{ name: 'the container', limitBytes: (rooms + 0.9) * ROOM_BYTES, usedBytes: bytes }] as const,
      residentBytes: bytes,
    }
  }
  const log = (line) => rig.lines.push(line)
  const memory = new MemoryHeadroom({ share: 0.85, processes: 1, log, nowMs: () => rig.time.now(), read })
  const server = rig.start({ memory })
  return server
}

it('refuses a new room with the reason, but lets players join and return to the others', async () => {
  const rig = hostsRig()
  const server = startFor(rig, 1)
  const ann = await rig.join('trader-0', 'cave-1')
  await expect(rig.join('trader-1', 'cave-2')).rejects.toMatchObject({
    code: 'TOO_MANY_CONNECTIONS',
    message: expect.stringContaining('no memory for another room'),
    retryAfterMs: 2_000,
  })
  expect(() => server.host.runner.openRoom('cave-3')).toThrow('no memory')
  const bob = await rig.join('trader-1', 'cave-1')
  for (const link of server.links) link.close({ code: 'CONNECTION_LOST', message: '' })
  await rig.run(2_000)
  expect(server.host.stats).toMatchObject({ resumes: 2, rooms: 1 })
  expect(rig.events()).toContain('memory-full')
  for (const client of [ann, bob]) client.leave()
  await rig.run(7_000)
  expect((await rig.join('trader-1', 'cave-2')).id).toBe('cave-2')
})

it('keeps memory for the new room of travellers', async () => {
  const rig = hostsRig()
  const { host } = startFor(rig, 1.5)
  await rig.join('trader-0', 'cave-1')
  await expect(rig.join('trader-1', 'cave-2')).rejects.toThrow('no memory')
  host.holdSeats('cave-2', host.games.first.version, ['pass'])
  expect(host.rooms.has('cave-2')).toBe(true)
})

it.each([
  ['a volume', {}],
  ['only a database', { sharesDatabase: true, hasVolume: false }],
])('with %s, a match that does not fit waits, through another restart', { tags: ['long'] }, async (_name, setting) => {
  const rig = hostsRig(setting)
  const large = startFor(rig, 2)
  const clients = [await rig.join('trader-0', 'cave-1'), await rig.join('trader-1', 'cave-2')]
  const ends = []
  for (const client of clients) client.onClose(({ code }) => ends.push(code))
  await rig.run(1_000)
  await large.stop()
  const small = startFor(rig, 1)
  await rig.run(8_000)
  expect(small.host.stats).toMatchObject({ rooms: 1, resumes: 1 })
  await small.stop()
  const { host, keeper } = startFor(rig, 1)
  await rig.run(20_000)
  const [running, waiting] = host.rooms.has('cave-1') ? clients : clients.toReversed()
  expect(rig.lines.findLast(({ event }) => event === 'match-waits').room).toBe(waiting.id)
  await expect(rig.join('trader-2', waiting.id)).rejects.toThrow('a stored match waits')
  await expect(keeper.resumeStored()).rejects.toThrow('a stored match waits')
  await keeper.resumeStored(running.id)
  expect(keeper.ready()).toBeUndefined()
  running.leave()
  await rig.run(10_000)
  expect([...host.rooms.keys()]).toEqual([waiting.id])
  expect(host.stats).toMatchObject({ players: 1, away: 0, resumes: 2 })
  expect(ends).toEqual(['LEFT'])
  expect(rig.lines.findLast(({ event }) => event === 'matches-resumed').message).toContain('2 of 2')
  expect(rig.violations).toEqual([])
})

it('a match that waits keeps no handover in the database from which an ended one could return', async () => {
  const rig = hostsRig({ sharesDatabase: true, hasVolume: false })
  const large = startFor(rig, 5)
  const clients = []
  for (const at of [0, 1, 2]) clients.push(await rig.join(`trader-${at}`, `cave-${at}`))
  await large.stop()
  const small = startFor(rig, 1)
  await rig.run(3_000)
  const first = clients.find(({ id }) => small.host.rooms.has(id))
  first.leave()
  await rig.run(10_000)
  expect(small.host.rooms.has(first.id)).toBe(false)
  await expect(small.keeper.resumeStored()).rejects.toThrow('a stored match waits')
  small.kill()
  rig.lines.length = 0
  startFor(rig, 5)
  await rig.run(12_000)
  expect(rig.events()).toContain('handover-unanswered')
  expect(rig.events()).not.toContain('matches-resumed')
})
