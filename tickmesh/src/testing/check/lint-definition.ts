/** Finds mistakes that show in the definition itself. */

import type { Rules } from '@tickmesh/server/host'
import type { Game } from '@tickmesh/shared'
import type { AnyField, CompiledEntity } from '@tickmesh/shared/internal'
import type { ProblemCollector } from './problem.ts'

export const COMMENTS_AND_TEXTS = /\/\*[\s\S]*?\*\/|\/\/.*|'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|`(?:\\.|[^`\\])*`/g
const POWER = /[^\s\d]\s*\*\*(?!\s*=)|\*\*=|\*\*\s*[^\s\d]/
const DATE = /\bnew Date\b/
export const USES_DATE = 'This function uses new Date, which differs between machines.'
const RIDER_FIELDS = ['x', 'y', 'z', 'vx', 'vy', 'vz', 'grounded', 'tick']
const TURNS = [Math.PI, 2 * Math.PI, 180, 360]
const ANGLE_NAME = /angle|aim|heading|rotation|yaw|facing|bearing/i

export function adviseOnDefinition(game: Game, rules: Rules, problemCollector: ProblemCollector): void {
  for (const { code, where, problem, remedy } of game.advice ?? []) {
    if (code === 'SNAPSHOT_RATE') problemCollector.warn(code, where, problem, remedy)
  }
  for (const entity of game.entities) {
    if (lacksPlatformRef(entity, game))
      problemCollector.warn(
        'PLATFORM_NOT_DECLARED',
        `entities.${entity.name}.fields`,
        `This type has no platformRef, so other players see a "${entity.name}" lag behind the moving platform that it rides.`,
        'Add the field platform: platformRef(), which walk sets.',
      )
    if (game.attachments !== undefined && hasPlainGrounded(entity))
      problemCollector.warn(
        'GROUNDED_NOT_DECLARED',
        `entities.${entity.name}.fields.grounded`,
        `This field is no groundedFlag, so clients do not render a "${entity.name}" as a character on moving platforms.`,
        'Declare it with groundedFlag(). If it means something else, rename it.',
      )
    for (const { name, field } of entity.fields) {
      if (ANGLE_NAME.test(name) && isPlainAngle(field))
        problemCollector.warn(
          'ANGLE_AS_NUMBER',
          `entities.${entity.name}.fields.${name}`,
          `${name} has the range of an angle, but screens turn it the long way round when it passes its end.`,
          'Declare it as angle(12).',
        )
    }
    adviseOnCode(entity, game, problemCollector)
  }
  const { messages = {} } = rules as { readonly messages?: Readonly<Record<string, unknown>> }
  const builtIn = 'waitingRoom' in rules ? ['ready', 'kick', 'start'] : []
  for (const { name } of game.toServer) {
    if (messages[name] === undefined && !builtIn.includes(name))
      problemCollector.warn(
        'UNHANDLED_MESSAGE',
        `messages.toServer.${name}`,
        `Players can send the message "${name}", but the rules do nothing with it.`,
        `Add the function rules.messages.${name}, or remove the message.`,
      )
  }
}

function isPlainAngle({ kind, smooth, rawMin, rawMax, step }: AnyField): boolean {
  const isTurn = (value: number) => TURNS.some((turn) => Math.abs(Math.abs(value) - turn) < 0.02)
  return kind === 'fixed' && smooth && isTurn(rawMax * step) && (rawMin === 0 || isTurn(rawMin * step))
}

/** The checks during play cannot see these two, because they are no calls of functions. */
function adviseOnCode({ name, index }: CompiledEntity, game: Game, problemCollector: ProblemCollector): void {
  // The game's code has its own step first, then the step and the motion of each entity type. That of its physics has
  // the onContact of each type.
  const functions = {
    step: game.code[1 + 2 * index],
    motion: game.code[2 + 2 * index],
    onContact: game.physics?.code[index],
  }
  for (const [part, run] of Object.entries(functions)) {
    const code = String(run ?? '').replace(COMMENTS_AND_TEXTS, ' ')
    const where = `entities.${name}.${part}`
    if (POWER.test(code))
      problemCollector.warn(
        'NON_DETERMINISTIC',
        where,
        'This function uses **, whose result may differ between browsers.',
        'Multiply, or import pow from tickmesh.',
      )
    if (DATE.test(code))
      problemCollector.warn(
        'NON_DETERMINISTIC',
        where,
        USES_DATE,
        part === 'motion' ? 'Count the time in a field: entity.age += dt.' : 'Use ctx.tick and ctx.dt.',
      )
  }
}

function hasPlainGrounded({ fields, grounded }: CompiledEntity): boolean {
  return grounded === undefined && fields.some(({ name }) => name === 'grounded')
}

/** True if a type has the fields that `walk` needs on moving platforms, but none in which to record its platform. */
function lacksPlatformRef({ name, fields }: CompiledEntity, { platformRefs }: Game): boolean {
  const mayRide = RIDER_FIELDS.every((needed) => fields.some((field) => field.name === needed))
  return mayRide && platformRefs?.fields[name] === undefined
}
