/** What a player's `InputWait` and its `InputBuffer` tell each other about the tick that is resolved. */
export class WaitedTicks {
  /** False unless the server waits for this player's late inputs. */
  isOn = false
  /** The room's tick. It is later than the tick that is resolved if that runs late. */
  presentTick = 0
  /** An input from this tick on still runs in its own tick, however late it is; -1: none does. */
  openTick = -1
  /** The presses and view stamps of later inputs stay for later. */
  usableTick = -1
  /** Set by the buffer: the tick of the input that the seat held before `openTick`, and whether it was released. */
  savedHeldTick = -1
  wasNeutral = true
  /** Set by the buffer while late presses wait for their turn: those up to this tick are applied. Otherwise -1. */
  appliedTick = -1
}
