/** `room.randomInt`, `room.pick` and `room.shuffle`. Each checks its arguments before it draws. */
import { NetError } from '@tickmesh/shared'
import type { RoomRandom } from '../match/room-random.ts'

type Dice = Pick<RoomRandom, 'below'>

export function randomInt(dice: Dice, min: number, max: number): number {
  const isWhole = Number.isSafeInteger(min) && Number.isSafeInteger(max)
  if (isWhole && min <= max && max - min < 2 ** 32) return min + dice.below(max - min + 1)
  throw new NetError(
    'BAD_ARGUMENT',
    `room.randomInt got ${describe(min)} and ${describe(max)}, but it needs two whole numbers, the lower one first, that span at most 2^32 values.`,
    'Both ends are included: room.randomInt(1, 6) rolls a die.',
  )
}

export function pick<Item>(dice: Dice, items: readonly Item[], count?: unknown): Item {
  refuseNonArray('room.pick', items)
  if (count !== undefined)
    throw new NetError(
      'BAD_ARGUMENT',
      'room.pick returns one item.',
      'For several, write room.shuffle([...items]).slice(0, count).',
    )
  if (items.length === 0) throw new NetError('BAD_ARGUMENT', 'room.pick got an empty array.', 'Check its length first.')
  return items[dice.below(items.length)] as Item
}

/** The Fisher-Yates shuffle. */
export function shuffle<Item>(dice: Dice, items: Item[]): Item[] {
  refuseNonArray('room.shuffle', items)
  if (Object.isFrozen(items)) {
    const problem = 'room.shuffle reorders its array in place, but this one is frozen.'
    throw new NetError('BAD_ARGUMENT', problem, 'Shuffle a copy: room.shuffle([...items]).')
  }
  for (let last = items.length - 1; last > 0; last--) {
    const chosen = dice.below(last + 1)
    const item = items[chosen] as Item
    items[chosen] = items[last] as Item
    items[last] = item
  }
  return items
}

function refuseNonArray(name: string, items: unknown): void {
  if (Array.isArray(items)) return
  const remedy = `Copy the items into an array, as in ${name}([...room.players.values()]).`
  throw new NetError('BAD_ARGUMENT', `${name} needs an array, but got ${describe(items)}.`, remedy)
}

/** Leaves out the contents, which may be secret. */
function describe(value: unknown): string {
  if (typeof value === 'number' || value === undefined || value === null) return String(value)
  const kind = typeof value === 'object' ? value.constructor?.name : typeof value
  return kind === undefined || kind === 'Object' ? 'an object' : `a ${kind}`
}
