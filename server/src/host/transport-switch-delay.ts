/**
 * A switch of transports resends the game's messages that are in flight. A burst may be larger than what the server
 * keeps, or than the new connection can buffer. So the switch waits until the burst has arrived on the old connection.
 */
import { NetError } from '@tickmesh/shared'
import type { ServerPlayer } from '../room/players/player.ts'
import type { HostOptions } from './host-options.ts'

const MAX_RESENT_BYTES = 65_536
const POLL_MS = 20
/** The client holds back its own messages meanwhile. So after this time the server refuses, and the client tries later. */
const MAX_WAIT_MS = 500

/** `heard`: how many of the game's messages the client has. */
export function isInBurst({ connection }: ServerPlayer, heard: number | undefined): boolean {
  return connection.messages.missedBytes(heard) > MAX_RESENT_BYTES
}

export class TransportSwitchDelay extends NetError {
  readonly #player: ServerPlayer
  readonly #timer: HostOptions['timer']

  constructor(player: ServerPlayer, timer: HostOptions['timer']) {
    super('NOT_READY', 'many messages are in flight on your connection.', 'Switch later.')
    this.#player = player
    this.#timer = timer
  }

  /** Calls `done` with the client's new count of messages, once the burst has arrived or the time is up. */
  wait(heard: number, done: (heard: number) => void): void {
    const { connection, snapshots } = this.#player
    const { link, messages } = connection
    const timer = this.#timer
    const untilMs = timer.nowMs() + MAX_WAIT_MS
    const marks: { readonly tick: number; readonly count: number }[] = []
    let arrived = heard
    const poll = (): void => {
      // An idle player counts as having snapshots that were never sent.
      const hasProof = link.ordered && connection.link === link && snapshots.idle.tick < 0
      // On an ordered connection, an acknowledged snapshot proves that all earlier messages have arrived.
      if (hasProof && snapshots.ackTick > snapshots.idle.wokenTick)
        for (const { tick, count } of marks) if (snapshots.ackTick > tick) arrived = Math.max(arrived, count)
      if (!isInBurst(this.#player, arrived)) return done(arrived)
      if (!hasProof || timer.nowMs() >= untilMs) {
        // The client has stopped grouping its inputs for the switch.
        if (connection.link === link) connection.client.batchTicks = 1
        return done(arrived)
      }
      if (connection.outbox?.isWaiting !== true) marks.push({ tick: snapshots.sent.newest, count: messages.count })
      timer.wakeAt(timer.nowMs() + POLL_MS, poll)
    }
    poll()
  }
}
