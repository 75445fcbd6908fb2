/** What the copies of a room know of the effects that answer to its characters. The database has them, too, so no world does. */
import { flag, is, optional } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { ANY_DATA, NAME, STRING } from './state-change-validators.ts'

/**
 * - `new`: the database may lack the effect, so its function must not run yet.
 * - `stored`: the database has it.
 * - `handled`: its handler has run, and the database may still have it.
 * - `failed`: only in stored copies. Its handler has thrown, and the database may not have parked it yet.
 */
const STAGES = ['new', 'stored', 'handled', 'failed'] as const

export interface CharacterEffect {
  readonly id: string
  /** The key of the character's row. */
  readonly owner: string
  readonly game: string
  /** The room that has queued the effect. */
  readonly room: string
  readonly name: string
  readonly data: unknown
  readonly stage: (typeof STAGES)[number]
  /** The JSON of its `PackedAnswer`. */
  readonly answer?: string | undefined
  /** True if it waits for an operator, because its function keeps crashing the process, or its handler has thrown. */
  readonly isParked?: boolean | undefined
}

export const OWNED_EFFECTS = table<CharacterEffect>({
  kind: 'owned-effect',
  lasts: 'session',
  fields: {
    id: NAME,
    owner: STRING,
    game: NAME,
    room: NAME,
    name: NAME,
    data: ANY_DATA,
    stage: is((value): value is CharacterEffect['stage'] => STAGES.some((stage) => stage === value)),
    answer: optional(STRING),
    isParked: optional(flag),
  },
  // Each of 1,000 players may bring 32, and so may those who have left since the last save.
  max: 65_536,
})
