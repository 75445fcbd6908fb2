/** The step that keeps a save from writing the seat of an erased account. See features/worlds/seat-erasures.ts. */
import { createHash } from 'node:crypto'
import type { Erasure, Save } from '../store/store-api.ts'
import { tableOf } from './transaction.ts'

/** Stands for an account or an address in `tickmesh_decisions`, which outlasts an erasure. */
export function hashOf(subject: string): string {
  return createHash('sha256').update(subject).digest('hex')
}

const SEATED = tableOf(':seated', { place: 'integer', hash: 'text', erased_ms: 'float' })

export const ERASURES_OF_SAVE = {
  derive: (seated: Save['seated'] = []) =>
    seated.map(({ account, erasedMs = -1 }, place) => ({ place, hash: hashOf(account), erased_ms: erasedMs })),
  /** This needs the lock of the save session, for which an erasure waits before it reads the worlds. */
  check: {
    as: 'erasures',
    needs: 'worlds',
    sql: `SELECT place, at_ms AS "atMs", :now - at_ms AS "agoMs" FROM ${SEATED} AS given CROSS JOIN tickmesh_decisions AS decisions
          WHERE kind = 'erased' AND decisions.hash = given.hash AND abs(at_ms - erased_ms) > 0.01`,
    endsIf: 'some',
  },
  result: (found: readonly (Omit<Erasure, 'account'> & { place: number })[], seated: Save['seated'] = []): Erasure[] =>
    found.map(({ place, ...times }) => ({ account: seated[place]?.account ?? '', ...times })),
} as const
