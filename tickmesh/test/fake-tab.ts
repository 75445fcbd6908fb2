import { vi } from 'vitest'

/** A browser's address and history, without a browser. */
export class Tab {
  readonly location = { href: '', reload: vi.fn() }
  readonly #events = new EventTarget()
  readonly #addresses: string[]
  #at = 0

  constructor(address: string) {
    this.#addresses = [address]
    this.location.href = address
    vi.stubGlobal('location', this.location)
    vi.stubGlobal('history', {
      pushState: (_state: unknown, _title: string, to: URL) => this.#push(to.href),
      replaceState: (_state: unknown, _title: string, to: URL) => {
        this.#addresses[this.#at] = this.location.href = to.href
      },
    })
    vi.stubGlobal('PopStateEvent', Event)
    for (const name of ['addEventListener', 'removeEventListener', 'dispatchEvent'] as const) {
      vi.stubGlobal(name, this.#events[name].bind(this.#events))
    }
  }

  #push(address: string): void {
    this.#addresses.splice(++this.#at, Number.POSITIVE_INFINITY, address)
    this.location.href = address
  }

  /** The Back button: -1. The Forward button: 1. */
  go(steps: number): void {
    this.#at += steps
    this.location.href = this.#addresses[this.#at] ?? ''
    this.#events.dispatchEvent(new Event('popstate'))
  }

  /** Somebody clicks on a link in the page. */
  click(hash: string): void {
    this.#push(new URL(hash, this.location.href).href)
    this.#events.dispatchEvent(new Event('hashchange'))
  }
}
