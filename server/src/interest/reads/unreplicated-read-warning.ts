/** Tells the author which step reads what a client lacks, and what to do. */
import type { CompiledInterest } from '../compiled-interest.ts'
import type { Difference } from './diff-predicted-state.ts'
import type { StepRead } from './prediction-dry-run.ts'
import type { HiddenPart } from './unreplicated-state.ts'

const MAX_READS = 3
const ON_SERVER = 'Or read it in a command, which only the server runs.'

export interface HiddenRead {
  readonly part: HiddenPart
  /** The reads of the part's type. Empty if a body touches the part. */
  readonly reads: readonly StepRead[]
  readonly effect: Difference | 'throws'
}

/** The text begins with the place in the game, such as `entities.hero.step`. `tickmesh check` relies on that. */
export function hiddenReadWarning(found: HiddenRead, interest: CompiledInterest | undefined): string {
  const { part, effect } = found
  const { name } = part.type
  const [lack, remedy] = explain(found, interest)
  const wrong = describe(effect)
  const changed = effect === 'throws' ? undefined : effect.type
  const first = found.reads.find(({ by }) => by === changed) ?? found.reads[0]
  if (first === undefined)
    return `entities.${changed?.name ?? name}.body touches a ${name}, or its step casts a ray at one, but ${lack}. So ${wrong}. ${remedy}`
  const { by } = first
  const place = by === undefined ? 'step' : `entities.${by.name}.${by.step === undefined ? 'onContact' : 'step'}`
  // A step may call `at` with many numbers. The first one stands for all.
  const codes = new Map<string, string>()
  for (const { code } of found.reads.filter((read) => read.by === by)) {
    const kind = code.replace(/\(.*/, '')
    if (!codes.has(kind)) codes.set(kind, code)
  }
  return `${place} uses ${[...codes.values()].slice(0, MAX_READS).join(' and ')}, but ${lack}. So ${wrong}. ${remedy}`
}

export function describe(effect: HiddenRead['effect']): string {
  if (effect === 'throws') return 'the step throws on the page'
  const { type, field } = effect
  if (type.grid !== undefined) return `the page predicts wrong cells of ${type.name}`
  return `the page predicts a wrong ${field === undefined ? `number of ${type.name}` : `${type.name}.${field}`}`
}

function explain({ part, reads }: HiddenRead, interest: CompiledInterest | undefined): [lack: string, remedy: string] {
  const { name, grid } = part.type
  if (part.kind === 'field') {
    const [wrapper, who] =
      part.field.field.visibility === 'team' ? ['teamOnly', "the owner's team"] : ['ownerOnly', 'the owner']
    return [
      `${name}.${part.field.name} is ${wrapper}, and only ${who} gets it`,
      `If it is no secret, remove ${wrapper}. ${ON_SERVER}`,
    ]
  }
  const always = `If it is no secret, add '${name}' to interest.always.`
  const { grid: near, visible } = interest?.rule ?? {}
  const { x, y, extent } = part.table
  if (grid !== undefined)
    return [
      `interest hides the cells of ${name} that are far from the player`,
      `Read only near cells, and check that the grid's cellSize of ${grid.cellSize} is in the units of your positions. ${always}`,
    ]
  if (near !== undefined && extent === undefined && (x === undefined || y === undefined))
    return [
      `${name} has no fields "${interest?.ground?.x}" and "${interest?.ground?.y}", so interest hides it from all players but its owner`,
      `${always} If it has a place in other fields, name them in its option \`position\`, or list it in interest.extents. ${ON_SERVER}`,
    ]
  const rules = [near && `is further away than ${near.radius}`, visible && 'interest.visible refuses']
  const lack = `a page lacks each ${name} that ${rules.filter(Boolean).join(', or that ')}`
  if (reads.length === 0) return [lack, `If it is large, list it in interest.extents. ${always}`]
  if (reads.some(({ code }) => /\.(at\(|count$)/.test(code)))
    return [
      `${lack}, and counts only the others`,
      `Find a near ${name} by within(…) or by its id, and keep a fixed map in a level or a grid. ${always}`,
    ]
  return [
    lack,
    `Let only those in view have an effect, or let the effect be a hit: a command, or a despawn. If they are no secret, widen the view, or add '${name}' to interest.always.`,
  ]
}
