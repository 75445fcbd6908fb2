/** A host in virtual time. It starts, stops and kills single servers with `keepMatches`, and routes clients to them. */
import { joinOver } from '@tickmesh/client'
import { NetError, SeededRandom } from '@tickmesh/shared'
import { createLinkPair, Impairment } from '@tickmesh/shared/internal'
import { Lab } from 'tickmesh/testing/advanced'
import { onTestFinished } from 'vitest'
import { CLUSTER_EVENTS } from '../../server/src/core/cluster-events.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { Saves } from '../../server/src/features/saves/saves.ts'
import { RESTART_MS } from '../../server/src/host/restart-persistence-api.ts'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { CrashLoopGuard } from '../../server/src/journal/crash-loop-guard.ts'
import { DeployHandover } from '../../server/src/journal/deploy-handover.ts'
import { RestartCoordinator } from '../../server/src/journal/restart-coordinator.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import { within } from '../../server/src/journal/timeouts.ts'
import { SimDatabase } from '../simulation/src/sim-database.ts'
import { SimDisk } from '../simulation/src/sim-disk.ts'
import { CoinCensus } from './coin-census.ts'
import { coinGame, coinRules } from './coin-game.ts'

const sqlite = await loadSqlite()
/** How long a real server waits for its folder to close. */
const CLOSE_MS = 200

export const HOSTS = {
  'a volume': {},
  'a volume and PostgreSQL': { sharesDatabase: true },
  'PostgreSQL alone': { sharesDatabase: true, hasVolume: false },
}

