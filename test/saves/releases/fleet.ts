/** Shards in virtual time with one database. Each release starts a new shard, which takes the rooms of the one before. */
import { MemoryStore } from '../../../server/src/store/memory-store.ts'
import type { Content, Store } from '../../../server/src/store/store-api.ts'
import { RestartedShard, RestartRig } from '../../../server/test/cluster/hosting/restart-rig.ts'
import type { RawClient } from '../../../server/test/raw-client.ts'
import type { Player, Room, Version } from './version.ts'

/** A shard, and the release that it runs. */
export class Site {
  readonly version: Version
  readonly shard: RestartedShard
  readonly #rig: RestartRig

  constructor(rig: RestartRig, shard: RestartedShard, version: Version) {
    this.#rig = rig
    this.shard = shard
    this.version = version
  }

  /** Undefined unless the room runs here. */
  room(id: string): Room | undefined {
    const core = this.shard.server.host.runner.roomNamed(id)
    return core !== undefined && core.match.tick > 0 ? core.forRules : undefined
  }

  seatOf(account: string): { readonly room: Room; readonly player: Player } | undefined {
    const rooms = [...this.shard.server.host.rooms.keys()].flatMap((id) => this.room(id) ?? [])
    const seats = rooms.flatMap((room) => [...room.players.values()].map((player) => ({ room, player })))
    return seats.find(({ player }) => player.identity === account)
  }

  /** Returns undefined if the release refuses the saved world. */
  open(id: string): Room | undefined {
    for (const shard of this.#rig.shards) shard.isFull = shard !== this.shard
    const isRefused = () => this.shard.server.lines.some((line) => line.event === 'world-refused' && line.room === id)
    // A room with attributes stays open until its first player comes.
    const request = { id, version: this.shard.node.versions.own, attributes: { mode: 'usual' } }
    this.#rig.until(() => {
      if (this.room(id) !== undefined || isRefused()) return true
      // The first request can fail while the members change.
      this.shard.call((node, nowMs) => node.rooms.create(request, nowMs, () => {}))
      return false
    })
    if (isRefused()) this.#awaitEnd(id)
    return this.room(id)
  }

  close(id: string): void {
    const room = this.room(id)
    room?.call(() => room.close())
    this.#awaitEnd(id)
  }

  /** The page gets a seat, or is closed. With `resume`, it has reloaded, and asks for its old seat. */
  async join(auth: string, room: string, resume?: string): Promise<RawClient> {
    const client = this.shard.server.connect()
    client.hello({ room, auth, ...(resume && { resume }) })
    this.#rig.run(5)
    await new Promise(setImmediate)
    this.#rig.until(() => client.welcome !== undefined || client.closed !== undefined)
    if (client.closed === undefined) this.shard.server.play([client], 2, [])
    return client
  }

  /** Returns false if the other release does not take the match. */
  move(id: string, to: Site): boolean {
    const outcomes: string[] = []
    this.shard.call((node, nowMs) => node.moves.move(id, to.shard.node.life, nowMs, (end) => outcomes.push(end)))
    this.#rig.until(() => outcomes.length > 0)
    return outcomes[0] === 'moved'
  }

  #awaitEnd(id: string): void {
    this.#rig.until(() => this.shard.rooms.epochOf(id) === undefined)
    this.#rig.run(200)
  }
}

export class Fleet {
  readonly rig: RestartRig
  readonly first: Site
  /** What the database has, by key. */
  readonly rows = new Map<string, Pick<Content, 'version' | 'data'>>()
  readonly #shared: { readonly store: Store; readonly rebalance: false }

  constructor(version: Version) {
    const memory = new MemoryStore(() => this.rig.time.now())
    const store: Store = {
      ask: (name, given, done) =>
        memory.ask(name, given, (answer) => {
          if (answer.ok && answer.result === 'saved' && given !== null && 'rows' in given)
            for (const { key, content } of given.rows)
              if (content?.data) this.rows.set(key, { version: content.version, data: content.data })
          done(answer)
        }),
    }
    this.#shared = { store, rebalance: false }
    const first = { ...version, ...this.#shared }
    this.rig = new RestartRig(0, [first, first, first])
    this.first = this.#ready(this.rig.shards[0] as RestartedShard, version)
  }

  start(version: Version): Site {
    const { rig } = this
    const shard = new RestartedShard(rig, `shard-${rig.shards.length}`, 0, { ...version, ...this.#shared })
    rig.shards.push(shard)
    return this.#ready(shard, version)
  }

  /** All that the shards have to complain of. */
  get log(): string[] {
    return this.rig.shards.flatMap(({ name, notes, server }) =>
      [
        ...notes.filter((note) => note.startsWith('room-not')),
        ...server.lines
          .filter(({ level, event }) => level === 'error' || event.startsWith('world-'))
          .map(({ event, message }) => `${event}: ${message}`),
      ].map((line) => `${name}: ${line}`),
    )
  }

  #ready(shard: RestartedShard, version: Version): Site {
    this.rig.until(() => shard.node.mayAct(shard.nowMs))
    this.rig.run(500)
    return new Site(this.rig, shard, version)
  }
}
