import { COMMAND_ROWS } from './command-rows.ts'
import { DATA_ROWS } from './data-rows.ts'
import { ENTITY_ROWS } from './entity-rows.ts'
import { FILE_ROWS } from './file-rows.ts'
import { IO_ROWS } from './io-room.ts'
import { LOBBY_ROWS } from './lobby-rows.ts'
import type { Row } from './row.ts'
import { SAVE_ROWS } from './save-rows.ts'

export const ROWS: readonly Row[] = [
  ...ENTITY_ROWS,
  ...IO_ROWS,
  ...DATA_ROWS,
  ...SAVE_ROWS,
  ...LOBBY_ROWS,
  ...FILE_ROWS,
  ...COMMAND_ROWS,
]
