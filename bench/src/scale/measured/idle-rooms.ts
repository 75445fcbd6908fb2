/** The rooms of a shard, without a game: they have seats, a lobby entry and a standby, and can migrate and fail over. */

import type { ClusterNodeHost } from '../../../../server/src/cluster/node/cluster-node-api.ts'
import type { RoomEpoch } from '../../../../server/src/core/membership.ts'
import type { OwnRoom } from '../../../../server/src/lobby/state/lobby-api.ts'
import type { StandbyReplica } from '../../../../server/src/room/match/standby-stream.ts'
import type { RigNode } from '../../../../server/test/cluster/node/nodes-rig.ts'

export const SEATS = 10
/** An idle room runs one tick in this time. */
const TICK_EVERY_MS = 10_000
/** A shard with this many rooms reports half of the full load. None reports more, so that none refuses a room. */
const HALF_LOAD_ROOMS = 200
const NOTHING = new Uint8Array(0)
const WORLD = new Uint8Array(2_000)

/** What a standby would know of a room. */
export interface Match {
  players: number
  readonly attributes: OwnRoom['attributes']
  owner: IdleRooms
}

interface Hosted {
  readonly epoch: RoomEpoch
  readonly match: Match
  holders: readonly string[]
  tick: number
  tickMs: number
  isHalted: boolean
}

export class IdleRooms {
  readonly hosted = new Map<string, Hosted>()
  readonly #shard: RigNode
  readonly #matches: Map<string, Match>
  readonly #changed = new Set<string>()

  /** `matches` are those of the whole cluster. */
  constructor(shard: RigNode, matches: Map<string, Match>) {
    this.#shard = shard
    this.#matches = matches
  }

  readonly callbacks = {
    open: (id, epoch, { mode, players }) => {
      const attributes = typeof mode === 'number' ? { mode } : { ranked: 'waiting', private: true }
      this.#matches.set(id, { players: typeof players === 'number' ? players : 0, attributes, owner: this })
      return this.#run(id, epoch, 0)
    },
    takeOver: (id, epoch) => this.#resume(id, epoch),
    openAt: (id, epoch) => this.#resume(id, epoch),
    holds: () => {
      const copies = [...this.#shard.node.standby.held.values()].filter(({ isHolder }) => isHolder)
      const halted = [...this.hosted].filter(([, { isHalted }]) => isHalted)
      return [...copies, ...halted.map(([id, { epoch, tick }]) => ({ id, epoch, tick }))]
    },
    close: (id) => this.#drop(id, 'moved'),
    handedOver: (id) => this.#drop(id, 'moved'),
    halt: (id) => {
      const room = this.hosted.get(id)
      if (room === undefined) return undefined
      room.isHalted = true
      return { tick: room.tick, hash: 0, late: NOTHING }
    },
    goOn: (id, epoch) => void this.#resume(id, epoch),
    bestHaltMs: () => this.#shard.nowMs,
    load: () => Math.min(1, this.hosted.size / HALF_LOAD_ROOMS) / 2,
    holdersChanged: (id, holders) => {
      const room = this.hosted.get(id)
      if (room !== undefined) room.holders = holders
      this.#changed.add(id)
    },
    openReplica: (_id, _epoch, { tick }) => replicaFrom(tick),
  } satisfies Partial<ClusterNodeHost>

  /** Takes or frees seats. Returns false if the room does not run here, or is too full. */
  seat(id: string, players: number): boolean {
    const match = this.hosted.get(id)?.match
    if (match === undefined || match.players + players > SEATS) return false
    match.players += players
    this.#changed.add(id)
    return true
  }

  end(id: string, nowMs: number): void {
    this.#drop(id, 'ended')
    this.#shard.node.roomEnded(id, nowMs)
  }

  /** Runs the ticks that are due, and lists the rooms that have changed. */
  update(nowMs: number): void {
    for (const [id, room] of this.hosted) if (nowMs >= room.tickMs && !room.isHalted) this.#tick(id, room, nowMs)
    for (const id of this.#changed) this.#list(id)
    this.#changed.clear()
  }

  #resume(id: string, epoch: RoomEpoch): boolean {
    const { node, nowMs } = this.#shard
    const tick = node.standby.takeOver(id, epoch, nowMs)?.tick ?? this.hosted.get(id)?.tick
    node.standby.unprotect(id, 'moved', nowMs)
    return tick !== undefined && this.#run(id, epoch, tick)
  }

  #run(id: string, epoch: RoomEpoch, tick: number): boolean {
    const { node, nowMs } = this.#shard
    const match = this.#matches.get(id)
    if (match === undefined) return false
    match.owner = this
    const room: Hosted = { epoch, match, holders: [], tick, tickMs: nowMs, isHalted: false }
    this.hosted.set(id, room)
    const keyframe = () => ({ tick: room.tick, about: NOTHING, journal: WORLD, session: NOTHING })
    node.standby.protect(id, epoch, { keyframe }, nowMs)
    this.#tick(id, room, nowMs)
    this.#list(id)
    return true
  }

  #tick(id: string, room: Hosted, nowMs: number): void {
    const tick = ++room.tick
    room.tickMs = nowMs + TICK_EVERY_MS
    this.#shard.node.standby.append(id, { tick, journal: NOTHING, session: NOTHING, restsUntil: tick + 1 }, nowMs)
  }

  #list(id: string): void {
    const room = this.hosted.get(id)
    if (room === undefined || room.isHalted) return
    const { epoch, holders } = room
    const { players, attributes } = room.match
    const state = players < SEATS ? 'open' : 'full'
    this.#shard.node.lobby.put({ id, epoch, state, players, maxPlayers: SEATS, attributes, holders })
  }

  #drop(id: string, why: 'ended' | 'moved'): void {
    const { node, nowMs } = this.#shard
    if (!this.hosted.delete(id)) return
    node.lobby.remove(id)
    node.standby.unprotect(id, why, nowMs)
  }
}

function replicaFrom(tick: number): StandbyReplica {
  const replica = {
    tick,
    waiting: 0,
    diverged: undefined,
    append: (record: { readonly tick: number }) => {
      replica.tick = record.tick
    },
    replay: () => {},
    close: () => {},
  }
  return replica
}
