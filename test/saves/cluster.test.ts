/** Characters and lasting worlds on three shards, in virtual time. */
import { defineCharacter } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import type { TickRecord } from '../../server/src/room/match/standby-stream.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { type RestartedShard, RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'
import { coinsIn, drop, GoldAuditor, purse, type TownRoom, type TownRules, town, townGame, townRules } from './town.ts'

const newer = defineCharacter({ initial: { gold: 10 }, migrations: [(old: object) => ({ ...old, isNew: true })] })

class Cluster {
  rig: RestartRig
  readonly watch = new GoldAuditor()
  readonly #memory = new MemoryStore(() => this.rig.time.now())
  readonly #dead = new Set<RestartedShard>()
  readonly #rules: TownRules

  constructor(rules: TownRules, others: TownRules = {}, game = town) {
    this.#rules = { ...townRules, upgrade: true, ...rules }
    this.rig = this.start(others, game)
    this.rig.run(5_000)
  }

  start(others: TownRules = {}, game = town): RestartRig {
    const first = { game: town, rules: this.#rules, store: this.watch.tap(this.#memory) }
    const next = { ...first, game, rules: { ...this.#rules, ...others } }
    this.rig = new RestartRig(0, [first, next, next])
    return this.rig
  }

  get owner(): RestartedShard {
    const owner = this.rig.shards.find((shard) => !this.#dead.has(shard) && shard.rooms.epochOf('main') !== undefined)
    if (owner === undefined) throw new Error(`the room runs nowhere\n${this.rig.describe()}`)
    return owner
  }

  get room(): TownRoom {
    return this.owner.server.host.rooms.get('main') as unknown as TownRoom
  }

  /** Opens the room on the first shard that lives. */
  open(): void {
    const [first] = this.rig.shards.filter((shard) => !this.#dead.has(shard))
    for (const shard of this.rig.shards) shard.isFull = shard !== first
    first?.call((node, nowMs) => node.rooms.create({ id: 'main', version: node.versions.own }, nowMs, () => {}))
    this.rig.run(300)
  }

  async join() {
    const { server } = this.owner
    const client = server.connect()
    client.hello({ room: 'main', auth: 'ann', level: [town.level?.pack({ name: 'square' }).hash, 1_000] })
    this.rig.run(5)
    await new Promise(setImmediate)
    this.rig.run(200)
    server.play([client], 5)
    expect(client.closed).toBeUndefined()
    return client
  }

  async play(character = purse): Promise<this> {
    this.open()
    await this.join()
    drop(this.room, 3, character)
    this.rig.run(50)
    return this
  }

  kill(): void {
    const { owner } = this
    this.#dead.add(owner)
    this.rig.stop(owner)
  }

  move(waitMs = 500): string[] {
    const outcomes: string[] = []
    const to = this.rig.shards.find((shard) => shard !== this.owner)?.node.life ?? ''
    this.owner.call((node, nowMs) => node.moves.move('main', to, nowMs, (outcome) => outcomes.push(outcome)))
    for (let n = 0; n < 120 && outcomes.length === 0; n++) this.rig.run(100)
    this.rig.run(waitMs)
    return outcomes
  }
}

/** Each of these runs one case with `lasting`, and the other without. */

describe.each([false, true])('with lasting: %s', (lasting) => {
  /** The room still has the first drop, and saves another one. */
  function expectGoesOn({ room, rig, watch }: Cluster, character = purse) {
    drop(room, 1, character)
    void room.save()
    rig.run(300)
    expect([coinsIn(room), watch.gold]).toEqual([[3, 1], 6])
    if (lasting) expect(watch.totals).toEqual([10])
  }

  it.each(['requests', 'answers'] as const)(
    'a standby continues a save whose %s were lost',
    { tags: ['long'] },
    async (loses) => {
      const cluster = await new Cluster({ lasting }).play()
      cluster.watch.loses = loses
      void cluster.room.save()
      cluster.rig.run(100)
      cluster.kill()
      cluster.watch.loses = 'nothing'
      cluster.rig.run(5_000)
      expect(cluster.watch.gold).toBe(7)
      expectGoesOn(cluster)
    },
  )

  it.each<[string, typeof town]>([
    ['a planned move', town],
    ['an upgrade', townGame({ build: 'two', mostWorth: 99 })],
  ])('%s carries unsaved changes, and migrates the characters', { tags: ['long'] }, async (_, game) => {
    // The coin was made of a character's gold, and the migration leaves its worth right.
    const next = { character: newer, upgrade: { keepCopies: true } }
    const cluster = await new Cluster({ lasting }, next, game).play()
    // After an upgrade, the room waits for its pages to reload.
    expect(cluster.move(game === town ? 500 : 10_500)).toEqual(['moved'])
    expect(cluster.watch.rows.get('player:main:ann')).toMatchObject({ version: 1, data: '{"gold":7,"isNew":true}' })
    expectGoesOn(cluster, newer)
  })

  it.each([town, townGame({ build: 'two' })])(
    'a shard of build $build with older characters gets no match',
    { tags: ['long'] },
    async (game) => {
      const cluster = await new Cluster({ lasting, character: newer }, { character: purse }, game).play(newer)
      const epoch = cluster.owner.rooms.epochOf('main')
      expect(cluster.move()).not.toContain('moved')
      expect(cluster.owner.rooms.epochOf('main')).toEqual(epoch)
      expect(cluster.rig.shards.flatMap(({ notes }) => notes).join()).toContain('characters have version 1')
      expectGoesOn(cluster, newer)
    },
  )

  it('a match stays if a migration fails on the next shard', { tags: ['long'] }, async () => {
    const character = defineCharacter({ initial: {}, migrations: [() => JSON.parse('{')] })
    const cluster = await new Cluster({ lasting }, { character }).play()
    expect(cluster.move()).not.toContain('moved')
    expectGoesOn(cluster)
  })

  it('a journal continues the run, without half of a change between two ticks', { tags: ['long'] }, async () => {
    const cluster = await new Cluster({ lasting }).play()
    drop(cluster.room, 2)
    restart(cluster, keyframeOf(cluster))
    expectGoesOn(cluster)
  })

  it('a journal that is older than the database writes nothing, and the player joins again', {
    tags: ['long'],
  }, async () => {
    const cluster = await new Cluster({ lasting }).play()
    const keyframe = keyframeOf(cluster)
    drop(cluster.room, 2)
    cluster.owner.server.host.close()
    // The last save waits until the standby has the end.
    cluster.rig.run(1_500)
    restart(cluster, keyframe)
    cluster.open()
    expect((await cluster.join()).welcome?.seat).toBe(1)
    expect([coinsIn(cluster.room), cluster.watch.gold]).toEqual([lasting ? [3, 2] : [], 5])
  })
})

function keyframeOf({ owner }: Cluster) {
  return owner.server.host.runner.roomNamed('main')?.backup.keyframe('for-restart')
}

function restart(cluster: Cluster, keyframe: ReturnType<typeof keyframeOf>, ms = 8_000): void {
  const rig = cluster.start()
  if (keyframe !== undefined) rig.shards[0]?.journals.put('main', { keyframe, records: [] })
  rig.run(ms)
}

async function asleep(): Promise<Cluster> {
  const cluster = await new Cluster({}).play()
  cluster.room.close()
  cluster.rig.run(500)
  return cluster
}

it.each([0, 2_000])(
  'a standby continues a room %i ms after its last player has left',
  { tags: ['long'] },
  async (ms) => {
    const cluster = new Cluster({ lasting: false })
    cluster.open()
    const client = await cluster.join()
    drop(cluster.room, 3)
    client.control({ t: 'leave' })
    cluster.rig.run(100 + ms)
    cluster.kill()
    for (let n = 0; n < 50 && !cluster.rig.describe().includes('room-taken-over'); n++) cluster.rig.run(100)
    await cluster.join()
    drop(cluster.room, 1)
    cluster.rig.run(2_500)
    expect([coinsIn(cluster.room), cluster.watch.gold]).toEqual([[3, 1], 6])
  },
)

it('standbys and journals follow a room that wakes', async () => {
  const cluster = await asleep()
  const records: TickRecord[] = []
  for (const { journals } of cluster.rig.shards) journals.record = (_, record) => void records.push(record)
  await cluster.play()
  cluster.kill()
  cluster.rig.run(5_000)
  expect([coinsIn(cluster.room), cluster.watch.gold, cluster.watch.totals]).toEqual([[3, 3], 4, [10]])
  expect([records[0]?.hasNewLevel, cluster.rig.describe().includes('differ')]).toEqual([true, false])
})

it.each(['the next join', 'its journal'])(
  'a room whose shard dies while it waits for its world wakes by %s',
  { tags: ['long'] },
  async (by) => {
    const cluster = await asleep()
    cluster.watch.loses = 'requests'
    cluster.open()
    const keyframe = keyframeOf(cluster)
    cluster.kill()
    cluster.watch.loses = 'nothing'
    if (by === 'its journal') restart(cluster, keyframe, 0)
    else {
      cluster.rig.run(5_000)
      cluster.open()
    }
    const isAwake = () => cluster.rig.shards.some(({ server }) => (server.host.rooms.get('main')?.tick ?? 0) > 0)
    for (let n = 0; n < 80 && !isAwake(); n++) cluster.rig.run(100)
    expect(coinsIn(cluster.room)).toEqual([3])
  },
)
