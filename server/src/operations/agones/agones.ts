/** Tells Agones how this server is, from a timer of its own. Matches never wait for the sidecar. */

import { setTimeout as sleep } from 'node:timers/promises'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import { Allocation, type Occupancy } from './allocation.ts'
import { Sidecar } from './sidecar.ts'

export interface AgonesOptions {
  /** The port of the sidecar's REST interface. By default the variable AGONES_SDK_HTTP_PORT, which Agones sets. */
  readonly port?: number
  /**
   * How long an allocated server may be empty before it is ready again, in ms; 60,000 by default. Players must arrive
   * within this time after an allocation.
   */
  readonly idleMs?: number
}

export const AGONES_IDLE_MS = 60_000
const EVERY_MS = 1_000

export class Agones {
  private readonly sidecar: Sidecar
  private readonly allocation: Allocation
  private readonly log: Log
  private readonly stopping = new AbortController()
  private running: Promise<void> | undefined
  private isAway = false

  /** Throws BAD_ARGUMENT if an option is wrong, or the sidecar's port is unknown. */
  constructor(options: AgonesOptions, portVariable: string | undefined, log: Log) {
    const { port = Number(portVariable), idleMs = AGONES_IDLE_MS } = options
    if (!Number.isInteger(port) || port < 1 || port > 65_535) {
      const given =
        options.port === undefined ? `AGONES_SDK_HTTP_PORT is ${portVariable || 'not set'}` : `agones.port is ${port}`
      const remedy = "Run the server in a GameServer of Agones, or give the sidecar's port by --agones-port."
      throw new NetError('BAD_ARGUMENT', `agones is on, but ${given}.`, remedy)
    }
    if (!(idleMs >= 0)) throw new NetError('BAD_ARGUMENT', `agones.idleMs is ${idleMs}.`, 'Give 0 ms or more.')
    this.sidecar = new Sidecar(port)
    this.allocation = new Allocation(idleMs)
    this.log = log
  }

  /** Reports until `stop`. If the event loop hangs, so do the reports, and Agones replaces the server. */
  start(occupancy: () => Occupancy, everyMs = EVERY_MS): void {
    this.running ??= this.run(occupancy, everyMs)
  }

  /** Tells Agones to delete the pod, unless the server never started. Never rejects. */
  async stop(): Promise<void> {
    this.stopping.abort()
    if (this.running === undefined) return
    await this.running
    await this.sidecar.tell('shutdown').catch((error: unknown) => this.failed(error))
  }

  private async run(occupancy: () => Occupancy, everyMs: number): Promise<void> {
    const { signal } = this.stopping
    while (!signal.aborted) {
      const results = await Promise.allSettled([this.sidecar.tell('health', signal), this.updateState(occupancy)])
      if (signal.aborted) return
      const failure = results.find((result) => result.status === 'rejected')
      if (failure === undefined) this.answered()
      else this.failed(failure.reason)
      // The sleep rejects only when `stop` ends the pause.
      await sleep(everyMs, undefined, { signal, ref: false }).catch(() => {})
    }
  }

  private async updateState(occupancy: () => Occupancy): Promise<void> {
    const { signal } = this.stopping
    const seen = await this.sidecar.gameServer(signal)
    const wish = this.allocation.decide(seen, occupancy(), performance.now())
    if (wish === undefined) return
    await this.sidecar.tell(wish, signal)
    this.allocation.accepted(wish, performance.now())
  }

  private failed(error: unknown): void {
    if (this.isAway) return
    this.isAway = true
    const why = messageOf(error)
    const message = `a request to the sidecar of Agones at port ${this.sidecar.port} failed: ${why}. Matches continue. This is normal while the pod starts. If it lasts, read the log of the container agones-gameserver-sidecar.`
    this.log({ level: 'warn', event: 'agones-away', message })
  }

  private answered(): void {
    if (this.isAway) this.log({ level: 'info', event: 'agones-back', message: 'the sidecar of Agones answers now.' })
    this.isAway = false
  }
}
