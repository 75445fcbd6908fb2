/**
 * Finds a motion that waits for a field to leave its range, as in `ship.x += …; if (ship.x < 0) …`. That never happens,
 * because each write is clamped. The motion runs with sample values: as it really does, and with a range that gives way.
 */
import { SeededRandom } from '@tickmesh/shared'
import { type AnyField, type CompiledEntity, type CompiledGame, fromRaw } from '@tickmesh/shared/internal'
import type { ProblemCollector } from './problem.ts'

type Values = Record<string, unknown>
/** Returns the fields after one tick. A write that would take the field `name` out of its range ends `beyond` outside. */
type Tick = (name: string, beyond: number) => Values

const SAMPLES = 100

export function adviseOnBounds(
  game: CompiledGame,
  level: object | undefined,
  problemCollector: ProblemCollector,
): void {
  const random = new SeededRandom(1)
  for (const type of game.entities) {
    if (type.motion === undefined || type.linear.length > 0) continue
    const ticks = Array.from({ length: SAMPLES }, () => sampleTick(game, type, level, random))
    const code = String(game.code[2 + 2 * type.index])
    for (const { name, field } of type.fields) {
      if (!hasEnds(field) || field.rawMax - field.rawMin < 2) continue
      const isCompared = new RegExp(`\\.${name}\\)?\\s*[<>](?!=)|[<>]\\s*\\w+\\.${name}\\b`).test(code)
      if (!ticks.some((tick) => waitsForBound(tick, type, name, field, isCompared))) continue
      const [place, range] = [`${type.name}.${name}`, `${field.rawMin * field.step} to ${field.rawMax * field.step}`]
      problemCollector.warn(
        'BOUND_NEVER_PASSED',
        `entities.${place}`,
        `The motion waits for ${place} to leave its range, ${range}. That never happens: each write is clamped at once.`,
        `Compute the new value in a variable, test that, and then write it into ${place}. Or widen the field's range.`,
      )
    }
  }
}

function waitsForBound(tick: Tick, type: CompiledEntity, name: string, field: AnyField, isCompared: boolean): boolean {
  const range = (field.rawMax - field.rawMin) * field.step
  const differ = (a: Values, b: Values) =>
    type.fields.some(({ name, field }) =>
      typeof a[name] === 'number'
        ? Math.abs(a[name] - Number(b[name])) > field.step / 2
        : JSON.stringify(a[name]) !== JSON.stringify(b[name]),
    )
  try {
    const real = tick(name, 0)
    // A motion that tests for the bound itself, as in `fuel === 0`, relies on the clamping.
    if (differ(real, tick(name, -field.step / 1000))) return false
    if (isCompared && differ(real, tick(name, field.step / 1000))) return true
    return Math.abs(Number(real[name]) - Number(tick(name, Math.max(field.step, range / 8))[name])) > range / 2
  } catch {
    // A motion need not work with values that its fields cannot have.
    return false
  }
}

function sampleTick(game: CompiledGame, type: CompiledEntity, level: object | undefined, random: SeededRandom): Tick {
  const sample = (field: AnyField) => {
    const raws = [field.rawMin, field.rawMax, field.initial, random.int(field.rawMin, field.rawMax)]
    return field.kind === 'float32' ? 2 * random.next() - 1 : fromRaw(field, raws[random.int(0, 3)] ?? 0)
  }
  const fields = type.fields.filter(({ field }) => !field.block)
  const start = Object.fromEntries(fields.map(({ name, field }) => [name, sample(field)]))
  const held: Values = {}
  for (const { name, part, field } of game.levels)
    held[name] = part === '' ? sample(field) : Object.assign({ [part]: sample(field) }, held[name])
  return (tried, beyond) => {
    const values = { ...start }
    const write = (name: string, value: unknown, outside: number) => {
      const field = fields.find((known) => known.name === name)?.field
      values[name] = value
      if (field === undefined || !hasEnds(field)) return true
      if (Number(value) < field.rawMin * field.step) values[name] = field.rawMin * field.step - outside
      if (Number(value) > field.rawMax * field.step) values[name] = field.rawMax * field.step + outside
      return true
    }
    const entity = new Proxy(values, {
      set: (_, name, value) => write(String(name), value, name === tried ? beyond : 0),
    })
    type.motion?.(entity, held, 1 / game.tickRate, level)
    write(tried, values[tried], 0)
    return values
  }
}

function hasEnds({ kind, block }: AnyField): boolean {
  return !block && (kind === 'fixed' || kind === 'int')
}
