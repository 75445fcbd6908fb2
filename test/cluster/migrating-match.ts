/** A match with real clients on two shards, in virtual time. It moves from the first shard to the second like in a cluster. */
import { type ClientHost, joinThrough, type Room } from '@tickmesh/client'
import { RoomHost, type Rules } from '@tickmesh/server/host'
import { type Game, type InputSample, NetError, SeededRandom, type Shape } from '@tickmesh/shared'
import { createLinkPair, type EpochTriple, Impairment, type Link, VirtualScheduler } from '@tickmesh/shared/internal'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { NOT_OWNER } from '../../server/src/cluster/hosting/running-rooms.ts'
import { type Battery, batteryRules, makeBattery } from '../games/battery-game.ts'
import type { LateServer } from '../netcode/late-server.ts'

export interface MoveConditions {
  readonly seed: number
  readonly rttMs: number
  /** How much longer the round trip to the second shard is. */
  readonly fartherMs?: number
  /** How far the second shard believes cluster time to be ahead. Its ticks are due this much earlier. */
  readonly clockErrorMs?: number
  /** The time from the stop on the first shard until the second one has the room. Default: 1. */
  readonly handoffMs?: number
  /** False: datagrams instead of a WebSocket. */
  readonly ordered?: boolean
  /** True: clients choose their transport by the loss that they see. */
  readonly choosesLink?: boolean
  readonly loss?: number
  readonly players?: number
  /** False: clients do not know of the second shard, as with a single server. */
  readonly hasStandby?: boolean
  /** Lets a test stall the shards, and the process of the clients. */
  readonly processes?: Readonly<Record<'first' | 'second' | 'client', LateServer>>
}

/** What is played. `hands` returns the `sample` of one player. */
export interface Played<S extends Shape> {
  readonly game: Game<S>
  readonly rules: Rules<S>
  hands(seed: number): () => InputSample<S['inputs']>
}

export const BATTERY: Played<Battery> = {
  game: makeBattery(),
  rules: batteryRules,
  hands(seed) {
    const { sample } = pilot(seed, { fire: 0.06, rocket: 0.03 })
    return () => (({ aim: _aim, ...input }) => input)(sample())
  },
}

type TickRecord = Parameters<ReturnType<RoomHost<Battery>['runner']['openReplica']>['append']>[0]

const ROOM = 'main'
const FIRST_URL = 'ws://first'
const SECOND_URL = 'ws://second'
const SECOND_EPOCH: EpochTriple = [1, 2, 1]
/** Opening a secure WebSocket takes this many round trips. */
const DIAL_TRIPS = 3
const PLAYERS = 4

export class MigratingMatch<S extends Shape> {
  readonly players: Room<S>[] = []
  /** While this is true, the second shard gets no ticks. */
  isStandbyCutOff = false
  /** While this is false, clients cannot connect to either shard. */
  isReachable = true
  readonly #conditions: MoveConditions
  readonly #time = new VirtualScheduler()
  readonly #played: Played<S>
  readonly #first: RoomHost<S>
  readonly #second: RoomHost<S>
  readonly #records: TickRecord[] = []
  readonly #room
  readonly #replica
  readonly #firstLinks: Link[] = []
  #hasFailed = false
  #leadsToSecond = false
  #links = 0

