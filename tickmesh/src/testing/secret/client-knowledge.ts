/** Copies all that a client has decoded into plain data, with the names that a game's author knows. */
import { type Game, type Grid, toPlain } from '@tickmesh/shared'
import { entityStates } from '../entity-state.ts'
import type { MultiRoomTestPlayer } from '../multi-room-test-player.ts'

/** Each key is how an error names that part. Undefined while the client joins. */
export function knowledgeOf(person: MultiRoomTestPlayer): Record<string, unknown> | undefined {
  if (!person.hasArrived) return undefined
  const { room, events, messages } = person.now
  const known: Record<string, unknown> = {
    'room.id': room.id,
    'room.open': room.open,
    'room.team': room.team,
    'room.attributes': toPlain(room.attributes),
    'room.state': toPlain(room.state),
    ...entitiesOf(person.game, room.debug.server),
  }
  for (const [seat, { connected, attributes }] of room.players)
    known[`room.players.get(${seat})`] = { connected, attributes: toPlain(attributes) }
  for (const [name, list] of events) known[`events('${name}')`] = toPlain(list)
  for (const [name, list] of messages) known[`messages('${name}')`] = toPlain(list)
  return known
}

/** Reads the newest snapshot, in which no prediction or interpolation blurs a value. */
function entitiesOf(game: Game, world: object): Record<string, unknown> {
  const known: Record<string, unknown> = {}
  for (const { name, grid } of game.entities) {
    if (grid === undefined)
      for (const entity of entityStates(game, world, name, 'client')) known[`view.${name}.get(${entity.id})`] = entity
    else if (grid.cell.visibility !== 'server') known[`the grid ${name}`] = cellsOf(Reflect.get(world, name))
  }
  return known
}

/** Larger grids take too long to copy. Their packets are still compared. */
const MAX_CELLS = 65_536

/** The cells by x, and then by y. */
function cellsOf(grid: Grid<unknown>): unknown[][] {
  if (grid.width * grid.height > MAX_CELLS) return []
  return Array.from({ length: grid.width }, (_, x) => Array.from({ length: grid.height }, (_, y) => grid.get(x, y)))
}
