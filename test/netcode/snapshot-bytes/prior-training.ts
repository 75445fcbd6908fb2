/**
 * Gives a measurement the priors that a server learns. It uses the server's own learner and its way to hand a prior to
 * a client, over a WebSocket that acknowledges each frame before the next one.
 */
import type { BodyInput, CompiledGame } from '@tickmesh/shared/internal'
import type { CompressionPriorLearner } from '../../../server/src/room/connection/compression-prior-learner.ts'
import { CompressionPriorSwitcher } from '../../../server/src/room/connection/compression-prior-switcher.ts'
import { makeGameCodecs } from '../../../server/src/room/connection/game-codecs.ts'

export class PriorTraining {
  prior = new CompressionPriorSwitcher()
  /** The bytes of the messages that have brought priors to the client in this match. */
  priorBytes = 0
  private readonly learner: CompressionPriorLearner | undefined
  private readonly frameMs: number
  private nowMs = 0
  private ackTick = -1
  private readonly connection = {
    link: { ordered: true },
    sendNow: (message: Uint8Array) => {
      this.priorBytes += message.length
    },
  }

  constructor(game: CompiledGame) {
    this.learner = makeGameCodecs(game).learner
    this.frameMs = 1000 / game.snapshotRate
  }

  /** Starts a match with a new client. The server keeps what it has learned. */
  beginMatch(): void {
    this.prior = new CompressionPriorSwitcher()
    this.priorBytes = 0
    this.ackTick = -1
  }

  /** Does what a room does before it encodes a body. */
  beforeBody(body: BodyInput): void {
    this.nowMs += this.frameMs
    const { learner, nowMs } = this
    this.prior.update(learner?.priorAt(nowMs, 0), this.connection, this.ackTick, body.tick, nowMs)
    learner?.see(body, nowMs)
    this.ackTick = body.tick
  }
}
