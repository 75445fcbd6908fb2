/** What the copies of a room know of the characters that its rules may have copied by hand. See character-copies.ts. */
import { flag } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT } from './state-change-validators.ts'

/** A row stays until the seat's next player replaces it. Players who joined under 0.8.0 or earlier have none. */
export const CHARACTER_COPIES = table<{ readonly seat: number; readonly mayExist: boolean }>({
  kind: 'copied',
  lasts: 'session',
  mayWait: true,
  fields: { seat: COUNT, mayExist: flag },
  max: 1_001,
})
