/** Stalls a server or a client in virtual time, like a busy process: its timers and its reads wait until it resumes. */
import type { Link } from '@tickmesh/shared/internal'

export class LateServer {
  #isStill = false
  readonly #timers: (() => void)[] = []
  readonly #reads: (() => void)[] = []

  readonly tapTimer = (run: () => void) => () => this.#when(this.#timers, run)

  /** Wraps the end of a link that reads late. */
  readonly tapLink = (link: Link): Link => ({
    ordered: link.ordered,
    get bufferedBytes() {
      return link.bufferedBytes
    },
    attach: (receiver) =>
      link.attach({
        onMessage: (lane, bytes) => {
          const kept = bytes.slice()
          this.#when(this.#reads, () => receiver.onMessage(lane, kept))
        },
        onClose: (reason) => this.#when(this.#reads, () => receiver.onClose(reason)),
      }),
    send: (lane, bytes) => link.send(lane, bytes),
    close: (reason) => link.close(reason),
  })

  /** The server stands still until `meanwhile` has resolved. */
  async standsStill(meanwhile: () => Promise<void>): Promise<void> {
    this.stall()
    await meanwhile()
    this.resume()
  }

  stall(): void {
    this.#isStill = true
  }

  resume(first: 'timers' | 'reads' = 'timers'): void {
    this.#isStill = false
    const queues = first === 'timers' ? [this.#timers, this.#reads] : [this.#reads, this.#timers]
    for (const run of queues.flatMap((queue) => queue.splice(0))) run()
  }

  #when(queue: (() => void)[], run: () => void): void {
    if (this.#isStill) queue.push(run)
    else run()
  }
}
