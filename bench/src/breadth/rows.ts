import { COMMAND_ROWS } from './command-rows.ts'
import { ENTITY_ROWS } from './entity-rows.ts'
import type { Row } from './row.ts'

export const ROWS: readonly Row[] = [...ENTITY_ROWS, ...COMMAND_ROWS]
