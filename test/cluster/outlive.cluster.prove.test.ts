/** Tests what survives when real shards are killed, restarted and drained while SDK players are in their rooms. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { RelayShards } from './outlive/relay-shards.ts'
import { isPlaying, shoots, shotsOf } from './outlive/shots.ts'

const SLOW = 240_000
const REPORTED = { isReported: true }

it(
  'after all shards are killed and restarted, players continue from the journals on disk, and ended rooms stay away',
  async () => {
    const cluster = await RelayShards.start({ journals: true })
    const player = await cluster.join('den')
    const other = await cluster.join('gone')
    await cluster.settled(['den', 'gone'])
    await shoots(player, 1)
    await shoots(player, 2)
    player.send('say', { n: 1 })
    await eventually('what it said', () => player.attributes.said === 1)
    cluster.owner('gone').order('close', 'gone')
    await eventually('the other room to end', () => !other.open)
    await eventually('its file to go', () => cluster.all.every((shard) => !existsSync(cluster.journal(shard, 'gone'))))
    const before = cluster.owner('den').room('den')
    const { rung } = player.attributes
    await cluster.written('den')
    await cluster.kill(cluster.living)
    await cluster.start()
    await cluster.settled(['den'])
    await eventually('the player to be back', () => isPlaying(player))
    const after = cluster.owner('den').room('den')
    expect(after?.epoch.generation).toBeGreaterThan(before?.epoch.generation ?? 0)
    expect(after?.tick).toBeGreaterThan(before?.tick ?? 0)
    expect(shotsOf(player)).toBe(2)
    await shoots(player, 3)
    player.send('say', { n: 2 })
    await eventually('all that it said', () => player.attributes.said === 2)
    await eventually('timers to go on', () => player.attributes.rung > rung + 5)
    expect(player.attributes.restored).toBe(1)
    expect(cluster.living.flatMap(({ status }) => status.listed.map(({ id }) => id))).not.toContain('gone')
  },
  SLOW,
)

it(
  'after a full restart, rooms return as far as their journals are readable, and the log names damaged ones; a journal of a room that has ended since is deleted',
  async () => {
    const cluster = await RelayShards.start({ journals: true, ops: { drainMs: 1_000 } })
    const rooms = ['den', 'pit', 'hut']
    const players = await Promise.all(rooms.map((room) => cluster.join(room)))
    await cluster.settled(rooms)
    for (const player of players) {
      await shoots(player, 1)
      player.send('say', { n: 1 })
      await eventually('what it said', () => player.attributes.said === 1)
    }
    await Promise.all(cluster.living.map((shard) => shard.drain()))
    // A room that was just moving may have a journal file on both shards.
    const filesOf = (room: string): string[] =>
      cluster.all.map((shard) => cluster.journal(shard, room)).filter(existsSync)
    expect(rooms.map((room) => filesOf(room).length > 0)).toEqual([true, true, true])
    for (const path of filesOf('pit')) writeFileSync(path, readFileSync(path).fill(0xa5, 20, 60))
    // A stopped shard leaves only a keyframe. The first bytes of a tick follow it here, as after a crash during a write.
    for (const path of filesOf('hut')) appendFileSync(path, Uint8Array.of(3, 40, 1, 7))
    await cluster.start()
    await cluster.settled(['den', 'hut'])
    const damaged = cluster
      .logged('cluster-journal-damaged')
      .map(({ message }) => message)
      .join('\n')
    expect(damaged).toMatch(/hut\.journal cannot be read after tick \d+/)
    expect(damaged).toMatch(/pit\.journal: the beginning of the file cannot be read/)
    expect(damaged).not.toContain('den.journal')
    const back = await Promise.all(rooms.map((room) => cluster.join(room)))
    expect(back.map(({ attributes }) => attributes.said)).toEqual([1, 0, 1])
    // Put the journal file of a closed room back, as if its shard had died before deleting it.
    const owner = cluster.owner('den')
    const path = cluster.journal(owner, 'den')
    const copy = readFileSync(path)
    owner.order('close', 'den')
    await eventually('the room to end', () => cluster.living.every((shard) => shard.listed('den') === undefined))
    await eventually('its file to go', () => !existsSync(path))
    await cluster.kill([owner], REPORTED)
    writeFileSync(path, copy)
    cluster.spawn(owner.name)
    await cluster.settled(['hut'])
    await eventually('the old file to go', () => !existsSync(path))
    expect((await cluster.join('den')).attributes.said).toBe(0)
  },
  SLOW,
)

it(
  'the match of the only survivor of three shards continues when the other two are back',
  async () => {
    const cluster = await RelayShards.start({ journals: true })
    const player = await cluster.join('den')
    await cluster.settled(['den'])
    await shoots(player, 1)
    const before = cluster.owner('den').room('den')
    await cluster.written('den')
    const dead = cluster.living.filter((shard) => shard !== cluster.owner('den'))
    await cluster.kill(dead)
    await eventually('no lease', () => cluster.living.every(({ status }) => !status.hasLease))
    for (const { name } of dead) cluster.spawn(name)
    await cluster.settled(['den'])
    await shoots(player, 2)
    expect(cluster.owner('den').room('den')?.epoch.generation).toBeGreaterThan(before?.epoch.generation ?? 0)
  },
  SLOW,
)

it.each([
  { names: ['a', 'b'], which: 'one of two shards is' },
  { names: ['a', 'b', 'c'], which: 'two of three shards are' },
])(
  'when $which killed and comes back, all matches of which the survivor has the room or a copy continue, without any journal',
  async ({ names }) => {
    const cluster = await RelayShards.start({ names })
    const survivor = cluster.named('a')
    const rooms = Array.from({ length: 6 }, (_, at) => `den${at}`)
    const players = await Promise.all(rooms.map((room) => cluster.join(room, survivor.status.url)))
    await cluster.settled(rooms)
    for (const player of players) await shoots(player, 1)
    const here = rooms.filter((id) => [cluster.owner(id), ...cluster.standbys(id)].includes(survivor))
    expect(here.length).toBeGreaterThan(0)
    const dead = cluster.living.filter((shard) => shard !== survivor)
    await cluster.kill(dead)
    await eventually('no lease', () => !survivor.status.hasLease)
    for (const { name } of dead) cluster.spawn(name)
    await cluster.settled(here)
    for (const id of here) {
      const player = players[rooms.indexOf(id)]
      if (player !== undefined) await shoots(player, 2)
    }
  },
  SLOW,
)

it(
  'when owner and standby die together, players get ROOM_LOST, onRoomLost runs on one shard, and the room id is free again',
  async () => {
    const cluster = await RelayShards.start({ names: ['a', 'b', 'c', 'd', 'e'] })
    const entry = cluster.named('a')
    // The player must know the address of a shard that survives. So the test looks for a room that shard "a" does not
    // run and has no copy of.
    let room = ''
    for (let n = 0; room === ''; n++) {
      await entry.create(`den${n}`)
      await cluster.settled([`den${n}`])
      if (![cluster.owner(`den${n}`), ...cluster.standbys(`den${n}`)].includes(entry)) room = `den${n}`
    }
    const player = await cluster.join(room, entry.status.url)
    await shoots(player, 1)
    const dead = [cluster.owner(room), ...cluster.standbys(room)]
    expect(dead.length).toBe(2)
    let why = ''
    player.onClose(({ code }) => {
      why = code
    })
    await cluster.kill(dead, REPORTED)
    await eventually('the player to hear', () => why !== '')
    expect(why).toBe('ROOM_LOST')
    await eventually('it in all lists', () => cluster.living.every((shard) => shard.listed(room)?.state === 'lost'))
    expect(cluster.logged('hook-lost').map(({ room }) => room)).toEqual([room])
    const next = await cluster.join(room)
    await eventually('a room of that name', () => isPlaying(next))
    await shoots(next, 1)
    await eventually('it in all lists', () => cluster.living.every((shard) => shard.listed(room)?.state === 'open'))
  },
  SLOW,
)

it(
  'with two standbys, a match survives the loss of its owner and of one standby',
  async () => {
    const cluster = await RelayShards.start({ names: ['a', 'b', 'c', 'd', 'e'], cluster: { standby: { holders: 2 } } })
    const player = await cluster.join('den')
    await cluster.settled(['den'])
    await shoots(player, 1)
    const [standby] = cluster.standbys('den')
    await cluster.kill([cluster.owner('den'), ...(standby === undefined ? [] : [standby])], REPORTED)
    await shoots(player, 2)
    await cluster.settled(['den'])
    await shoots(player, 3)
    expect(player.attributes.restored).toBe(1)
  },
  SLOW,
)

it(
  'a game that is not deterministic survives a move and a kill without a warning',
  async () => {
    const cluster = await RelayShards.start({ variant: { chance: true } })
    const player = await cluster.join('den')
    await cluster.settled(['den'])
    await shoots(player, 1)
    await cluster.move('den')
    await shoots(player, 2)
    await cluster.settled(['den'])
    await cluster.kill([cluster.owner('den')], REPORTED)
    await shoots(player, 3)
    await cluster.settled(['den'])
    expect([player.stats.moves, player.stats.failovers]).toEqual([1, 1])
    expect(cluster.logged('cluster-replay-differs')).toEqual([])
  },
  SLOW,
)

it(
  'rooms with interest survive a move and a takeover between shards of different builds',
  async () => {
    const cluster = await RelayShards.start({ variant: { interest: true }, buildsDiffer: true })
    const [player, other] = await Promise.all([cluster.join('den'), cluster.join('den')])
    await cluster.settled(['den'])
    await shoots(player, 1)
    await cluster.move('den')
    await shoots(player, 2)
    await cluster.settled(['den'])
    await cluster.kill([cluster.owner('den')], REPORTED)
    await shoots(player, 3)
    await shoots(other, 1)
    await eventually('both to be seen', () => shotsOf(other, player.seat) === 3 && shotsOf(player, other.seat) === 1)
    expect(cluster.logged('cluster-replay-differs')).toEqual([])
  },
  SLOW,
)

it(
  'spectators keep watching after a move and a kill, and effects from just before the kill still happen',
  async () => {
    const cluster = await RelayShards.start()
    const player = await cluster.join('den')
    const watcher = await cluster.watch('den')
    const closed: string[] = []
    watcher.onClose(({ code, message }) => closed.push(`${code} ${message}`))
    await cluster.settled(['den'])
    await shoots(player, 1)
    await eventually('it to be seen', () => shotsOf(watcher, player.seat) === 1)
    await cluster.move('den')
    await shoots(player, 2)
    await eventually('it to be seen after a move', () => shotsOf(watcher, player.seat) === 2)
    await cluster.settled(['den'])
    const owner = cluster.owner('den')
    player.press('fire', 5)
    await eventually('them to be counted', () => shotsOf(player) === 7)
    await cluster.kill([owner], REPORTED)
    await shoots(player, 8)
    await eventually('it to be seen after a kill', () => shotsOf(watcher, player.seat) === 8)
    expect([closed, isPlaying(watcher)]).toEqual([[], true])
    // Eight presses make only four effects, because the five presses in one tick share one.
    const ids = (): Set<string> => new Set(cluster.logged('effect').map(({ message }) => message))
    await eventually('all effects', () => ids().size === 4)
  },
  SLOW,
)

it(
  'players over WebRTC play on after a move and after a kill',
  async () => {
    const cluster = await RelayShards.start({ webrtc: true })
    const player = await cluster.join('den', cluster.named('a').status.url, { link: 'auto', preferWebRtc: true })
    const other = await cluster.join('den', cluster.named('b').status.url, { link: 'auto', preferWebRtc: true })
    const onWebRtc = () => eventually('WebRTC', () => [player, other].every(({ stats }) => stats.link === 'webrtc'))
    await onWebRtc()
    await cluster.settled(['den'])
    await shoots(player, 1)
    await cluster.move('den')
    await shoots(player, 2)
    await shoots(other, 1)
    await onWebRtc()
    await cluster.settled(['den'])
    await cluster.kill([cluster.owner('den')], REPORTED)
    await shoots(player, 3)
    await shoots(other, 2)
    await onWebRtc()
    expect([player.attributes.restored, player.stats.moves, other.stats.moves]).toEqual([2, 1, 1])
  },
  SLOW,
)

it(
  'on SIGTERM a shard moves its rooms away without players noticing, and gets rooms again after its restart',
  async () => {
    const cluster = await RelayShards.start()
    const rooms = Array.from({ length: 6 }, (_, at) => `den${at}`)
    const players = await Promise.all(rooms.map((room) => cluster.join(room)))
    await cluster.settled(rooms)
    const [player = await cluster.join('den0')] = players
    const seen: string[] = []
    for (const one of players) one.onConnection(({ state }) => seen.push(state))
    await shoots(player, 1)
    const owner = cluster.owner('den0')
    const fromMs = performance.now()
    expect(await owner.drain()).toEqual({ code: 0, signal: null })
    expect(performance.now() - fromMs).toBeLessThan(8_000)
    await cluster.settled(rooms)
    await shoots(player, 2)
    expect([seen, player.stats.moves]).toEqual([[], 1])
    const again = cluster.spawn(owner.name)
    await cluster.settled(rooms)
    expect(again.status.rooms).toEqual([])
    await eventually('it to get rooms', () => again.status.rooms.length > 0, 25_000)
    await cluster.settled(rooms)
    await shoots(player, 3)
    expect(seen).toEqual([])
  },
  SLOW,
)
