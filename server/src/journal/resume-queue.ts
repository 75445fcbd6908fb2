/**
 * The order in which rooms resume, on a single server and on a shard: one after another, and wanted rooms first. A room
 * that does not fit into memory leaves the queue. Its caller adds it again when it next tries.
 */

export class ResumeQueue<Room> {
  readonly #waiting = new Map<string, Room>()
  readonly #wanted = new Set<string>()
  /** The room whose ticks are being computed. It keeps its turn if it is added again. */
  #current = ''

  get size(): number {
    return this.#waiting.size
  }

  /** `isWanted`: a client waits for the room. */
  add(id: string, room: Room, isWanted = false): void {
    this.#waiting.set(id, room)
    if (isWanted) this.#wanted.add(id)
  }

  /** Whether this room may compute now. If no room waits, it gets the turn. */
  claimTurn(id: string): boolean {
    if (this.size === 0) this.#current = id
    return id === this.#current
  }

  /** Removes and returns the room whose turn it is. */
  take(): Room | undefined {
    const [[wanted], [first = '']] = [this.#wanted, this.#waiting.keys()]
    if (!this.#waiting.has(this.#current)) this.#current = wanted ?? first
    const room = this.#waiting.get(this.#current)
    this.delete(this.#current)
    return room
  }

  delete(id: string): void {
    this.#waiting.delete(id)
    this.#wanted.delete(id)
  }

  clear(): void {
    this.#waiting.clear()
    this.#wanted.clear()
  }
}
