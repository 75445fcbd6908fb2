/** A player of the arena. It moves, presses and sends messages at random from a seed. */
import { join } from '@tickmesh/client'
import { type Game, SeededRandom, type Shape } from '@tickmesh/shared'
import type { FrameHead } from '@tickmesh/shared/internal'
import { Player } from '../players/player.ts'
import { CorrectionCauses } from './correction-causes.ts'

const PRESS_CHANCE = 0.03
const SAY_CHANCE = 0.01
const PRESSES = ['fire', 'altFire', 'dash', 'reload'] as const

export type ClientTally = MatchBot['tally']

export class MatchBot extends Player {
  readonly #causes = new CorrectionCauses()
  #messages = 0

  async join(game: Game<Shape>, url: string, room: string, id: number, seed: number): Promise<void> {
    const onSnapshot = (head: FrameHead) => this.#causes.snapshot(head, this.total('ownCorrections'))
    const joined = await join(game, url, {
      room,
      link: 'websocket',
      options: { name: `bot ${id}`, bot: true },
      sample: this.#sampler(new SeededRandom(seed * 1_000 + id)) as never,
      wrapLink: (link) => this.snapshots.wrap(game, link, onSnapshot),
      timeoutMs: 60_000,
    })
    this.takeSeat(joined)
  }

  get tally() {
    const { missedInputs, afterMissedInput } = this.#causes
    return {
      room: this.room?.id ?? '',
      seat: this.room?.seat ?? 0,
      open: this.room?.open === true,
      connected: this.isConnected,
      why: this.failure?.why ?? '',
      losses: this.losses,
      presses: this.presses,
      messages: this.#messages,
      staleFrames: this.snapshots.stale,
      noticed: { missedInputs, ownCorrections: this.total('ownCorrections'), inputCorrections: afterMissedInput },
    }
  }

  #sampler(random: SeededRandom): () => object {
    let held = {}
    let holdFor = 0
    return () => {
      if (holdFor-- <= 0) {
        holdFor = random.int(10, 60)
        const move = { x: random.int(-1, 1), y: random.int(-1, 1) }
        held = { move, aim: random.next() * 6, trigger: random.next() < 0.3 }
      }
      if (!this.isPressing || this.room === undefined) return held
      if (random.next() < SAY_CHANCE) {
        this.#messages++
        this.room.send('debug', { on: false } as never)
      }
      if (random.next() >= PRESS_CHANCE) return held
      return { ...held, [PRESSES[random.int(0, PRESSES.length - 1)] ?? 'fire']: this.press() }
    }
  }
}
