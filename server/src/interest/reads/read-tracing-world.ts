/** A `ctx.world` that reports how steps read it. It is slow, so only dry runs use it. */
import type { CompiledEntity, Simulation, View, World } from '@tickmesh/shared/internal'

export interface Read {
  readonly type: CompiledEntity
  /** The read as the author wrote it, such as `ctx.world.tile.at(15)`. */
  readonly code: string
  /** Set if the step has read this property of an entity that it got by `code`. */
  readonly field?: string
}

type Report = (read: Read) => void

const PARAMETERS: Readonly<Record<string, string>> = { get: 'id', ownedBy: 'seat' }

type SeenWorld = ReturnType<Simulation['context']['seenBy']>

export function tracedWorld(
  { tables, byName }: Pick<World, 'tables'> & { readonly byName: Readonly<Record<string, unknown>> },
  report: Report,
  path = 'ctx.world',
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    tables.map(({ type }) => [type.name, tracedTable(byName[type.name] ?? {}, type, report, `${path}.${type.name}`)]),
  )
}

/** Reports only the reads of `targets`. Of other types, the server's `seenBy` has what the client has. */
export function tracedSeen(seen: SeenWorld, targets: readonly CompiledEntity[], report: Report): SeenWorld {
  const ofTargets: Report = (read) => void (targets.includes(read.type) && report(read))
  return new Proxy(seen, {
    get(_, name) {
      if (name === 'world')
        return tracedWorld({ tables: seen.moment.tables, byName: seen.world }, ofTargets, 'ctx.seenBy(…).world')
      const value: unknown = Reflect.get(seen, name)
      if (typeof value !== 'function') return value
      for (const type of targets)
        if (type.hitbox !== undefined) report({ type, code: `ctx.seenBy(…).${String(name)}(…)` })
      return value.bind(seen)
    },
  })
}

function tracedTable(table: object, type: CompiledEntity, report: Report, path: string): object {
  function* loop(): Generator<unknown> {
    const read = { type, code: `a loop over ${path}` }
    report(read)
    for (const entity of table as Iterable<View>) yield tracedEntity(entity, read, report)
  }
  return new Proxy(table, {
    get(_, name) {
      if (name === Symbol.iterator && type.grid === undefined) return loop
      const value: unknown = Reflect.get(table, name)
      if (name === 'count') report({ type, code: `${path}.count` })
      if (typeof value !== 'function' || typeof name !== 'string') return value
      return (...args: unknown[]) => {
        const shown = name === 'at' ? String(args[0]) : (type.grid === undefined && PARAMETERS[name]) || '…'
        const read = { type, code: `${path}.${name}(${shown})` }
        report(read)
        const traced = (entity: unknown) => tracedEntity(entity, read, report)
        const given = args.map((arg) => (typeof arg === 'function' ? (entity: View) => arg(traced(entity)) : arg))
        return traced(value.apply(table, given))
      }
    },
  })
}

function tracedEntity(entity: unknown, read: Read, report: Report): unknown {
  if (typeof entity !== 'object' || entity === null) return entity
  return new Proxy(entity, {
    get(_, name) {
      if (typeof name === 'string') report({ ...read, field: name })
      const value: unknown = Reflect.get(entity, name)
      return typeof value === 'function' ? value.bind(entity) : value
    },
    set: (_, name, value) => Reflect.set(entity, name, value),
  })
}
