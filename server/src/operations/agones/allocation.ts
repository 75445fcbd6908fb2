/**
 * Decides when a server tells Agones that it is ready or allocated. Agones never deletes an allocated server to scale
 * down.
 */

/** What Agones thinks of this server. */
export interface GameServer {
  /** Such as `Scheduled`, `Ready` or `Allocated`. */
  readonly state: string
  /** Changes with each allocation, also if the server was allocated already. */
  readonly lastAllocated: string | undefined
}

export interface Occupancy {
  /** As `/readyz`. */
  readonly isReady: boolean
  /** Whether anyone would miss this server. */
  readonly isInUse: boolean
}

export type DesiredState = 'ready' | 'allocate'

const BEFORE_READY = new Set(['PortAllocation', 'Creating', 'Starting', 'Scheduled'])
const FINAL = new Set(['Shutdown', 'Unhealthy', 'Error'])
/**
 * The sidecar answers at once, but changes the state later. A second `ready` in that time could undo an allocation
 * that followed the first.
 */
const REPEAT_MS = 5_000

export class Allocation {
  private readonly idleMs: number
  private before: GameServer | undefined
  /** When the server was last in use, or was allocated. */
  private neededMs = 0
  private last: { readonly wish: DesiredState; readonly atMs: number } | undefined

  /** An allocated server becomes ready again when it was empty for `idleMs`. */
  constructor(idleMs: number) {
    this.idleMs = idleMs
  }

  /** Returns what to tell the sidecar now, if anything. */
  decide(seen: GameServer, occupancy: Occupancy, nowMs: number): DesiredState | undefined {
    const { before, last } = this
    // After Agones' own allocator has chosen this server, players are on their way.
    const hasChanged = seen.state !== before?.state || seen.lastAllocated !== before.lastAllocated
    if (occupancy.isInUse || hasChanged) this.neededMs = nowMs
    this.before = seen
    const wish = wishOf(seen.state, occupancy, nowMs - this.neededMs >= this.idleMs)
    return last !== undefined && wish === last.wish && nowMs - last.atMs < REPEAT_MS ? undefined : wish
  }

  /** Call this when the sidecar has accepted a wish. */
  accepted(wish: DesiredState, nowMs: number): void {
    this.last = { wish, atMs: nowMs }
  }
}

function wishOf(state: string, { isReady, isInUse }: Occupancy, hasWaited: boolean): DesiredState | undefined {
  if (FINAL.has(state)) return undefined
  if (isInUse) return state === 'Allocated' ? undefined : 'allocate'
  const isFree = BEFORE_READY.has(state) || (state === 'Allocated' && hasWaited)
  return isReady && isFree ? 'ready' : undefined
}
