/**
 * Plays one or two real matches with real clients during a simulation, and checks them at the end: nothing lost,
 * nothing applied twice, all players connected and in the same state as the server.
 */

import { RoomHost } from '@tickmesh/server/advanced'
import type { MoveOutcome } from '@tickmesh/server/cluster'
import type { CloseReason, Game } from '@tickmesh/shared'
import { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import type { Invariants } from '../invariants.ts'
import type { Machine } from '../machine.ts'
import type { Trace } from '../trace.ts'
import { BUILDS, type BuildName, markOf } from './builds.ts'
import { ClientConnections } from './client-connections.ts'
import type { Match } from './match.ts'
import { matchWitness } from './match-witness.ts'
import { Matches } from './matches.ts'
import { Outside } from './outside.ts'
import type { HostGround, PlayGround, RoomWitness } from './play-ground.ts'
import { SimPlayer } from './player.ts'
import {
  makeTally,
  miscounted,
  type Tally,
  type TallyWitness,
  TICK_RATE,
  tallyRules,
  tallyText,
  tallyWorld,
} from './tally-game.ts'

export interface PlayOptions {
  readonly time: VirtualScheduler
  readonly trace: Trace
  readonly network: SimulatedNetwork
  readonly invariants: Invariants
  readonly machines: readonly Machine[]
  readonly shards: number
  readonly isPlayed: boolean
  readonly hasFaults: boolean
  /** If true, players mostly wait, and the rooms' timer is slow. So the rooms rest. */
  readonly isCalm: boolean
  /** True if the machines' clocks run several percent too fast or too slow. */
  readonly wildClocks: boolean
}

export interface PlayCounts {
  readonly playedRooms: number
  readonly matches: number
  readonly matchesLost: number
  readonly ticksHeld: number
  readonly inputsAccepted: number
  readonly inputsLost: number
  readonly inputsTwice: number
  readonly hashMismatches: number
  readonly failovers: number
  readonly effects: number
  readonly effectsRepeated: number
  /** How often a match lost ticks because its shard died and no other shard had a complete copy. */
  readonly setBacks: number
  readonly moves: number
  /** How often a move to another shard failed, so that the old owner continued the match. */
  readonly movesReturned: number
  /** How often an operator asked for a move that then did not happen. */
  readonly movesNotDone: number
  /** How often a room has skipped ticks because it rested, and how many. */
  readonly rests: number
  readonly ticksSkipped: number
  /** How often another shard has continued a resting room. */
  readonly restsTakenOver: number
  readonly joins: number
  readonly reconnects: number
}

const PLAYERS = 2
/** A client's tick may differ from its room's by this many. */
const FAR_TICKS = 30
const FIRST_JOIN_MS = 1_500
const BEAT_MS = 450
const CALM_BEAT_MS = 7_450

export class Play implements PlayGround {
  readonly game: Game<Tally>
  readonly matches: Matches
  readonly witness: RoomWitness
  readonly lines: ClientConnections
  readonly players: SimPlayer[] = []
  readonly rooms: readonly string[]
  readonly moves: Record<MoveOutcome, number> = { moved: 0, refused: 0, aborted: 0, unknown: 0 }
  readonly beatMs: number
  readonly #options: PlayOptions
  readonly #games: ReadonlyMap<BuildName | undefined, Game<Tally>>
  readonly #outside: Outside
  #replayed: { ticks: number; mismatches: number } | undefined

  constructor(options: PlayOptions, random: SeededRandom) {
    this.#options = options
    this.beatMs = options.isCalm ? CALM_BEAT_MS : BEAT_MS
    const { time, network, invariants, machines, shards } = options
    const rate = random.next() < 0.5 ? 10 : 20
    this.game = makeTally(rate)
    this.#games = new Map(BUILDS.map((build) => [build, makeTally(rate, build)]))
    this.matches = new Matches(
      invariants,
      (room, match) => this.#standbysOf(room, match),
      (room) => {
        for (const player of this.players) if (player.roomId === room) player.setBack()
      },
    )
    this.witness = matchWitness(this.matches)
    const rooms = random.next() < 0.4 ? ['match-1', 'match-2'] : ['match-1']
    this.rooms = options.isPlayed ? rooms : []
    this.#outside = new Outside(new SeededRandom(random.uint32()), (room, id, number) =>
      this.matches.tookEffect(room, id, number),
    )
    this.lines = new ClientConnections({
      network,
      time,
      machineAt: (url) => machines.find(({ self }) => self.url === url),
    })
    const ground = {
      time,
      invariants,
      shards,
      note: (event: string, what: string) => options.trace.add(time.now(), event, -1, what),
      hasFaults: options.hasFaults,
      isCalm: options.isCalm,
      matchOf: (room: string) => this.matches.of(room),
      pageOf: (shard: number) => this.gameOf(machines[shard]?.build),
      lines: this.lines,
      urlOf: (shard: number) => machines[shard]?.self.url ?? '',
      placeLost: (player: SimPlayer, reason: CloseReason) => this.#placeLost(player, reason),
    }
    for (const room of this.rooms) {
      for (let n = 1; n <= PLAYERS; n++) this.players.push(new SimPlayer(`player ${n}`, room, random.uint32(), ground))
    }
    for (const player of this.players) player.start(FIRST_JOIN_MS * (0.5 + random.next()))
  }

  gameOf(build: BuildName | undefined): Game<Tally> {
    return this.#games.get(build) ?? this.game
  }

  get places(): number[] {
    return this.players.map(({ place }) => place)
  }

  openHost({ machine: { build }, options, onTick }: HostGround): RoomHost<Tally> {
    const witness: TallyWitness = {
      beatMs: this.beatMs,
      effect: (effect) => this.#outside.carryOut(effect, options.timer),
      ticks: ({ id, world }) => {
        onTick(id)
        for (const { mark } of world.table)
          if (mark !== markOf(build))
            this.#options.invariants.accuse(
              'room runs without being converted',
              `${id}: state of build ${mark} on ${build}`,
            )
      },
    }
    return new RoomHost<Tally>(this.gameOf(build), tallyRules(witness, build), options)
  }

  /**
   * Makes all players stop pressing and sending messages. Presses and messages that are on the way may still arrive.
   */
  rest(): void {
    for (const player of this.players) player.rest()
  }

  /** Called when a player has lost its seat. That is right if the whole match is lost, and otherwise a bug. */
  #placeLost({ name, roomId }: SimPlayer, { code, message }: CloseReason): void {
    const match = this.matches.of(roomId)
    // If the player belongs to an earlier match in the same room, it is right that it loses its seat.
    if (match === undefined || match.over !== undefined || this.#isNewer(match)) return
    const owner = this.#ownerOf(roomId)
    if (owner === undefined || this.#isLeftBehind(owner)) return this.matches.lost(roomId, match.epoch)
    this.#options.invariants.accuse('player lost its seat', `${roomId} ${name}: ${code}: ${message}`)
  }

  /** Whether a shard has no lease, and others have founded a new cluster. Then its rooms can never run again. */
  #isLeftBehind({ process }: Machine): boolean {
    if (process === undefined || process.node.mayAct(process.machine.clock.localMs)) return false
    const generation = process.node.view?.generation ?? Number.POSITIVE_INFINITY
    return this.#options.machines.some((other) => (other.process?.node.view?.generation ?? 0) > generation)
  }

  #isNewer(match: Match): boolean {
    return this.matches.all.some((other) => other !== match && other.room === match.room)
  }

  /**
   * Finds a shard that could continue the match: it is a member of the cluster, has a lease, and its copy has all ticks
   * that are final.
   */
  #standbysOf(room: string, { committedTick, epoch }: Match): string | undefined {
    for (const { process, index } of this.#options.machines) {
      const stoppedAfter = process?.played.hasStopped(room) ? process.played.host.rooms.get(room)?.tick : undefined
      if (
        stoppedAfter !== undefined &&
        stoppedAfter >= committedTick &&
        process?.node.mayAct(process.machine.clock.localMs)
      )
        return `shard ${index} has stopped it after tick ${stoppedAfter}`
      const held = process?.node.standby.held.get(room)
      if (held?.isHolder !== true || held.tick < committedTick || process === undefined) continue
      const { view: membership } = process.node
      const isMember = membership?.members.some(({ life: shardId }) => shardId === process.life) === true
      const isOf = held.epoch.view === epoch.view && held.epoch.k === epoch.k
      if (isMember && isOf && process.node.mayAct(process.machine.clock.localMs))
        return `shard ${index} has a copy up to tick ${held.tick}`
    }
    return undefined
  }

  /** Lists what is wrong with the matches. Call it after the cluster has recovered. */
  whatIsWrong(): string[] {
    const wrong: string[] = []
    for (const player of this.players) this.#lookAtPlayer(player, wrong)
    for (const room of this.rooms) this.#lookAtRoom(room, wrong)
    return wrong
  }

  /**
   * Returns how many players find their room full while it keeps a seat for a join that never finished. That happens
   * if an owner fails between a join and its welcome. The next owner cannot know that, and waits for the grace time.
   */
  waitingForSeats(): number {
    return this.players.filter(({ room, roomId, joinError }) => {
      if (room !== undefined || !joinError.startsWith('ROOM_FULL')) return false
      const seated = this.#ownerOf(roomId)?.process?.played.host.runner.roomNamed(roomId)?.seats.players ?? []
      return seated.some(({ away, id }) => away && !this.players.some(({ ids }) => ids.has(id)))
    }).length
  }

  #ownerOf(room: string): Machine | undefined {
    return this.#options.machines.find(({ process }) => process?.played.running.has(room) === true)
  }

  #lookAtPlayer(player: SimPlayer, wrong: string[]): void {
    const { roomId, room, counts } = player
    const { presses, unconfirmed, sent, surelySent, told } = counts
    const who = `${roomId} ${player.name}`
    const core = this.#ownerOf(roomId)?.process?.played.host.runner.roomNamed(roomId)
    if (room === undefined || !room.open) wrong.push(`${who} has not joined: ${player.joinError}`)
    else if (core === undefined) wrong.push(`no shard runs ${roomId}`)
    else if (room.connection.state !== 'connected')
      wrong.push(`${who} is not connected: ${room.connection.reason?.code}`)
    else {
      const { serverTick, droppedPresses } = room.stats
      const refusedPresses = this.#refused(player)
      const { tick } = core.forRules
      if (tick - serverTick > FAR_TICKS) wrong.push(`${who} is at tick ${serverTick}, but the room at ${tick}`)
      // A resting client counts ticks by its own clock, so it gets ahead of a shard whose clock is far too slow.
      const mayBeAt = tick + (this.#options.wildClocks && core.time.handle.restedTick >= 0 ? FAR_TICKS : 0)
      // A resting room stores the snapshots of skipped ticks only when it wakes up.
      const ints = core.match.history.find(serverTick <= mayBeAt ? Math.min(serverTick, core.match.tick) : serverTick)
      if (ints === undefined) return void wrong.push(`${who} is at tick ${serverTick}, which ${roomId} does not have`)
      const [truth, seen] = [tallyText(tallyWorld(core.match.sim.world, ints)), tallyText(room.debug.server)]
      if (truth !== seen)
        wrong.push(`${who} has another state of tick ${serverTick}: ${seen}, but the server has ${truth}`)
      for (const own of room.debug.server.player) {
        if (own.owner !== room.seat || player.wasSetBack) continue
        const most = presses - droppedPresses
        if (own.fires > most || own.fires < most - refusedPresses - unconfirmed)
          wrong.push(
            `${who}: ${own.fires} of ${presses} presses were applied, ${refusedPresses} refused, ${droppedPresses} dropped, ${unconfirmed} unconfirmed at a reload`,
          )
        if (own.said > sent || own.said < surelySent || own.outOfTurn > 0)
          wrong.push(`${who}: ${own.said} of ${sent} messages were applied in order, ${own.outOfTurn} out of order`)
        if (own.told !== told) wrong.push(`${who} received ${told} of ${own.told} messages`)
        const waves = room.players.get(room.seat)?.attributes.waves ?? 0
        if (waves > counts.waves || (waves < counts.waves && !counts.isReloaded))
          wrong.push(`${who}: ${waves} of ${counts.waves} waves were applied`)
        if (counts.isReloaded) continue
        // Each `fired` event carries the number of its press. After a reconnect, or a late or refused press, the client
        // may have counted wrongly. So the events of such players are not checked.
        if (room.stats.eventTicksUntold > 0 || refusedPresses + room.stats.lateInputs + room.stats.reconnects > 0)
          continue
        for (let n = 1; n <= own.fires; n++) {
          const times = player.timesShown(`fired ${room.seat} ${own.joined} ${n}`)
          if (times !== 1)
            wrong.push(`${who} saw the event of press ${n} of ${own.fires} ${times} times, instead of once`)
        }
      }
    }
  }

  /** Returns how many of the player's presses were refused. The player itself may not know of all of them. */
  #refused({ room, roomId, counts }: SimPlayer): number {
    if (room === undefined) return 0
    return Math.max(counts.refused + room.stats.refusedPresses, this.matches.of(roomId)?.refusedIn(room.seat) ?? 0)
  }

  #lookAtRoom(room: string, wrong: string[]): void {
    const match = this.matches.of(room)
    const owner = this.#ownerOf(room)?.process
    const core = owner?.played.host.runner.roomNamed(room)
    if (match === undefined || core === undefined || owner === undefined)
      return void wrong.push(`${room} is not running`)
    const tick = core.match.tick
    const ints = core.match.history.find(tick)
    if (ints === undefined) return void wrong.push(`${room} has no snapshot of tick ${tick}`)
    const world = tallyWorld(core.match.sim.world, ints)
    for (const problem of miscounted(world)) wrong.push(`${room}: ${problem}`)
    for (const table of world.table) {
      const problem = match.effects.problem(table.effects)
      if (problem !== undefined) wrong.push(`${room}: ${problem}`)
      if (table.offBeat > 0)
        wrong.push(`${room}: ${table.offBeat} of ${table.beats} beats of its timer came at the wrong tick`)
      if (core.forRules.tick - table.beatTick > 11 + (this.beatMs * TICK_RATE) / 1_000)
        wrong.push(`${room}: its timer stopped at tick ${table.beatTick}, but the room is at ${tick}`)
    }
    const { members } = owner.node.view ?? { members: [] }
    if (members.filter(({ draining }) => !draining).length > 1 && tick - match.committedTick > 40)
      wrong.push(`${room} is at tick ${tick}, but only ticks up to ${match.committedTick} are committed`)
  }

  /**
   * Simulates all matches once more from what was recorded, and compares the results. Call it once, at the end of the
   * run.
   */
  finish(): void {
    let ticks = 0
    let mismatches = 0
    for (const match of this.matches.all) {
      const result = match.replay()
      ticks += result.ticks
      mismatches += result.mismatches
    }
    this.#replayed = { ticks, mismatches }
  }

  get counts(): PlayCounts {
    const { all } = this.matches
    const sum = (of: (match: Match) => number): number => all.reduce((total, match) => total + of(match), 0)
    const inputs = { accepted: 0, lost: 0, twice: 0 }
    for (const player of this.players) {
      const { room, counts } = player
      const { presses, unconfirmed } = counts
      if (room === undefined || player.wasSetBack) continue
      const own = [...room.debug.server.player].find(({ owner }) => owner === room.seat)
      const fires = own?.fires ?? 0
      const most = presses - room.stats.droppedPresses
      inputs.accepted += fires
      inputs.lost += Math.max(0, most - this.#refused(player) - unconfirmed - fires)
      inputs.twice += Math.max(0, fires - most)
    }
    return {
      playedRooms: this.rooms.length,
      matches: all.length,
      matchesLost: all.filter(({ over }) => over === 'lost').length,
      ticksHeld: this.#replayed?.ticks ?? 0,
      inputsAccepted: inputs.accepted,
      inputsLost: inputs.lost,
      inputsTwice: inputs.twice,
      hashMismatches: this.#replayed?.mismatches ?? 0,
      failovers: sum(({ continued }) => continued.failover),
      effects: sum(({ effects }) => effects.count),
      effectsRepeated: sum(({ effects }) => effects.repeated),
      setBacks: sum(({ setBacks }) => setBacks),
      moves: sum(({ continued }) => continued.move),
      movesReturned: sum(({ continued }) => continued.return),
      movesNotDone: this.moves.refused + this.moves.aborted + this.moves.unknown,
      rests: sum(({ rests }) => rests.count),
      ticksSkipped: sum(({ rests }) => rests.ticks),
      restsTakenOver: sum(({ rests }) => rests.takenOver),
      joins: this.players.reduce((total, { joins }) => total + joins, 0),
      reconnects: this.players.reduce((total, { reconnects }) => total + reconnects, 0),
    }
  }
}
