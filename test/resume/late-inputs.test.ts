/** A match resumes elsewhere during a player's stall. That costs at most one correction, and doubles nothing. */
import { joinOver } from '@tickmesh/client'
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { axis, defineGame, int, list, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { DevMatches } from '../../server/src/dev/dev-matches.ts'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'
import { START, scriptedMatch } from '../netcode/late-inputs-rig.ts'
import { hostsRig } from '../restart/hosts-rig.ts'

const LONG = { tags: ['long'] }
const count = int(-9_999, 9_999)

function minerGame({ inStep = () => {}, ...more } = {}) {
  return defineGame({
    id: 'miner',
    tickRate: 20,
    input: { run: axis(), dig: press({ gold: int(0, 99) }) },
    events: { dug: { gold: count } },
    commands: { dug: { gold: count } },
    entities: {
      hero: {
        fields: { x: count, bag: list(count, 8) },
        motion(hero, { run }) {
          hero.x += run
        },
        step(hero, { dig }, ctx) {
          ctx.move(hero)
          if (dig) hero.bag.push(dig.gold)
          if (dig) ctx.emit('dug', dig)
          if (dig) ctx.command('dug', dig)
          if (!ctx.predicting) inStep(hero, ctx)
        },
      },
      bank: { fields: { gold: count } },
    },
    ...more,
  })
}

function throwsAtSecondDig({ bag }) {
  if ([...bag].includes(2)) throw new Error('a mistake')
}

const miner = minerGame()
const rules = {
  upgrade: true,
  rests: false,
  onCreate: (room) => void room.spawn('bank'),
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  commands: {
    dug({ world }, { gold }) {
      world.bank.at(0).gold += gold
    },
  },
}

/** A player whose links stall. Links that it opens later do not. */
class Miner {
  input = { run: 0 }
  links = []
  /** The events that were played and not withdrawn. */
  heard = []
  options = { sample: () => this.input }
  tap = (link) => {
    this.links.push(new FrozenLink(false))
    return this.links.at(-1).tap(link)
  }

  /** Runs, turns and digs twice in a stall, which goes on. */
  async stall(room, run) {
    this.room = room
    room.onEvent('dug', ({ gold }) => this.heard.push(gold))
    room.onEventWithdrawn('dug', ({ gold }) => this.heard.splice(this.heard.indexOf(gold), 1))
    room.onFrame((view) => Object.assign(this, { drawnX: view.hero.ownedBy(1)?.x }))
    this.input = { run: 1 }
    await run(1_500)
    this.before = room.stats.ownCorrections
    for (const link of this.links) link.freeze()
    for (const gold of [1, 2]) {
      room.press('dig', { gold })
      this.input = { run: gold - 2 }
      await run(100)
    }
  }

  thaw() {
    for (const link of this.links) link.thaw()
  }

  expectFirstOnly(world) {
    const { x, bag } = world.hero.at(0)
    expect([[...bag], world.bank.at(0).gold, this.heard]).toEqual([[1], 1, [1]])
    expect(this.drawnX).toBeCloseTo(x, 1)
  }

  expectOnce(world, maxCorrections = 1) {
    const { x, bag } = world.hero.at(0)
    expect([[...bag], world.bank.at(0).gold, this.heard]).toEqual([[1, 2], 3, [1, 2]])
    expect(this.drawnX).toBeCloseTo(x, 1)
    expect(this.room.stats.ownCorrections - this.before).toBeLessThanOrEqual(maxCorrections)
  }
}

describe('in a cluster', LONG, () => {
  async function stalled(first = {}, next = first) {
    const versions = [first, next, next].map((more) => ({ game: miner, rules, rebalance: false, ...more }))
    const cluster = new SpectatedCluster(miner, versions)
    const player = new Miner()
    cluster.tapClient = player.tap
    await player.stall(await cluster.join(player.options), (ms) => cluster.run(ms))
    const core = () => cluster.owner.server.host.runner.roomNamed('main')
    const desyncs = () => cluster.rig.shards.flatMap(({ notes }) => notes).filter((note) => /differ|desync/i.test(note))
    return { cluster, player, core, desyncs }
  }
  const neverWaits = { options: () => ({ maxInputWaitMs: 0 }) }

  it.each([0, 45, 70, 500])('a standby takes over %i ms after the stall has ended', async (ms) => {
    const { cluster, player, core, desyncs } = await stalled({})
    player.thaw()
    await cluster.run(ms)
    cluster.kill(cluster.owner)
    await cluster.run(5_000)
    player.expectOnce(core().forRules.world, ms < 500 ? 1 : 0)
    expect(desyncs()).toEqual([])
  })

  it.each([
    ['both shards wait for late inputs', {}, {}],
    ['only the first shard does', {}, neverWaits],
    ['only the second shard does', neverWaits, {}],
  ])('the room migrates, and %s', async (_, first, next) => {
    const { cluster, player, core } = await stalled(first, next)
    expect(await cluster.move()).toBe('moved')
    player.thaw()
    await cluster.run(1_500)
    player.expectOnce(core().forRules.world, first === neverWaits ? 9 : 1)
    expect(player.room.client.lead.uplink.slotsAJitterPeak > 0).toBe(next !== neverWaits)
  })

  it.each(['fails over', 'migrates'])('a late press that always throws stays dropped when the room %s', async (how) => {
    const game = minerGame({ inStep: throwsAtSecondDig })
    const { cluster, player, core, desyncs } = await stalled({ game })
    player.thaw()
    await cluster.run(1_500)
    if (how === 'migrates') expect(await cluster.move()).toBe('moved')
    else cluster.kill(cluster.owner)
    await cluster.run(5_000)
    player.expectFirstOnly(core().forRules.world)
    expect([cluster.owner.server.host.runner.recovery.failures, desyncs()]).toEqual([0, []])
  })

  it('an upgrade waits for the late inputs, and runs them in their own ticks', async () => {
    const { cluster, player, core } = await stalled({}, { game: minerGame({ build: 'two' }) })
    const moving = cluster.begin()
    await cluster.run(100)
    const x = player.drawnX
    player.thaw()
    expect(await cluster.until(moving)).toBe('moved')
    const { hero, bank } = core().forRules.world
    expect([core().match.game.build, hero.at(0).x, [...hero.at(0).bag], bank.at(0).gold]).toEqual(['two', x, [1, 2], 3])
  })
})

describe('on a single server', () => {
  async function stalled(game, more) {
    const rig = hostsRig()
    const server = rig.start({ game, rules, ...more })
    const player = new Miner()
    const redial = async () => player.tap(await rig.dial())
    const options = { ...player.options, auth: 'ann', room: 'main', redial }
    const room = await rig.finish(joinOver(game, await redial(), rig.clientHost(), options))
    await player.stall(room, (ms) => rig.run(ms))
    return { rig, server, player, world: () => rig.route().host.rooms.get('main').world }
  }

  it('a restart from disk', LONG, async () => {
    const { rig, server, player, world } = await stalled(miner)
    await server.stop()
    rig.start({ game: miner, rules })
    await rig.run(2_000)
    player.expectOnce(world())
  })

  it.each([false, true])(
    'a late press that always throws is dropped alone (development: %s)',
    LONG,
    async (development) => {
      const { rig, player, world } = await stalled(minerGame({ inStep: throwsAtSecondDig }), { development })
      player.thaw()
      await rig.run(3_000)
      expect(rig.events().filter((event) => event.endsWith('-failed'))).toEqual(['step-failed'])
      player.expectFirstOnly(world())
    },
  )

  it('a button that waits after its throws does nothing in a late tick either', LONG, async () => {
    const { rig, player, world } = await stalled(minerGame({ inStep: throwsAtSecondDig }))
    const { hooks } = rig.route().host.runner.roomNamed('main').parts
    player.thaw()
    // After the sixth throw, the button waits for 1.6 s.
    while (hooks.failures.count < 6) {
      player.room.press('dig', { gold: 2 })
      await rig.run(250)
    }
    for (const link of player.links) link.freeze()
    player.room.press('dig', { gold: 3 })
    await rig.run(200)
    player.thaw()
    await rig.run(3_000)
    player.expectFirstOnly(world())
  })
})

describe('a crash file throws again', () => {
  const script = (tick) => ({ run: tick >= 0 && tick < 3 ? 1 : 0, dig: tick >= 0 && tick < 2 && { gold: 5 + tick } })
  const stateOf = ({ x, bag }, { tick }) => `x ${x}, bag ${[...bag]}, tick ${tick - START}`

  it.each([
    ['the first late tick', 'x 1, bag 5, tick 0'],
    ['a later one', 'x 2, bag 5,6, tick 1'],
    ['the present tick after them', 'x 3, bag 5,6, tick 7'],
  ])('after a throw in %s', async (_, state) => {
    let bug = state
    const inStep = (hero, ctx) => {
      if (stateOf(hero, ctx) === bug) throw new Error(`a mistake at ${bug}`)
    }
    const game = minerGame({ inStep })
    const files = []
    const crashFolder = { keep: (_room, _cause, report) => files.push(packCrash(report())) }
    const { stall, lab } = await scriptedMatch(game, rules, script, { server: { crashFolder, rewindsRooms: true } })
    await stall(-3, 6)
    await lab.runUntil(() => files.length > 0, 500)

    async function replay() {
      const lines = []
      const log = (line) => lines.push(line)
      const dev = new DevMatches(unpackCrash(files[0], 'match.crash'))
      const time = new VirtualScheduler()
      const timer = { nowMs: () => time.now(), wakeAt: (ms, run) => time.at(ms, run) }
      const { hostOptions } = dev.keep({ host: () => host, database: undefined, timer, log })
      const host = new RoomHost(game, rules, { timer, log, seed: 2, ...hostOptions })
      await dev.replay.open()
      const outcome = dev.replay.play()
      time.runUntil(300)
      return [await outcome, JSON.stringify(lines).includes(`a mistake at ${state}`)]
    }
    expect(await replay()).toEqual(['failed', true])
    bug = 'fixed'
    expect(await replay()).toEqual(['passed', false])
  })
})
