/** The state of the dice game on Colyseus. `seats` has the session ids, in the order of the turns. */
import { schema, t } from '@colyseus/schema'

export const TableState = schema(
  { turn: t.uint8(), dice: t.uint8(), rolls: t.uint16(), points: t.array('uint16'), seats: t.array('string') },
  'TableState',
)
