/** Before edition 5, a field's number type decides whether it slides. This names the fields for which that seems wrong. */
import type { CompiledEntity, CompiledField } from '../../game/compiled-game.ts'
import { isPlacement, slidingFields } from '../../game/position.ts'
import type { Advice } from '../../options/usage-warning.ts'

/** No player reads these, so it does not matter that they slide. */
const VELOCITY = /^(v[xyz]|spin[XYZ]?)$/

/** The fields that start and that stop sliding in edition 5, without those that no player sees. */
export function slideChanges(type: CompiledEntity): Record<'start' | 'stop', CompiledField[]> {
  const [before, after] = [slidingFields(type, false), slidingFields(type, true)]
  const velocities = type.linear.map(({ velocity }) => type.fields[velocity])
  const isSeen = (one: CompiledField) =>
    one.field.visibility !== 'server' && !velocities.includes(one) && !VELOCITY.test(one.name)
  return {
    start: after.filter((one) => !before.includes(one) && isSeen(one)),
    stop: before.filter((one) => !after.includes(one) && isSeen(one)),
  }
}

export function slideAdvice(type: CompiledEntity): Advice[] {
  const { start, stop } = slideChanges(type)
  const jumping = start.filter((one) => one.field.kind === 'float32' && isPlacement(type, one)).map(({ name }) => name)
  const late = stop.map(({ name }) => name)
  const where = `entities.${type.name}`
  const advice: Advice[] = []
  // A type that nothing moves is rarely predicted.
  if (!type.step && !type.motion) return advice
  if (jumping.length > 0)
    advice.push({
      code: 'POSITION_JUMPS',
      where,
      problem: `The position of "${type.name}" jumps at a correction, because a float32 does not slide before edition 5.`,
      remedy: `Declare ${jumping.join(', ')} with float32({ slide: true }), or set \`edition: 5\`.`,
    })
  // In a type without a position, any field may be one.
  if (late.length > 0 && type.position.some(Boolean))
    advice.push({
      code: 'VALUE_SLIDES',
      where,
      problem: `A correction of ${late.join(', ')} in "${type.name}" takes up to a second to show, because every smooth field slides before edition 5.`,
      remedy: 'Give { slide: false } to a value such as health, and { slide: true } to one that is drawn as movement.',
    })
  return advice
}
