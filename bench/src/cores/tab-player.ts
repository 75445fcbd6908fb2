/** A player in a browser tab, steered by the starter's bot. It reloads when its match moves to a new version. */
import { setTimeout as wait } from 'node:timers/promises'
import { countInputs } from '../players/lost-inputs.ts'
import { Player } from '../players/player.ts'
import { pageHost } from './page-host.ts'
import type { StarterGame } from './starter-game.ts'

const TAP_EVERY_MS = 200
/** What a reload takes. */
const LOAD_MS = 500

interface Counters {
  ownedBy(seat: number): { readonly taps: number } | undefined
}

export class TabPlayer extends Player {
  override isPressing = false
  readonly #storage = new Map<string, string>()

  countTaps(starter: StarterGame) {
    const world: Readonly<Record<string, unknown>> = this.room?.debug.server ?? {}
    const counters = world[starter.edits.entity] as Counters | undefined
    return countInputs(this.presses, counters?.ownedBy(this.room?.seat ?? 0)?.taps ?? 0)
  }

  /** Loads the page with the newest build, and joins. */
  async load(starter: StarterGame, place: { url: string; room: string; index: number; seed: number }): Promise<void> {
    const { joinThrough, connectWebSocket } = await starter.import('../../client-sdk/dist/index')
    const { benchPlayer } = await starter.import('commands/bench/bench-player')
    const module = await starter.newestBuild()
    // As in a load test, clients do not predict, because they share the cores with the server.
    const game = { ...module.game, predict: () => false }
    const onHide = new Set<() => void>()
    let isGone = false
    const host = pageHost(this.#storage, { isGone: () => isGone, onHide })
    const bot = benchPlayer({ ...module, game }, starter.choices, { ...place, scheduler: host })
    const tap = (): object => ({ tap: this.isDue(TAP_EVERY_MS) ? this.pressUnlessPaused() : 0 })
    const room = await joinThrough(game, place.url, host, connectWebSocket, {
      ...bot.joinOptions,
      room: place.room,
      resumeAfterReload: true,
      // A shard that has just started may be too busy for a moment.
      retryMs: 30_000,
      sample: (...args) => ({ ...bot.joinOptions.sample?.(...args), ...tap() }),
      wrapLink: (link) => this.snapshots.wrap(game, link),
    })
    this.takeSeat(room, ({ code }) => code === 'SCHEMA_MISMATCH')
    bot.play(room)
    room.onClose(async ({ code }) => {
      if (code !== 'SCHEMA_MISMATCH') return
      for (const hide of [...onHide]) hide()
      isGone = true
      await wait(LOAD_MS)
      await this.load(starter, place).catch((error: unknown) => {
        this.failure ??= { kind: 'seat-lost', why: String(error) }
      })
    })
  }
}
