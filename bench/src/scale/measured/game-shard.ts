/** One shard of the bench: a real cluster node and a real lobby server, with rooms that have no game. */
import { type LobbyHello, versionText } from '@tickmesh/shared/internal'
import { LobbyServer } from '../../../../server/src/lobby/lobby-server.ts'
import { LobbyService } from '../../../../server/src/lobby/lobby-service.ts'
import { SEATS as SEATS_CALL } from '../../../../server/src/lobby/matchmaking/matchmaker.ts'
import type { NodesRig } from '../../../../server/test/cluster/node/nodes-rig.ts'
import { IdleRooms, type Match, SEATS } from './idle-rooms.ts'
import { TimedShard } from './timed-shard.ts'

const SCHEMA = 1
export const VERSION = versionText(SCHEMA)
/** As often as a real shard lists its rooms. */
const LIST_EVERY_MS = 250

const nothing = () => {}
const unused = () => Promise.reject(new Error('the bench calls the cluster node for this, not the lobby service'))

export class GameShard extends TimedShard {
  readonly zone: string
  readonly rooms: IdleRooms
  readonly #lobby: LobbyServer

  constructor(rig: NodesRig, zone: string, matches: Map<string, Match>, seed: GameShard | undefined) {
    super(rig, `shard-${rig.nodes.length}`)
    const { name, address, url } = this
    const self = { name, address, url, zone, weight: 100, draining: false }
    this.zone = zone
    this.rooms = new IdleRooms(this, matches)
    this.begin(
      { self, seeds: [(seed ?? this).address], schema: VERSION, maxPlayers: SEATS, samplePresence: true },
      this.rooms.callbacks,
    )
    this.node.services.calls.handle(SEATS_CALL, (body, _from, _nowMs, answer) => {
      const { room, players } = body as { readonly room: string; readonly players: readonly unknown[] }
      if (!this.rooms.seat(room, players.length)) answer({ ok: false, code: 'ROOM_FULL', message: 'the room is full.' })
      else answer({ ok: true, body: { tickets: players.map(() => 'ticket'.repeat(20)), seats: SEATS } })
    })
    const nowMs = () => this.nowMs
    const runtime = { node: this.node, nowMs, wake: nothing, locate: unused, create: unused }
    this.#lobby = new LobbyServer({
      backend: new LobbyService(() => runtime, unused, true),
      timer: { nowMs, wakeAt: (atMs, run) => rig.time.at(atMs, () => this.serve(run)) },
      entropy: () => rig.random.uint32(),
      log: nothing,
    })
    const list = () => {
      this.call((_node, atMs) => this.rooms.update(atMs))
      if (this.isUp) rig.after(LIST_EVERY_MS, list)
    }
    rig.after(LIST_EVERY_MS * rig.random.next(), list)
  }

  /**
   * Connects a client to the lobby. Returns a function that lets it leave. Call both within `serve`.
   */
  enter(wishes: Pick<LobbyHello, 'filter' | 'lists'> = {}, received: (bytes: number) => void = nothing): () => void {
    const send = (_lane: string, bytes: Uint8Array) => received(bytes.length)
    const link = { ordered: true, bufferedBytes: 0, attach: nothing, close: nothing, send }
    const hello = { t: 'lobby', protocol: 1, game: 'scale', schema: SCHEMA, resume: '', ...wishes } as const
    const connection = { refuse: nothing, left: nothing, opens: nothing, opensNone: nothing, replaced: nothing }
    const client = this.#lobby.enter(hello, link, undefined, connection)
    return () => this.#lobby.left(client, true)
  }
}
