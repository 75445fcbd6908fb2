/**
 * The common part of the TCP and UDP relays. A relay forwards data between real sockets and simulates a bad network on
 * the way.
 */

import { type ImpairmentOptions, NetError } from '@tickmesh/shared'
import type { ImpairmentChange, NetworkTrace, Scheduler } from '@tickmesh/shared/internal'
import { Impairment } from '@tickmesh/shared/internal'

export interface RelayOptions {
  /** The port for clients. 0 chooses a free port. */
  readonly listenPort: number
  /** The address for clients. `127.0.0.1` by default, so that only this machine can connect. */
  readonly listenHost?: string
  readonly toHost: string
  readonly toPort: number
  /** Describes the simulated network from the clients to the target. Each connection gets its own random seed. */
  readonly out?: ImpairmentOptions
  /** Describes the simulated network from the target back to the clients. */
  readonly in?: ImpairmentOptions
  /** Adds delays that change over time, from the relay's start. All connections share them, as on one radio link. */
  readonly trace?: ReturnType<NetworkTrace> | undefined
  /** Called with a description when the relay has a problem, for example when it cannot reach the target. */
  readonly onProblem?: (problem: string) => void
}

export interface RelayTotals {
  /** The number of TCP connections, or the number of client addresses for UDP. */
  paths: number
  outBytes: number
  inBytes: number
}

export interface Relay {
  readonly port: number
  readonly totals: Readonly<RelayTotals>
  /**
   * Changes the network in both directions, for existing and future connections. Options that are left out stay as they
   * are.
   */
  change(options: ImpairmentChange): void
  /** Forwards nothing for this long. */
  freeze(durationMs: number): void
  close(): Promise<void>
}

export interface PathModels {
  readonly out: Impairment
  readonly in: Impairment
}

export class RelayModels {
  readonly #clock: Scheduler
  readonly #out: Impairment
  readonly #in: Impairment
  readonly #outSeed: number
  readonly #inSeed: number
  readonly #trace: RelayOptions['trace']
  readonly #live = new Set<PathModels>()
  #made = 0
  #frozenUntilMs = 0

  constructor(clock: Scheduler, options: RelayOptions) {
    this.#clock = clock
    this.#out = new Impairment(options.out)
    this.#in = new Impairment(options.in)
    this.#trace = options.trace
    this.#outSeed = options.out?.seed ?? 1
    this.#inSeed = options.in?.seed ?? 2
  }

  make(): PathModels {
    const models = {
      out: new Impairment({ seed: this.#outSeed + 2 * this.#made }).follow(this.#trace?.up),
      in: new Impairment({ seed: this.#inSeed + 2 * this.#made }).follow(this.#trace?.down),
    }
    this.#made++
    models.out.change(this.#out.options)
    models.in.change(this.#in.options)
    const nowMs = this.#clock.now()
    if (nowMs < this.#frozenUntilMs) freezeBoth(models, nowMs, this.#frozenUntilMs - nowMs)
    this.#live.add(models)
    return models
  }

  forget(models: PathModels): void {
    this.#live.delete(models)
  }

  change(options: ImpairmentChange): void {
    this.#out.change(options)
    this.#in.change(options)
    const nowMs = this.#clock.now()
    for (const models of this.#live) {
      models.out.change(options, nowMs)
      models.in.change(options, nowMs)
    }
  }

  freeze(durationMs: number): void {
    const nowMs = this.#clock.now()
    for (const models of this.#live) freezeBoth(models, nowMs, durationMs)
    this.#frozenUntilMs = Math.max(this.#frozenUntilMs, nowMs + durationMs)
  }
}

function freezeBoth(models: PathModels, nowMs: number, durationMs: number): void {
  models.out.freeze(nowMs, durationMs)
  models.in.freeze(nowMs, durationMs)
}

/** Returns an error that says why the relay could not open its port, and what to do. */
export function listenError(error: NodeJS.ErrnoException, host: string, port: number): NetError {
  return error.code === 'EADDRINUSE'
    ? new NetError(
        'PORT_IN_USE',
        `port ${port} on ${host} is already in use.`,
        'Stop the program that uses it, or choose another port.',
      )
    : new NetError(
        'BAD_ARGUMENT',
        `cannot listen on ${host}:${port} (${error.code ?? error.message}).`,
        'Choose another host or port.',
      )
}
