/** Says why the keys of a game do nothing. It judges only by what the game does. */
import { type AnyField, AXES, type CompiledEntity, type CompiledGame } from '@tickmesh/shared/internal'
import { idleInputs, inputNames, trackWrites, type Writes } from './input-effect-probe.ts'
import type { InstrumentedGame } from './instrumented-game.ts'
import type { ProblemCollector } from './problem.ts'
import type { WorldCheckpoint } from './world-checkpoint.ts'

const CODE = 'INPUT_WITHOUT_EFFECT'
const IF_LATER = 'If that happens only later in a match, use --seconds 60, or write bots that get there.'

export interface Played extends Pick<InstrumentedGame, 'readers' | 'moved'> {
  readonly moments: readonly WorldCheckpoint[]
  /** The types of which a player has owned an entity, and the fields of these entities that have changed, as `ship.x`. */
  readonly owned: ReadonlySet<string>
  readonly changed: ReadonlySet<string>
}

/** Returns the inputs that had no effect, but may only wait for their occasion, such as a key that opens doors. */
export function adviseOnInputs(game: CompiledGame, played: Played, problemCollector: ProblemCollector): string[] {
  const { moments, owned, readers, moved } = played
  const names = inputNames(game)
  if (names.length === 0 || moments.length === 0) return []
  const idle = idleInputs(game, moments)
  const isDirection = (name: string) => game.levels.some((level) => level.name === name && level.field.step === 1 / 127)
  const suspects = idle.filter((name) => idle.length === names.length || isDirection(name))
  const unowned = suspects
    .map((name) => [...(readers.get(name) ?? [])])
    .find((types) => types.length > 0 && !types.some((type) => type === '' || owned.has(type)))
  if (unowned !== undefined || (owned.size === 0 && idle.length === names.length && readers.size === 0)) {
    const [type] = unowned ?? []
    const message = `No ${type ?? 'entity'} belongs to a player, so what players press has no effect.`
    const remedy = `Spawn one for each player: room.spawn(${type ? `'${type}'` : 'type'}, { owner: player.seat }). ${IF_LATER}`
    problemCollector.warn('NO_OWNER', 'rules.onJoin', message, remedy)
    return []
  }
  const [pressed, untouched] = [trackWrites(game, moments, []), trackWrites(game, moments, names)]
  for (const type of game.entities.filter(({ name }) => owned.has(name))) {
    if (type.step && type.motion && !moved.has(type.name) && !game.physics?.bodies[type.index]) {
      const message = `The motion of ${type.name} never ran. A type with a step moves only when the step asks for it.`
      problemCollector.warn(
        CODE,
        `entities.${type.name}.step`,
        message,
        `Call ctx.move(${type.name}) in the step. ${IF_LATER}`,
      )
    }
    for (const { name, field } of type.fields) {
      const place = `${type.name}.${name}`
      const writes = pressed.writes.get(place)
      const bySteering = Math.abs((writes?.sum ?? 0) - (untouched.writes.get(place)?.sum ?? 0))
      if (writes === undefined || !(bySteering > (writes.count * field.step) / 1000)) continue
      const fault = faultOf(type, name, field, writes, played)
      if (fault !== undefined) problemCollector.warn(CODE, `entities.${place}`, ...fault)
    }
  }
  for (const [where, onlyReturns] of pressed.onlyReturns)
    if (onlyReturns && (where.endsWith('.motion') || suspects.length > 0))
      problemCollector.warn(
        CODE,
        where,
        'This function returns a result, which nothing uses, and writes no field.',
        'Change the entity itself, as in entity.x += move.x * 400 * dt.',
      )
  const hasCause = problemCollector.has(CODE)
  return idle.filter((name) => {
    if (!readers.has(name))
      problemCollector.warn(
        'UNUSED_INPUT',
        `input.${name}`,
        `No step or motion has read the input "${name}".`,
        'Use it, or remove it. If a step needs it only in rare cases, read it before the condition.',
      )
    else if (!suspects.includes(name)) return true
    else if (!hasCause)
      problemCollector.warn(
        CODE,
        `input.${name}`,
        `The input "${name}" is read, but changed no field, and caused no event or command.`,
        `Write the result into a field of the entity. Look for a factor that is 0, such as a field that spawn does not set, or a condition that is never true. ${IF_LATER}`,
      )
    return false
  })
}

export function roundedAway(place: string, max: number, { step }: AnyField): [message: string, remedy: string] {
  return [
    `${place} never changes: a tick adds at most ${Number(max.toPrecision(3))}, which is rounded away, because the field's step is ${step}.`,
    'Give the field a finer step, as in fixed(0, 1000, 1 / 256) or angle(12), or change it faster.',
  ]
}

/** For a field whose writes depend on the inputs. */
function faultOf(
  type: CompiledEntity,
  name: string,
  field: AnyField,
  { count, kept, max: most, outOfRange }: Writes,
  { changed }: Played,
): [message: string, remedy: string] | undefined {
  const place = `${type.name}.${name}`
  const [min, max, change] = [field.rawMin * field.step, field.rawMax * field.step, Number(most.toPrecision(3))]
  if (kept === 0 && most <= field.step / 2) return roundedAway(place, most, field)
  const axes = type.position.filter((axis) => axis !== undefined)
  if (axes.some((axis) => axis.name === name) && outOfRange && (kept === 0 || most > max - min))
    return [
      `${place} stays at the ends of its range, ${min} to ${max}. One tick tries to change it by up to ${change}.`,
      'Widen the range of the field, or make the entity slower: multiply speeds by dt.',
    ]
  if (field.smooth && kept > count / 4 && !changed.has(place))
    return [
      `Inputs change ${place} in a step or motion, but the rules always set it back.`,
      'Do not write this field in onTick. To limit it, use clamp in the step or motion.',
    ]
  const position = type.position[AXES.findIndex((axis) => `v${axis}` === name)]
  if (position !== undefined && axes.every((axis) => !changed.has(`${type.name}.${axis.name}`)))
    return [
      `Inputs change ${place}, but the ${type.name} never moves.`,
      `Add ${type.name}.${position.name} += ${place} * dt to its motion.`,
    ]
  return undefined
}
