/** A simulated bad network for development, between a room and its link. */

import { type ImpairmentOptions, NetError } from '@tickmesh/shared'
import {
  checkOptions,
  Impairment,
  type ImpairmentChange,
  impairLink,
  isSlowDevice,
  type Link,
  type NetworkProfile,
  profileTrace,
  type Scheduler,
} from '@tickmesh/shared/internal'
import { startSlowFrames } from './simulate-slow-device.ts'

interface Presets {
  /** A realistic network with stalls, such as `'wifi'`, `'lte'` or `'starlink'`. The other values add to it. */
  readonly profile?: NetworkProfile | undefined
  /** `'slow'`: each display frame takes 30 ms longer. Only in browsers. */
  readonly device?: 'slow' | undefined
}

export interface BadNetwork {
  /** The current values. Each applies to both directions. */
  readonly options: ImpairmentChange & Presets
  /** True if the wrapped connection is an ordered stream (a WebSocket). Undefined until the client connects. */
  readonly ordered: boolean | undefined
  /** Pass this to `join` as `wrapLink`. All connections that it wraps share this network. */
  readonly wrapLink: (link: Link, scheduler: Scheduler) => Link
  /** Changes the given values from now on. If a value is out of range, it throws BAD_ARGUMENT and changes nothing. */
  change(options: ImpairmentChange & Presets): void
  /** Removes all impairments: messages pass as on the real network. */
  reset(): void
  /** Blocks all messages in both directions for this long. Does nothing until the client connects. */
  freeze(durationMs: number): void
}

/**
 * Makes a room's network worse while you play: delay, jitter, loss and more. Values apply to each direction. A
 * WebSocket loses no messages, so a loss delays the messages behind it instead.
 *
 *     const network = badNetwork({ delayMs: 50, jitterMs: 10, loss: 0.02 })
 *     const room = await join(game, url, { wrapLink: network.wrapLink })
 *     network.change({ profile: 'lte', device: 'slow' })
 *
 * `jitterMs` is the mean added delay. In `testMatch` and `--jitter`, jitter is the maximum added delay.
 */
export function badNetwork(options: ImpairmentOptions & Presets = {}): BadNetwork {
  return new NetworkConditioner(options)
}

class NetworkConditioner implements BadNetwork {
  ordered: boolean | undefined
  private readonly out: Impairment
  private readonly in: Impairment
  private scheduler: Scheduler | undefined
  private readonly seed: number
  private presets: Presets = {}
  private stopSlowFrames: (() => void) | undefined

  constructor({ seed = 1, ...options }: ImpairmentOptions & Presets) {
    this.seed = seed
    this.out = new Impairment({ seed })
    // Each direction has its own seed, so that their losses are independent.
    this.in = new Impairment({ seed: seed + 1 })
    this.change(options)
  }

  get options(): ImpairmentChange & Presets {
    return { ...this.out.options, ...this.presets }
  }

  readonly wrapLink = (link: Link, scheduler: Scheduler): Link => {
    this.ordered = link.ordered
    this.scheduler = scheduler
    return impairLink(link, scheduler, { out: this.out, in: this.in })
  }

  change(options: ImpairmentChange & Presets): void {
    checkOptions('badNetwork', options)
    const { profile, device, ...values } = { ...this.presets, ...options }
    const trace = profile === undefined ? undefined : profileTrace(profile)
    if (isSlowDevice(device) && typeof requestAnimationFrame === 'undefined')
      throw new NetError('BAD_ARGUMENT', 'A slow device needs a browser.', 'In tests, pass `device` to testMatch.')
    const nowMs = this.scheduler?.now()
    this.out.change(values, nowMs)
    this.in.change(values, nowMs)
    if (profile !== this.presets.profile) {
      const { up, down } = trace?.(this.seed, nowMs ?? 0) ?? {}
      this.out.follow(up)
      this.in.follow(down)
    }
    this.stopSlowFrames?.()
    this.stopSlowFrames = device && startSlowFrames()
    this.presets = { ...(profile && { profile }), ...(device && { device }) }
  }

  reset(): void {
    this.change(Object.fromEntries(Object.keys(this.options).map((name) => [name, undefined])))
  }

  freeze(durationMs: number): void {
    if (this.scheduler === undefined) return
    const nowMs = this.scheduler.now()
    this.out.freeze(nowMs, durationMs)
    this.in.freeze(nowMs, durationMs)
  }
}
