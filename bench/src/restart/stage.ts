import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, type Room } from '@tickmesh/client'
import type { InputSample, Shape } from '@tickmesh/shared'
import type { ServedGame } from '../../../tickmesh/src/bots/games-with-bots.ts'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { loadGame } from './games.ts'
import type { RestartServer } from './server-process.ts'

const SCRIPT = new URL('./server-process.ts', import.meta.url)

/** A game's servers, their folder, and players with random inputs. All of them end with the measurement. */
export class Stage {
  readonly folder = mkdtempSync(`${tmpdir()}/tickmesh-restart-`)
  readonly served: ServedGame
  readonly #name: string
  readonly #servers: ServerChild<RestartServer>[] = []
  readonly #players: Room<Shape>[] = []

  private constructor(name: string, served: ServedGame) {
    this.#name = name
    this.served = served
  }

  static async during<Result>(name: string, use: (stage: Stage) => Promise<Result>): Promise<Result> {
    const stage = new Stage(name, await loadGame(name))
    try {
      return await use(stage)
    } finally {
      await stage.end()
      rmSync(stage.folder, { recursive: true })
    }
  }

  /** Starts a server with kept matches. Servers with the same `volume` share their files. */
  async start(volume: string, own: object = {}): Promise<ServerChild<RestartServer>> {
    const { rules } = this.served
    const saves = ('character' in rules || 'lasting' in rules) && { database: `${this.folder}/${volume}.db` }
    const options = { keepMatches: true, matchesDir: `${this.folder}/${volume}`, ...saves, ...own }
    const server = await startServerChild<RestartServer>(SCRIPT, { name: this.#name, options })
    this.#servers.push(server)
    return server
  }

  async join(url: string, length: number, room = 'main'): Promise<Room<Shape>[]> {
    const { game } = this.served
    const joining = Array.from({ length }, (_, at) => {
      const sample = randomPlayer(game, at + 1) as () => InputSample<Shape['inputs']>
      return join(game, url, { room, sample, link: 'websocket', retryMs: 60_000 })
    })
    const players = await Promise.all(joining)
    this.#players.push(...players)
    return players
  }

  /** Ends the players and servers so far, for example before their database ends. */
  async end(): Promise<void> {
    await Promise.all(this.#players.splice(0).map((player) => player.leave()))
    await Promise.all(this.#servers.splice(0).map((server) => server.stop()))
  }
}
