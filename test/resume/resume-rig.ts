/** The five ways in which a match goes on, on three shards in virtual time. The first shard begins it. */
import { defineCharacter, defineGame, int, stateOf, teamOnly, watchable } from 'tickmesh'
import type { Rules as AnyRules } from 'tickmesh/server'
import type { ServerRoom } from '../../server/src/features/server-room.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { type RestartedShard, RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'

export function yardGame({ build = 'one', hasTeams = false, hasState = false } = {}) {
  const fields = { size: hasTeams ? teamOnly(int(0, 9)) : int(0, 9) }
  return defineGame({
    id: 'yard',
    build,
    tickRate: 20,
    maxPlayers: 4,
    input: {},
    watch: watchable(),
    ...(hasState && { state: stateOf() }),
    entities: { box: { fields } },
  })
}

export const purse = defineCharacter({ initial: { gold: 0 } })
const yard = yardGame()
type Rules = Partial<AnyRules>

export class ResumeRig {
  rig: RestartRig
  /** What timers and effects have done, on any shard. */
  readonly calls: string[] = []
  /** While this is true, effects fail. */
  isOutsideAway = true
  readonly store = new MemoryStore(() => this.rig.time.now())
  readonly #dead = new Set<RestartedShard>()
  readonly #next: { game: object; rules: Rules; store: MemoryStore }

  /** The match goes on with `game`, and with rules that differ by `changes`. It begins with `first`. */
  constructor(
    game: object = yard,
    changes: Rules = {},
    first: { game: object; rules: Rules } = { game: yard, rules: {} },
  ) {
    const rules: Rules = {
      lasting: true,
      upgrade: true,
      character: purse,
      timers: { ring: (_room, data) => void this.calls.push(`ring ${data}`) },
      effects: {
        post: ({ data }) => {
          if (this.isOutsideAway) throw new Error('the outside is away')
          this.calls.push(`post ${data}`)
        },
        ask: () => new Promise(() => {}),
      },
      answers: { ask() {} },
    }
    this.#next = { game, rules: { ...rules, ...changes }, store: this.store }
    this.rig = new RestartRig(0, [
      { game: first.game, rules: { ...rules, ...first.rules }, store: this.store },
      this.#next,
      this.#next,
    ])
    this.rig.run(5_000)
    this.open()
  }

  get owner(): RestartedShard | undefined {
    return this.rig.shards.find((shard) => !this.#dead.has(shard) && shard.rooms.epochOf('main') !== undefined)
  }

  get core(): ServerRoom {
    const core = this.owner?.server.host.runner.roomNamed('main')
    if (core === undefined) throw new Error(`the room runs nowhere\n${this.rig.describe()}`)
    return core
  }

  get room() {
    return this.core.forRules
  }

  /** All that the shards have logged. */
  get log(): string {
    return this.rig.shards
      .flatMap(({ notes, server }) => [...notes, ...server.lines.map((line) => line.message)])
      .join('\n')
  }

  open(at = 0): void {
    const chosen = this.rig.shards[at]
    for (const shard of this.rig.shards) shard.isFull = shard !== chosen
    chosen?.call((node, nowMs) => node.rooms.create({ id: 'main', version: node.versions.own }, nowMs, () => {}))
    this.rig.run(300)
  }

  /** Without `plays`, the page never gets as far as its first input. */
  async join(auth: string, plays = true, hello = {}) {
    const server = this.owner?.server
    const client = server?.connect()
    if (server === undefined || client === undefined) throw new Error('the room runs nowhere')
    client.hello({ room: 'main', auth, ...hello })
    this.rig.run(5)
    await new Promise(setImmediate)
    this.rig.run(200)
    if (plays) server.play([client], 3)
    const player = this.room.players.get(client.welcome?.seat ?? 0)
    if (player === undefined) throw new Error(`${auth} did not get in: ${client.closed?.message}`)
    return { client, player }
  }

  move(to = this.rig.shards.find((shard) => shard !== this.owner)): void {
    const outcomes: string[] = []
    this.owner?.call((node, nowMs) => node.moves.move('main', to?.node.life ?? '', nowMs, (end) => outcomes.push(end)))
    for (let n = 0; n < 1_200 && outcomes.length === 0; n++) this.rig.run(10)
  }

  kill(): void {
    const { owner } = this
    if (owner === undefined) return
    this.#dead.add(owner)
    this.rig.stop(owner)
    this.#awaitOwner()
  }

  restart(keyframe = this.core.backup.keyframe('for-restart')): void {
    this.rig = new RestartRig(0, [this.#next, this.#next, this.#next])
    this.rig.shards[0]?.journals.put('main', { keyframe, records: [] })
    this.#awaitOwner()
  }

  sleep(): void {
    this.room.call(() => this.room.close())
    const { owner, core } = this
    // With an unfinished effect, the id becomes free only after 5 s, and only if a player asks for it.
    this.rig.run(Reflect.get(core, 'core').effects.size > 0 ? 5_500 : 500)
    owner?.server.host.runner.unfinished.makeWay('main')
    this.rig.run(500)
  }

  #awaitOwner(): void {
    for (let n = 0; n < 800 && this.owner === undefined; n++) this.rig.run(10)
  }
}

interface ResumePath {
  /** The game with which the match goes on. */
  readonly game?: object
  go(resumeRig: ResumeRig): void | Promise<void>
}

export const WAYS = {
  move: { go: (yard) => yard.move() },
  failover: { go: (yard) => yard.kill() },
  upgrade: { game: yardGame({ build: 'two' }), go: (yard) => yard.move() },
  restart: { go: (yard) => yard.restart() },
  waking: {
    async go(yard) {
      yard.sleep()
      yard.open(1)
      // Rules that refuse the world let no player in.
      if (yard.core.match.tick > 0) await yard.join('ann')
    },
  },
} satisfies Record<string, ResumePath> as Record<'move' | 'failover' | 'upgrade' | 'restart' | 'waking', ResumePath>
