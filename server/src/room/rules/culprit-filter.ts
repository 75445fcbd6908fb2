/**
 * Leaves out the steps and contacts that have thrown, for as long as `BackOff` says. No copy of the room has that list,
 * but each has the results. If the match resumes in another process, a culprit that still throws is left out there again.
 */
import type { Simulation, Table } from '@tickmesh/shared/internal'
import { BackOff } from './back-off.ts'
import { type Culprit, contactKeyOf } from './culprit.ts'

export class CulpritFilter {
  readonly #sim: Simulation
  readonly #steps: BackOff<number | string>
  readonly #contacts: BackOff<number | string>
  readonly #onStepLeftOut: (entity: number, owner: number) => void
  /** The tick whose steps run. In a late tick, it is not the room's. */
  #tick = 0
  /** What only this tick leaves out. */
  readonly #tables: Table[] = []
  #skipsContacts = false
  #skipsKnown = false
  /** The earlier culprits that this run has tried again. */
  readonly #retried: (number | string)[] = []

  constructor(sim: Simulation, onStepLeftOut: (entity: number, owner: number) => void) {
    this.#sim = sim
    this.#steps = new BackOff(sim.game.tickRate)
    this.#contacts = new BackOff(sim.game.tickRate)
    this.#onStepLeftOut = onStepLeftOut
    sim.context.stepping = 0
    sim.context.touching = undefined
    sim.context.skips = undefined
  }

  /** Call this before each run of a tick's steps. */
  beginRun(tick: number): void {
    this.#tick = tick
    if (this.#retried.length > 0) this.#retried.length = 0
    this.#sim.context.skips = this.#steps.size + this.#contacts.size > 0 ? this.#skips : undefined
  }

  leaveOut({ key }: Culprit): void {
    this.#backOffOf(key).threw(key, this.#tick)
  }

  /** For this tick, also leaves out the earlier culprits whose wait is over. */
  leaveOutKnown(): void {
    this.#skipsKnown = true
  }

  /** For this tick, also leaves out the steps of the culprit's type, or else all contacts. */
  leaveOutKind(culprit: Culprit): void {
    const type = culprit.typeIn(this.#sim)
    const table = type && this.#sim.world.table(type.index)
    if (culprit.touching !== undefined) this.#skipsContacts = true
    else if (table !== undefined && !this.#tables.includes(table)) this.#tables.push(table)
  }

  /** Call this after the run that has not thrown. */
  endTick(): void {
    this.#skipsContacts = this.#skipsKnown = false
    if (this.#sim.context.skips === undefined) return
    for (const key of this.#retried) this.#backOffOf(key).forget(key)
    this.#steps.forgetOld(this.#tick)
    this.#contacts.forgetOld(this.#tick)
    this.#tables.length = 0
  }

  #backOffOf(key: number | string): BackOff<number | string> {
    return typeof key === 'number' ? this.#steps : this.#contacts
  }

  readonly #skips = (entity: number, owner: number, touching?: number): boolean => {
    if (!(touching === undefined ? this.#skipsStep(entity) : this.#skipsContact(entity, touching))) return false
    const { inputs, context } = this.#sim
    // A replay would run the code, so it needs the result of this tick.
    inputs.isRepeatable = false
    context.unsteady = 'a step is left out after a throw'
    if (touching === undefined) this.#onStepLeftOut(entity, owner)
    return true
  }

  #skipsStep(entity: number): boolean {
    for (let i = 0; i < this.#tables.length; i++) if ((this.#tables[i] as Table).rowOf(entity) >= 0) return true
    return this.#waits(entity)
  }

  #skipsContact(entity: number, touching: number): boolean {
    return this.#skipsContacts || (this.#contacts.size > 0 && this.#waits(contactKeyOf(entity, touching)))
  }

  #waits(key: number | string): boolean {
    const backOff = this.#backOffOf(key)
    if (!backOff.has(key)) return false
    if (this.#skipsKnown || backOff.waits(key, this.#tick)) return true
    this.#retried.push(key)
    return false
  }
}
