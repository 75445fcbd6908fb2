/** Counts the game's messages from one player. */
export class ReceivedMessageCounter {
  /** How many messages wait to be applied, and their size. */
  waiting = 0
  waitingBytes = 0
  /** How many of them the next tick applies. */
  due = 0
  /** For how many requests an `async` function of the rules still runs. */
  unanswered = 0
  /** How many messages the game's server code has handled. */
  applied = 0
  /** How many of them earlier shards have handled. */
  inherited = 0
  /** The value of `applied` that was last sent over the present connection; 0 if none was. */
  reported = 0
  /** How much was applied since then: bytes, and something for each message. */
  unconfirmed = 0
  /**
   * True once the server has dropped a message from this connection. It then drops all later ones, too, and the client
   * sends them again in order.
   */
  areDropped = false
  /** True once the game's server code has removed the player. Its messages that still wait are then not applied. */
  areIgnored = false
}
