/** What survives when real shards without journals are killed while SDK players are in their rooms. */
import { expect, it } from 'vitest'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { RelayShards } from './outlive/relay-shards.ts'
import { isPlaying, shoots, shotsOf } from './outlive/shots.ts'

const SLOW = 240_000
const REPORTED = { isReported: true }

it(
  'when two of three shards are killed and come back, all matches of which the survivor has the room or a copy continue',
  async () => {
    const cluster = await RelayShards.start()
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
  'WebRTC players, a spectator and effects survive a move and a kill, in a game with interest that is not deterministic',
  async () => {
    const cluster = await RelayShards.start({ webrtc: true })
    const byWebRtc = (shard: string) =>
      cluster.join('den', cluster.named(shard).status.url, { link: 'auto', preferWebRtc: true })
    const [player, other, watcher] = [await byWebRtc('a'), await byWebRtc('b'), await cluster.watch('den')]
    const closed: string[] = []
    watcher.onClose(({ code, message }) => closed.push(`${code} ${message}`))
    async function allSee(shots: number): Promise<void> {
      await shoots(player, shots)
      await eventually(`shot ${shots} to be seen`, () =>
        [other, watcher].every((room) => shotsOf(room, player.seat) === shots),
      )
      await eventually('WebRTC', () => [player, other].every(({ stats }) => stats.link === 'webrtc'))
      await cluster.settled(['den'])
    }
    await allSee(1)
    await cluster.move('den')
    await allSee(2)
    await shoots(other, 1)

    const owner = cluster.owner('den')
    player.press('fire', 5)
    await eventually('them to be counted', () => shotsOf(player) === 7)
    await cluster.kill([owner], REPORTED)
    await allSee(8)
    await shoots(other, 2)
    expect([closed, isPlaying(watcher)]).toEqual([[], true])
    expect([player.attributes.restored, player.stats.moves, player.stats.failovers]).toEqual([2, 1, 1])
    expect(cluster.logged('cluster-replay-differs')).toEqual([])
    // Ten presses make only six effects, because the five presses in one tick share one.
    await eventually('all effects', () => new Set(cluster.logged('effect').map(({ message }) => message)).size === 6)
  },
  SLOW,
)
