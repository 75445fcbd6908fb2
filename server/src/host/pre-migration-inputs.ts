/**
 * Inputs of a player who connected before its room has moved to this shard. Keeps the newest ones: at most 64 messages
 * and 64 KiB. After 10 s without the room, the player is disconnected.
 */

const MAX_MESSAGES = 64
const MAX_BYTES = 65_536
const MAX_WAIT_MS = 10_000

export class PreMigrationInputs {
  /** Call this when the connection ends. Removes the player from `PreMigrationConnections`. */
  readonly takeBack: () => void
  readonly messages: Uint8Array[] = []
  private readonly sinceMs: number
  private bytes = 0

  constructor(takeBack: () => void, nowMs: number) {
    this.takeBack = takeBack
    this.sinceMs = nowMs
  }

  keep(message: Uint8Array): void {
    const { messages } = this
    messages.push(message.slice())
    this.bytes += message.length
    while (messages.length > MAX_MESSAGES || this.bytes > MAX_BYTES) this.bytes -= messages.shift()?.length ?? 0
  }

  isOver(nowMs: number): boolean {
    return nowMs - this.sinceMs > MAX_WAIT_MS
  }
}
