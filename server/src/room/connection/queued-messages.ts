/** Messages that cannot be sent yet, because the player has no connection, or has not got its welcome. */

/** How many messages are kept for a player whose connection is lost. Beyond this, the oldest are dropped. */
const MAX_QUEUED_MESSAGES = 1_024
/** How many bytes of messages are kept for a player whose connection is lost. Beyond this, the oldest are dropped. */
const MAX_QUEUED_BYTES = 262_144

export class QueuedMessages {
  dropped = 0
  private readonly messages: Uint8Array[] = []
  private bytes = 0

  add(message: Uint8Array): void {
    this.messages.push(message)
    this.bytes += message.length
  }

  trim(): void {
    while (this.messages.length > MAX_QUEUED_MESSAGES || this.bytes > MAX_QUEUED_BYTES) {
      this.bytes -= this.messages.shift()?.length ?? 0
      this.dropped++
    }
  }

  take(): readonly Uint8Array[] {
    this.bytes = 0
    return this.messages.splice(0)
  }
}