  constructor(played: Played<S>, conditions: MoveConditions) {
    this.#played = played
    this.#conditions = conditions
    this.#first = this.#shard(0, conditions.processes?.first)
    this.#second = this.#shard(conditions.clockErrorMs ?? 0, conditions.processes?.second)
    const urls = conditions.hasStandby === false ? [] : [SECOND_URL]
    const standby = standbyStream((record) => this.isStandbyCutOff || this.#records.push(record), urls)
    this.#room = this.#first.runner.openRoom(ROOM, { epoch: [1, 1, 1], created: {}, standby })
    this.#replica = this.#second.runner.openReplica(this.#room.backup.keyframe())
  }

  async join(): Promise<void> {
    const { seed, players = PLAYERS, choosesLink } = this.#conditions
    const choice = choosesLink ? ({ link: 'auto', preferWebRtc: false } as const) : {}
    for (let n = 0; n < players; n++) {
      const options = { ...choice, room: ROOM, sample: this.#played.hands(seed * PLAYERS + n) }
      void joinThrough(
        this.#played.game,
        FIRST_URL,
        this.#page(),
        (url, { link }) => this.#dial(url, link),
        options,
      ).then((room) => this.players.push(room))
    }
    await this.#runUntil(() => this.players.length === players)
  }

  /** Lets the players connect to the second shard, and hands the room over right after a snapshot. It waits `patienceMs` for them. */
  async move(patienceMs = Number.POSITIVE_INFINITY): Promise<void> {
    const [from, to, room] = [this.#first.runner, this.#second.runner, this.#room]
    to.expectRoom(ROOM, this.#replica)
    room.notifier.announceMove(SECOND_URL)
    const untilMs = this.nowMs + patienceMs
    await this.#runUntil(() => to.arrived(ROOM) === this.players.length || this.nowMs > untilMs)
    await this.#runUntil(() => room.lifecycle.bestStopMs(this.#time.now()) <= this.#time.now())
    const { late } = room.lifecycle.stop()
    await this.run(this.#conditions.handoffMs ?? 1)
    to.restoreRoom(ROOM, { epoch: SECOND_EPOCH, created: {}, standby: standbyStream() }, this.#replica, late)
    await this.run(1)
    from.handOver(ROOM, { url: SECOND_URL, epoch: SECOND_EPOCH })
  }

  /** Like `move`, with `--ingress proxy`: the players reconnect afterwards, and the same URL then leads to the second shard. */
  async moveBehindProxy(): Promise<void> {
    const room = this.#room
    await this.#runUntil(() => room.lifecycle.bestStopMs(this.#time.now()) <= this.#time.now())
    const { late } = room.lifecycle.stop()
    await this.run(this.#conditions.handoffMs ?? 1)
    const start = { epoch: SECOND_EPOCH, created: {}, standby: standbyStream() }
    this.#second.runner.restoreRoom(ROOM, start, this.#replica, late)
    this.#leadsToSecond = true
    room.seats.redial(NOT_OWNER)
    this.#first.runner.dropRoom(ROOM, NOT_OWNER)
  }

  /** Ends the first shard without a word. After `afterMs`, the second one continues from its copy. */
  async fail(afterMs = 100): Promise<void> {
    this.#hasFailed = true
    this.cut()
    this.#first.close()
    this.#records.length = 0
    await this.run(afterMs)
    this.#replica.skipRest(this.nowMs)
    this.#second.runner.restoreRoom(ROOM, { epoch: SECOND_EPOCH, created: {}, standby: standbyStream() }, this.#replica)
  }

  /** Breaks all connections to the first shard. */
  cut(): void {
    for (const link of this.#firstLinks) link.close({ code: 'CONNECTION_LOST', message: 'the connection broke.' })
  }

  at(timeMs: number, run: () => void): void {
    this.#time.at(timeMs, run)
  }

  /** The second shard's copy of the room. */
  get copy() {
    return this.#replica
  }

  get second() {
    return this.#second
  }

  /** The room on the first shard. */
  get first() {
    return this.#room
  }

  get nowMs(): number {
    return this.#time.now()
  }

  /** The room on the second shard, once it runs there. */
  get room() {
    return this.#second.rooms.get(ROOM)
  }

  async run(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed++) {
      this.#time.runUntil(this.#time.now() + 1)
      for (const record of this.#records.splice(0)) {
        this.#replica.append(record)
        this.#replica.replay(Number.POSITIVE_INFINITY)
      }
      await Promise.resolve()
    }
  }

  async #runUntil(isDone: () => boolean): Promise<void> {
    for (let waitedMs = 0; !isDone(); waitedMs++) {
      if (waitedMs > 20_000) throw new Error(`this did not happen within 20 s of virtual time: ${isDone}`)
      await this.run(1)
    }
  }

  #shard(clockErrorMs: number, process?: LateServer): RoomHost<S> {
    const time = this.#time
    const timer = {
      nowMs: () => time.now(),
      wakeAt: (timeMs: number, run: () => void) => time.at(timeMs, process?.tapTimer(run) ?? run),
    }
    const clusterMs = () => time.now() + clockErrorMs
    return new RoomHost(this.#played.game, this.#played.rules, {
      timer,
      clusterMs,
      seed: this.#conditions.seed,
      log: () => {},
    })
  }

  #page(): ClientHost {
    const time = this.#time
    const random = new SeededRandom(this.#conditions.seed)
    return {
      now: () => time.now(),
      at: (timeMs, run) => time.at(timeMs, this.#conditions.processes?.client.tapTimer(run) ?? run),
      requestFrame: undefined,
      isAway: () => false,
      random: () => random.next(),
    }
  }

  async #dial(url: string, link?: string): Promise<Link> {
    const { seed, rttMs, fartherMs = 0, ordered = link !== 'webrtc', loss = 0, processes } = this.#conditions
    const isSecond = url === SECOND_URL || this.#leadsToSecond
    const tripMs = rttMs + (isSecond ? fartherMs : 0)
    await new Promise<void>((resolve) => this.#time.at(this.#time.now() + DIAL_TRIPS * tripMs, resolve))
    // Like a real standby, the second shard lets a client wait until it has the room.
    while (processes && isSecond && !this.room && !this.#room.notifier.isMigrating)
      await new Promise<void>((resolve) => this.at(this.nowMs + 10, resolve))
    const server = isSecond ? processes?.second : processes?.first
    for (const process of [server, processes?.client])
      if (process !== undefined) await new Promise<void>((resolve) => process.tapTimer(resolve)())
    if (!this.isReachable) throw new NetError('CONNECT_FAILED', `${url} does not answer.`, '')
    if (this.#hasFailed && !(isSecond && this.room)) throw new NetError('CONNECT_FAILED', `${url} has no room.`, '')
    const way = () =>
      new Impairment({
        seed: seed * 1_000 + this.#links++,
        delayMs: tripMs / 2,
        jitterMs: 1,
        jitterShape: 'uniform',
        loss,
      })
    const [near, far] = createLinkPair(this.#time, way(), way(), { ordered })
    if (link !== undefined) Object.assign(near, { kind: ordered ? 'websocket' : 'webrtc' })
    const shard = isSecond ? this.#second : this.#first
    shard.accept(server?.tapLink(far) ?? far)
    if (!isSecond) this.#firstLinks.push(far)
    return processes?.client.tapLink(near) ?? near
  }
}

function standbyStream(append: (record: TickRecord) => void = () => {}, urls: readonly string[] = []) {
  return { heldTick: Number.POSITIVE_INFINITY, urls, append, mayRest: true } as const
}
