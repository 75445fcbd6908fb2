/**
 * What a room refuses in production, too: each wrong write of the rules, a step's wrong write to a saved field, a
 * persistent world or a command, and a spawn, an event or a command that finds no room. Clients, standbys and replays
 * refuse none of these.
 */
import { NetError } from '@tickmesh/shared'
import {
  type CompiledField,
  guardUndeclaredProperties,
  MAX_COMMANDS,
  MAX_EVENTS_PER_TICK,
  phase,
  type Simulation,
  type WritePolicy,
} from '@tickmesh/shared/internal'

type Overflow = Parameters<WritePolicy['refuseOverflow']>[0]

export class RoomWritePolicy implements WritePolicy {
  /** How many of each have found no room. */
  readonly overflows: Record<Overflow, number> = { spawn: 0, event: 0, command: 0 }
  waitingEvents = (): number => 0
  readonly #sim: Simulation
  readonly #guardedInSteps: Set<string>
  /** Empty unless the room is persistent. */
  readonly #savedWithWorld = new Set<string>()

  constructor(sim: Simulation) {
    guardUndeclaredProperties()
    this.#sim = sim
    this.#guardedInSteps = new Set(sim.game.commands.flatMap(({ fields }) => fields.map(({ place }) => place)))
  }

  addSavedField(type: string, { name, field }: Pick<CompiledField, 'name' | 'field'>): void {
    this.#guardedInSteps.add(`${type}.${name}`)
    if (field.kind === 'flags') for (const flag of field.names) this.#guardedInSteps.add(`${type}.${name}.${flag}`)
  }

  /** Includes the entities of players, because one write of `owner` makes such an entity part of the save. */
  addSavedWorld(): void {
    for (const { name, fields } of this.#sim.game.entities) {
      this.#savedWithWorld.add(name)
      for (const field of fields) this.#savedWithWorld.add(`${name}.${field.name}`)
    }
  }

  guards(place: string): boolean {
    return this.guardsDespawned(place) || this.#savedWithWorld.has(place)
  }

  guardsDespawned(place: string): boolean {
    return !phase.isInSteps || this.#guardedInSteps.has(place)
  }

  noteRefusal(): void {
    // The step may catch the error, which a replay would not throw.
    if (phase.isInSteps) this.#sim.inputs.isRepeatable = false
  }

  refuseOverflow(what: Overflow, name: string): never {
    this.overflows[what]++
    this.noteRefusal()
    if (what === 'spawn') throw this.#tableIsFull(name)
    throw new NetError(
      'TOO_LARGE',
      `the ${what} "${name}" does not fit, because a tick has room for ${what === 'event' ? MAX_EVENTS_PER_TICK : MAX_COMMANDS} ${what}s.`,
      `Use one ${what} for several changes, or spread them over several ticks.`,
    )
  }

  #tableIsFull(name: string): NetError {
    const max = this.#sim.world.byName[name]?.type.max
    const ask = `Ask ${phase.isInSteps ? 'ctx' : 'room'}.canSpawn('${name}') first, or raise \`max\` in defineGame.`
    return new NetError(
      'TOO_LARGE',
      `no entity "${name}" can be spawned, because there are already ${max}, which is its \`max\`.`,
      phase.isInSteps ? `${ask} In a step, an entity that was despawned in the same tick still counts.` : ask,
    )
  }
}
