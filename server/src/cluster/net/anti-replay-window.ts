/** Remembers which of a sender's last 1,024 datagrams have arrived. Repeated and older ones are refused. */
const WINDOW = 1024

export class AntiReplayWindow {
  #newest = -1
  readonly #seen = new Uint8Array(WINDOW)

  /** Returns false if the datagram with this counter has arrived before, or is too old. */
  take(counter: number): boolean {
    if (counter <= this.#newest - WINDOW) return false
    if (counter > this.#newest) {
      const from = Math.max(this.#newest + 1, counter - WINDOW + 1)
      for (let missed = from; missed <= counter; missed++) this.#seen[missed % WINDOW] = 0
      this.#newest = counter
    }
    if (this.#seen[counter % WINDOW] === 1) return false
    this.#seen[counter % WINDOW] = 1
    return true
  }
}
