/**
 * Checks for one room that each player sees the moves of each other player, and measures how old they are by then. A
 * move is one input. Every input turns the aim a little further, so the aim in a state tells which input it contains,
 * and no framework has to send anything extra for this check.
 */

/** An aim is a whole number of this many steps to a turn. */
export const AIM_STEPS = 1024

export interface SeenMoves {
  /** For each move and each player who saw it: the time from sending the input to decoding a state that contains it. */
  readonly agesMs: number[]
  /** Moves that a player has not seen, counted once for each such player. */
  readonly unseen: number
  /** Players who saw fewer than half of the others change their place. Their states have aims, but no motion. */
  readonly sawNoMotion: number
}

interface Moves {
  readonly aims: number[]
  readonly sentMs: number[]
}

/** What one player has seen of one other player. */
interface Sight {
  readonly moves: Moves
  /** When each of the moves was seen. Its length is the number of moves seen so far. */
  readonly seenMs: number[]
  x: number
  y: number
  movedMs: number
}

export class MovementMonitor {
  private readonly moves: readonly Moves[]
  /** For each player, the other players by the ids that the framework gave them. */
  private readonly sights: readonly Map<string | number, Sight>[]

  constructor(players: number) {
    this.moves = Array.from({ length: players }, () => ({ aims: [], sentMs: [] }))
    this.sights = Array.from({ length: players }, () => new Map())
  }

  /**
   * The aim that a player must hold until `allKnown`. The others learn from it which id belongs to that player. It is
   * never straight ahead or back, where players aim before their first input.
   */
  firstAim(player: number): number {
    return Math.floor(((player + 0.5) * AIM_STEPS) / this.moves.length)
  }

  /** True once each player has seen the first aim of each other player. */
  get allKnown(): boolean {
    return this.sights.every((known) => known.size === this.moves.length - 1)
  }

  sent(player: number, aim: number, nowMs: number): void {
    this.moves[player]?.aims.push(aim)
    this.moves[player]?.sentMs.push(nowMs)
  }

  /** A state that contains a move also contains the effect of all earlier ones, so these count as seen, too. */
  saw(viewer: number, id: string | number, aim: number, x: number, y: number, nowMs: number): void {
    const sight = this.sights[viewer]?.get(id)
    if (sight === undefined) return this.meet(viewer, id, aim, x, y)
    if (x !== sight.x || y !== sight.y) sight.movedMs = nowMs
    sight.x = x
    sight.y = y
    const { moves, seenMs } = sight
    if (aim === moves.aims[seenMs.length - 1]) return
    const newest = moves.aims.indexOf(aim, seenMs.length)
    while (seenMs.length <= newest) seenMs.push(nowMs)
  }

  /** Judges the moves that were sent from `fromMs` to before `toMs`. */
  between(fromMs: number, toMs: number): SeenMoves {
    const agesMs: number[] = []
    let unseen = 0
    let sawNoMotion = 0
    for (const known of this.sights) {
      let moving = 0
      for (const { moves, seenMs, movedMs } of known.values()) {
        if (movedMs >= fromMs) moving++
        for (const [move, sentMs] of moves.sentMs.entries()) {
          if (sentMs < fromMs || sentMs >= toMs) continue
          const atMs = seenMs[move]
          if (atMs === undefined) unseen++
          else agesMs.push(atMs - sentMs)
        }
      }
      if (moving < (this.moves.length - 1) / 2) sawNoMotion++
    }
    return { agesMs, unseen, sawNoMotion }
  }

  private meet(viewer: number, id: string | number, aim: number, x: number, y: number): void {
    // Once all move, the viewer's own aim passes the first aims of the others.
    if (this.sights[viewer]?.size === this.moves.length - 1) return
    const moves = this.moves.find((_, player) => player !== viewer && this.firstAim(player) === aim)
    if (moves !== undefined)
      this.sights[viewer]?.set(id, { moves, seenMs: [], x, y, movedMs: Number.NEGATIVE_INFINITY })
  }
}
