/**
 * Checks for one room that each act of a player, such as a roll or a dash, reaches all others, and measures how long
 * that takes. The game's state counts the acts, so the count that a client has tells which of them it has seen.
 */

export interface SeenActs {
  readonly acts: number
  /** For each act and each other player who saw it: the time from the act until that player's client had it. */
  readonly agesMs: number[]
  /** Acts that a player has not seen, counted once for each such player. */
  readonly unseen: number
}

export class ActionMonitor {
  /** The states that all clients of the room have got. Only the players who move count them. */
  states = 0
  private readonly acts: { readonly player: number; readonly atMs: number }[] = []
  /** For each player, when it saw each act. */
  private readonly seenMs: readonly number[][]

  constructor(players: number) {
    this.seenMs = Array.from({ length: players }, () => [])
  }

  get isAllSeen(): boolean {
    return this.seenMs.every(({ length }) => length >= this.acts.length)
  }

  acted(player: number, atMs: number): void {
    this.acts.push({ player, atMs })
  }

  saw(viewer: number, count: number, nowMs: number): void {
    const seenMs = this.seenMs[viewer]
    while (seenMs !== undefined && seenMs.length < count) seenMs.push(nowMs)
  }

  /** Judges the acts from `fromMs` to before `toMs`. */
  between(fromMs: number, toMs: number): SeenActs {
    const seen = { acts: 0, agesMs: [] as number[], unseen: 0 }
    for (const [act, { player, atMs }] of this.acts.entries()) {
      if (atMs < fromMs || atMs >= toMs) continue
      seen.acts++
      for (const [viewer, seenMs] of this.seenMs.entries()) {
        if (viewer === player) continue
        const sawMs = seenMs[act]
        if (sawMs === undefined) seen.unseen++
        else seen.agesMs.push(sawMs - atMs)
      }
    }
    return seen
  }
}
