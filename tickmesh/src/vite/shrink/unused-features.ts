/** Switches off the constants of shared/src/features.ts whose features a page cannot use. */
import type { Edit, SyntaxNode } from './syntax-tree.ts'

/** A game cannot use a feature without one of these words in its code. */
export const FEATURE_WORDS: Readonly<Record<string, readonly string[]>> = {
  USES_ANGLES: ['angle'],
  USES_BOOLS: ['bool', 'button'],
  USES_COMMANDS: ['commands'],
  USES_ENUMERATIONS: ['enumeration'],
  USES_EVENTS: ['events'],
  USES_FLAGS: ['flags'],
  USES_FLOATS: ['float32'],
  USES_HIDDEN_FIELDS: ['ownerOnly', 'serverOnly', 'visibility'],
  USES_LINEAR: ['linear', 'pairs'],
  USES_MESSAGES: ['messages'],
  USES_MOTION: ['motion'],
  USES_PHYSICS: ['compilePhysics'],
  USES_PRESSES: ['press'],
  USES_PRIOR: ['prior'],
  USES_SEEN_BY: ['seenBy'],
  USES_SPAWNS: ['spawn', 'despawn', 'spawnByRules'],
  USES_STICKS: ['stick', 'isStick'],
}

/** Rewrites features.ts so that its values stay the same, but the bundler does not write them into other modules yet. */
export function withOpenValues(features: string): string {
  return features.replace(/(const USES_\w+ =) true/g, '$1 /* @__PURE__ */ Object.is(0, 0)')
}

/** Returns the value of each constant. One whose name the page uses for something of its own is left alone. */
export function featureValues(words: ReadonlySet<string>): Map<string, boolean> {
  const constants = Object.entries(FEATURE_WORDS).filter(([name]) => !words.has(name))
  return new Map(constants.map(([name, needed]) => [name, needed.some((word) => words.has(word))]))
}

/** Replaces a use of a constant by its value. The minifier then removes the code that cannot run. */
export function valueEdit(
  values: ReadonlyMap<string, boolean>,
  node: SyntaxNode,
  parent: SyntaxNode,
): Edit | undefined {
  const value = node.type === 'Identifier' ? values.get(node.name ?? '') : undefined
  if (value === undefined || parent.id === node || parent.type.endsWith('Specifier')) return undefined
  return { start: node.start, end: node.end, text: String(value) }
}
