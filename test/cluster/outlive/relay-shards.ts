/**
 * Shard processes with the game `relay`, and SDK players in the test's own process. Each shard keeps its ports and its
 * data folder over restarts, so the cluster can come back after all its shards were killed.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as pathOf } from 'node:path'
import { type JoinOptions, join, type Room, spectate } from '@tickmesh/client'
import { onTestFinished } from 'vitest'
import type { Shard } from '../../../bench/src/shards/shard.ts'
import type { ShardOptions } from '../../../bench/src/shards/shard-messages.ts'
import { Shards } from '../../../bench/src/shards/shards.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { type Relay, relay } from './game.ts'

interface RelayOptions extends ShardOptions {
  readonly names?: readonly string[]
}

export class RelayShards extends Shards {
  readonly #dir = mkdtempSync(pathOf(tmpdir(), 'tickmesh-outlive-'))
  readonly #own = new Map<string, ShardOptions>()
  readonly #rooms: Room<Relay>[] = []

  /** Shards, players and files end with the test. */
  static async start({ names = ['a', 'b', 'c'], ...options }: RelayOptions = {}) {
    const shards = new RelayShards(new URL('./relay-process.ts', import.meta.url), options)
    onTestFinished(() => shards.end())
    const ports = await Promise.all(names.map(async (name) => ({ name, port: await freePort() })))
    for (const { name, port } of ports) {
      const join = ports.flatMap((other) => (other.name === name ? [] : `127.0.0.1:${other.port}`))
      const cluster = { port, found: names, join, dataDir: pathOf(shards.#dir, name) }
      shards.#own.set(name, { port: await freePort(), cluster })
    }
    await shards.start(names)
    return shards
  }

  /** Starts the shards together, because only a majority of them may start the cluster. */
  override start(names: readonly string[] = [...this.#own.keys()]): Promise<void> {
    for (const name of names) this.spawn(name)
    return this.settled()
  }

  override spawn(name: string): Shard {
    return super.spawn(name, this.#own.get(name))
  }

  async join(room: string, url = this.living[0]?.status.url ?? '', options: JoinOptions<Relay> = {}) {
    const player = await join(relay, url, { room, ...options })
    this.#rooms.push(player)
    return player
  }

  async watch(room: string): Promise<Room<Relay>> {
    const watcher = await spectate(relay, this.living[0]?.status.url ?? '', { room })
    this.#rooms.push(watcher)
    return watcher
  }

  /** Moves a room to any other shard. */
  async move(room: string): Promise<void> {
    const owner = this.owner(room)
    const { outcome } = await owner.move(room, this.living.find((shard) => shard !== owner) ?? owner)
    if (outcome !== 'moved')
      throw new Error(`${room} was not moved (${outcome}). Call settled() first, so that the room can move.`)
  }

  override async end(): Promise<void> {
    await Promise.all(this.#rooms.map((room) => room.leave().catch(() => {})))
    await super.end()
    rmSync(this.#dir, { recursive: true, force: true })
  }
}
