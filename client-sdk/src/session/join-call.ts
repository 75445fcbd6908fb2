/** What the attempts of one join share, so that the join counts once. */
export interface JoinCall {
  /** Lets a retry find the seat of an earlier hello. Undefined where there are no secure random numbers. */
  secret?: string | undefined
  /** How many hellos may have got a seat: the server has not refused them. */
  repeats: number
  /** The overflow room that was asked last. */
  room?: string | undefined
  /** The client's last resume token in this room, if the join must not take the seat from another client. */
  previous?: string | undefined
}

/** The key under which `joinDestination` and `join` accept the call of a caller that retries by itself. */
export const JOIN_CALL = Symbol()

export interface WithJoinCall {
  readonly [JOIN_CALL]?: JoinCall | undefined
}

export function newJoinCall(previous?: string): WithJoinCall {
  return { [JOIN_CALL]: { repeats: 0, previous } }
}

/** The fields of the next hello. Each secret has only one hello without `repeats`, and the server relies on that. */
export function nextHelloOf(call: JoinCall | undefined): object | undefined {
  if (call?.repeats === 0) call.secret = drawSecret()
  return call?.secret
    ? { joinSecret: call.secret, repeats: call.repeats || undefined, previous: call.previous }
    : undefined
}

function drawSecret(): string | undefined {
  const bytes = globalThis.crypto?.getRandomValues(new Uint8Array(18))
  return bytes && btoa(String.fromCharCode(...bytes))
}
