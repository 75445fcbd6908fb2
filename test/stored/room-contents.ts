/** Describes a room or a replay of the game `tanks`, in the form of each release's `tanks.json`. */
const FIELDS = {
  tank: ['id', 'owner', 'x', 'y', 'vx', 'vy', 'aim', 'hp', 'size', 'state', 'target', 'heat', 'shells', 'luck'],
  shell: ['id', 'owner', 'x', 'y', 'vx', 'vy', 'life'],
  mine: ['id', 'owner', 'x', 'y', 'armed'],
}

interface RoomOrReplay {
  readonly tick: number
  readonly attributes: object
  readonly players: ReadonlyMap<number, { readonly seat: number; readonly attributes: object }>
}

function pick(from: object, names: readonly string[]): object {
  return Object.fromEntries(names.map((name) => [name, plain(Reflect.get(from, name))]))
}

function plain(value: unknown): unknown {
  if (typeof value === 'number') return Math.round(value * 1e6) / 1e6
  return value instanceof Object ? pick(value, ['guarding', 'marked']) : value
}

export function contentsOf(
  { tick, attributes, players }: RoomOrReplay,
  tables: Readonly<Record<string, Iterable<object>>>,
) {
  const seats = [...players.values()].map(({ seat, attributes }) => ({ seat, attributes }))
  const types = Object.entries(FIELDS).map(([type, names]) => [
    type,
    [...(tables[type] ?? [])].map((entity) => pick(entity, names)),
  ])
  return structuredClone({ tick, attributes, players: seats, world: Object.fromEntries(types) })
}
