/**
 * The error type of Tickmesh. Errors are thrown when a program makes a mistake. They are also sent to a peer, to say
 * why it was refused.
 */

import type { NetErrorCode } from './error-codes.ts'

export type { NetErrorCode }

/** Compare `code` in programs, never `message`: messages may change. */
export class NetError extends Error {
  override readonly name = 'NetError'
  readonly code: NetErrorCode
  /** What the developer or the player can do about the problem. */
  readonly remedy: string
  /** The problem and what to do about it. `message` is the same text with the code in front. */
  readonly text: string
  /**
   * How long to wait before retrying, in ms. Set if a busy server refused a join or a lobby request, and gave a delay.
   */
  declare retryAfterMs?: number | undefined
  /** The home region of a persistent room. Set with JOIN_REFUSED, if the client tried to join in another region. */
  declare region?: string | undefined

  /** Set after a kick that lets the player join this room again. */
  declare readonly mayReturn?: boolean

  constructor(code: NetErrorCode, problem: string, remedy = '') {
    const text = remedy === '' ? problem : `${problem} ${remedy}`
    super(`${code}: ${text}`)
    this.code = code
    this.remedy = remedy
    this.text = text
  }

  /** The code and text that are sent to the peer when a connection is refused or closed. */
  get reason(): { readonly code: NetErrorCode; readonly message: string; readonly mayReturn?: boolean } {
    return { code: this.code, message: this.text, ...(this.mayReturn && { mayReturn: true }) }
  }

  /** @internal The error whose `reason` this is. */
  static of({ code, message, mayReturn }: NetError['reason']): NetError {
    return Object.assign(new NetError(code, message), mayReturn && { mayReturn })
  }
}

/**
 * Throws INTERNAL if a condition that Tickmesh relies on does not hold. Also active in production, where clients leave
 * out a message that is written as `FULL_TEXTS && '…'`.
 */
export function assert(condition: boolean, invariant: string | false): asserts condition {
  if (!condition)
    throw new NetError(
      'INTERNAL',
      `broken invariant: ${invariant || 'a development build says which'}.`,
      'This is a bug in Tickmesh. Please report it with the log.',
    )
}

/** The message of whatever was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : describeThrown(error)
}

/** Like `String`, which throws for some values that a game may throw, such as an object without a prototype. */
export function describeThrown(thrown: unknown): string {
  try {
    return String(thrown)
  } catch {
    return 'the thrown value cannot be converted to a string'
  }
}
