/**
 * Gives the effects of an `async` `onJoin` the ids of its interrupted run, so that a backend counts them once.
 *
 * That is right only if the interrupted run has left nothing else behind. If it has, for example a paid price, a further run
 * is a second trade, and its effects count as a stake. What belongs to the joining player's seat does not count, because it ends with the stay.
 */
import type { Stay } from '../api/departed-player-guard.ts'
import { RETRY_MS } from '../players/joiner.ts'
import { JOIN_EFFECTS, type JoinEffect } from '../state/join-effects-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'

interface Join {
  readonly joiner: string
  /** The effects of the interrupted run that this one has not repeated yet. */
  readonly earlier: JoinEffect[]
  /** The ids that a further run would repeat. Undefined once this run has left something behind. */
  ids: string[] | undefined
}

export class JoinEffectIds implements StateOwner {
  readonly state = JOIN_EFFECTS
  readonly #table = new ReplicatedTable(JOIN_EFFECTS)
  readonly #joins = new Map<Stay, Join>()
  /** The effects of interrupted runs whose players have not come back. */
  #unclaimed: JoinEffect[] = []
  readonly #nowMs: () => number
  readonly #onStake: (stay: Stay | undefined) => void

  /** `onStake` is called for an effect whose id a further run would not repeat. */
  constructor(nowMs: () => number, onStake: (stay: Stay | undefined) => void) {
    this.#nowMs = nowMs
    this.#onStake = onStake
  }

  get size(): number {
    return this.#joins.size
  }

  get busyBecause(): string | undefined {
    return this.size > 0 ? 'a player is joining' : undefined
  }

  begin(stay: Stay, joiner: string): void {
    const own = this.#unclaimed.filter((effect) => effect.joiner === joiner)
    // A much later join is no retry. With the old id, the backend would drop its effect.
    const earlier = own.filter(({ untilMs }) => untilMs > this.#nowMs())
    this.#unclaimed = this.#unclaimed.filter((effect) => effect.joiner !== joiner)
    this.#joins.set(stay, { joiner, earlier, ids: earlier.map(({ id }) => id) })
  }

  /** `add` queues the effect, under the given id if there is one, and returns its id. `stay` is the caller's. */
  queue(stay: Stay | undefined, name: string, add: (id?: string) => string | undefined): string | undefined {
    const join = stay && this.#joins.get(stay)
    if (join?.ids === undefined) this.#onStake(stay)
    if (join === undefined) return add()
    const at = join.earlier.findIndex((effect) => effect.name === name)
    if (at >= 0) return add(join.earlier.splice(at, 1)[0]?.id)
    const id = add()
    if (id === undefined || join.ids === undefined) return id
    const [oldest] = this.#table.values()
    if (this.#table.size >= JOIN_EFFECTS.max) this.#table.delete(oldest?.id)
    this.#table.set({ id, name, joiner: join.joiner, untilMs: this.#nowMs() + RETRY_MS })
    join.ids.push(id)
    return id
  }

  /** Call this when a join has changed something that belongs to `seat`, or to the room if that is 0. */
  changed(stay: Stay | undefined, seat: number): void {
    const join = stay && this.#joins.get(stay)
    if (join === undefined || stay?.seat === seat) return
    if (join.ids?.length) this.#onStake(stay)
    for (const id of join.ids ?? []) this.#table.delete(id)
    join.ids = undefined
  }

  /** Like `changed`, if any of the joins may have made the change. */
  anyChanged(seat: number): void {
    for (const stay of this.#joins.keys()) this.changed(stay, seat)
  }

  end(stay: Stay): void {
    this.changed(stay, 0)
    this.#joins.delete(stay)
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#table.note(notes, which)
  }

  adopt(context: ResumeContext): void {
    this.#table.adopt(context)
    this.#unclaimed = [...this.#table.values()]
  }
}