/** A server runs the simulation's coin game, unless it gets another. The database then counts coins after each transaction. */
export function hostsRig({ seed = 1, sharesDatabase = false, hasVolume = true, keepsMatches = true } = {}) {
  let hasCoins = false
  const census = new CoinCensus(5)
  const count = census.count.bind(census)
  census.count = (rows) => (hasCoins ? count(rows) : { doubled: [], missing: [] })
  const lab = new Lab({ seed, game: coinGame, rules: coinRules() })
  const time = lab.scheduler
  const random = new SeededRandom(seed)
  const entropy = () => random.uint32()
  const [violations, lines, servers] = [[], [], []]
  const invariants = { accuse: (...what) => violations.push(what.join(': ')) }
  const around = { time, invariants, trace: { add() {} }, rules: { saves: { store: (store) => store } } }
  const database = new SimDatabase(sqlite, census, around, random)
  onTestFinished(() => database.close())
  const [volumes, outages] = [[], new Set()]

  /** `line` wraps the server's connection to the database. With `volumeOf`, it gets the volume of that earlier server. */
  function start({
    game = coinGame,
    rules = coinRules(),
    line = (store) => store,
    volumeOf,
    wrapDisk = (calls) => calls,
    ...options
  } = {}) {
    hasCoins = game === coinGame
    const index = servers.length
    volumes.push({ id: `v${index}`, files: new Map(), note: { crashes: 0 } })
    const disk = volumes[volumeOf?.index ?? (hasVolume ? 0 : index)]
    volumes[index] = disk
    const startedMs = time.now()
    const server = {
      index,
      files: disk.files,
      volume: disk,
      links: [],
      isAlive: true,
      kill() {
        server.isAlive = false
        for (const link of server.links) link.close({ code: 'CONNECTION_LOST', message: '' })
      },
    }
    const alive = (run) => server.isAlive && run()
    const log = (line) => void alive(() => lines.push(line))
    // Each process has a clock of its own.
    const timer = {
      nowMs: () => time.now() - startedMs,
      wakeAt: (ms, run) => time.at(ms + startedMs + 1e-6, () => alive(run)),
    }
    const linked = line(database.link({ index, accept: alive }))
    function ask(name, given, done) {
      const { fate } = [...outages].find(({ requests, of = server }) => of === server && requests.test(name)) ?? {}
      if (fate === 'refused') done({ ok: false, problem: 'the connection broke' })
      else if (fate !== 'lost') linked.ask(name, given, fate === 'unanswered' ? () => {} : done)
    }
    const store = { ask: (...asked) => alive(() => ask(...asked)) }
    const saves = new Saves({ store, timer, log, entropy, passesWorlds: !keepsMatches })
    const wallMs = () => time.now()
    const user = { timer, entropy, isAlive: () => server.isAlive, beforeWrite: (what) => rig.beforeWrite(server, what) }
    const note = (event, message) => log({ level: CLUSTER_EVENTS[event], event, message })
    const journals = new RestartJournals('.', note, {
      disk: wrapDisk(new SimDisk(disk.files, user).calls),
    })
    const stack = []
    let blame = (_culprit) => {}
    const reporter = {
      running: (id) => void (id === undefined ? stack.pop() : stack.push(id)),
      watch(guard) {
        blame = guard
        return () => {}
      },
      trace() {},
    }
    /** Like `process.exit`: blames the code that runs. */
    server.exit = () => {
      blame(stack.at(-1))
      server.kill()
    }
    const keeper = new RestartCoordinator({
      ...{ timer, log, wallMs, host: () => host, database: saves.database },
      journals,
      crashes: new CrashLoopGuard(
        disk.note,
        (note) => alive(() => Object.assign(disk, { note })),
        timer,
        reporter,
        options.codeHash,
      ),
      handover: sharesDatabase
        ? new DeployHandover(saves.database, timer, 'game', { volume: disk.id, startedMs, code: options.codeHash })
        : undefined,
    })
    const kept = keepsMatches && { keeper, restartMs: RESTART_MS, clusterMs: wallMs }
    const host = new RoomHost(game, rules, {
      timer,
      log,
      entropy,
      saves,
      // A visitor has no account.
      authenticate: ({ auth }) => (auth === 'visitor' ? {} : auth),
      ...kept,
      ...options,
    })
    const unlessKilled = async (promise) => server.isAlive && rig.finish(promise(), () => !server.isAlive)
    Object.assign(server, {
      ...{ host, keeper, journals },
      /** Notes on the volume that the match in this room has crashed the process so many times. */
      blame(room, times) {
        const culprits = Array(times).fill(host.runner.roomNamed(room).parts.hooks.lateCalls.matchId)
        if (times > 0) disk.note = { crashes: 2, room, culprits }
      },
      /** Returns how long the server took. */
      async stop(withinMs) {
        const fromMs = time.now()
        await unlessKilled(() => keeper.stop(withinMs).then(() => within(timer, CLOSE_MS, journals.close())))
        alive(() => host.close())
        await unlessKilled(() => host.finished())
        server.kill()
        return time.now() - fromMs
      },
    })
    servers.push(server)
    return server
  }

  async function dial() {
    const server = rig.route()
    if (!server.isAlive) throw new NetError('CONNECT_FAILED', 'no server listens.')
    const [near, far] = createLinkPair(time, new Impairment({ delayMs: 20 }), new Impairment({ delayMs: 20 }), {
      ordered: true,
    })
    server.links.push(far)
    server.host.accept(far)
    return near
  }

  const rig = {
    ...{ time, random, database, violations, lines, start, dial },
    clientHost: () => ({ ...lab.clientHost(), random: () => random.next() }),
    route: () => servers.at(-1),
    /** Called before a server changes its disk. A test may replace this, and kill the server. */
    beforeWrite(_server, _what) {},
    events: () => lines.map(({ event }) => event),
    messagesOf: (event) => lines.filter((line) => line.event === event).map(({ message }) => message),
    errors: () => lines.filter(({ level }) => level === 'error'),
    timer: { nowMs: () => time.now(), wakeAt: (ms, run) => time.at(ms, run) },
    sleep: (ms) => new Promise((resolve) => time.at(time.now() + ms, resolve)),
    /** The database's `requests` are `lost`, `refused` or `unanswered`, for one server or all. Returns what ends that. */
    outage(fate, requests = /./, of = undefined) {
      const outage = { fate, requests, of }
      outages.add(outage)
      return () => void outages.delete(outage)
    },
    /** Asks the database, as an operator would. */
    async ask(name, given) {
      const store = database.link({ index: 0, accept: (run) => run() })
      return (await rig.finish(new Promise((done) => store.ask(name, given, done)))).result
    },
    /** Rooms that two servers run at this moment. */
    doubled() {
      const ids = servers.flatMap(({ host, isAlive }) => (isAlive ? [...host.runner.rooms.keys()] : []))
      return ids.filter((id, at) => ids.indexOf(id) !== at)
    },
    /** Returns how long it took. */
    async run(maxMs, isDone = () => false) {
      const fromMs = time.now()
      while (time.now() < fromMs + maxMs && !isDone()) {
        time.runUntil(time.now() + 10)
        for (let turn = 0; turn < 10; turn++) await Promise.resolve()
        if (keepsMatches && rig.doubled().length > 0) violations.push(`${rig.doubled()} runs twice`)
      }
      return time.now() - fromMs
    },
    async finish(promise, isGivenUp = () => false) {
      let isDone = false
      void Promise.allSettled([promise]).then(() => {
        isDone = true
      })
      await rig.run(60_000, () => isDone || isGivenUp())
      if (isGivenUp()) return undefined
      if (!isDone) throw new Error('this did not finish within a minute')
      return promise
    },
    enter: async (auth, room, game = coinGame, options = {}) =>
      joinOver(game, await dial(), rig.clientHost(), { auth, room, redial: dial, ...options }),
    join: (...given) => rig.finish(rig.enter(...given)),
    /** Joins. `closed` gets the code with which the client ends. */
    async player(...given) {
      const client = await rig.join(...given)
      const request = (name) => client.request(name, {}, { timeoutMs: 120_000 })
      const player = {
        client,
        ask: (name) => rig.finish(request(name)),
        /** Does not wait. Returns a list that gets `answered`, or the code of the error. */
        begin(name) {
          const outcomes = []
          const note = ({ code = 'answered' }) => outcomes.push(code)
          request(name).then(note, note)
          return outcomes
        },
      }
      client.onClose(({ code }) => Object.assign(player, { closed: code }))
      return player
    },
  }
  return rig
}
