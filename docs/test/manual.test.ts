/** Compares the tables of the manual with the code, so that a new name cannot be left out. */
import { readdirSync, readFileSync } from 'node:fs'
import * as tickmesh from 'tickmesh'
import { expect, test } from 'vitest'

const root = new URL('../../', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')

/** Returns what the pattern's first group matches. Fails if there is nothing, because then the code has changed its form. */
function namesIn(text: string, pattern: RegExp): string[] {
  const names = [...text.matchAll(pattern)].map(([, name = '']) => name)
  expect(names, `matches of ${pattern}`).not.toEqual([])
  return names
}

/** Returns the names that no table of the page has in its first column. `heading` limits this to one section. */
function missing(names: readonly string[], page: string, heading?: string): string[] {
  const text = read(`docs/manual/${page}.md`)
  const [section = ''] = heading === undefined ? [text] : (text.split(`# ${heading}\n`)[1] ?? '').split(/^#/m)
  const cells = namesIn(section, /^\| ([^|]+) \|/gm).join()
  return names.filter((name) => !new RegExp(`\`${name}[\`(: ]`).test(cells))
}

/** Returns the properties and methods of an exported interface or object type. */
function membersOf(path: string, type: string): string[] {
  const [body = ''] = namesIn(read(path), new RegExp(`^export (?:interface|type) ${type}\\b.*?\\{$(.*?)^\\}`, 'gms'))
  return namesIn(body.replaceAll(/@internal.*\n.*/g, ''), /^ {2}(?:readonly )?(\w+)[?:(<]/gm)
}

const SHAPE = 'shared/src/game/inferred-types.ts'
const RULES = 'server/src/room/api/rules-api.ts'

test.each([
  ['entities', 'What every entity has', SHAPE, 'EntityBase'],
  ['entities', 'What every entity has', SHAPE, 'EntityTable'],
  ['steps', 'Steps', SHAPE, 'StepContext'],
  ['hitboxes', 'Queries', SHAPE, 'SeenWorld'],
  ['hitboxes', 'Queries', SHAPE, 'RayOptions'],
  ['rules', 'Hooks', RULES, 'Rules'],
  ['rules', 'What `room` offers', RULES, 'Room'],
  ['rules', 'What `player` offers', RULES, 'Player'],
])('%s.md, "%s", has all members in %s of %s', (page, heading, path, type) => {
  expect(missing(membersOf(path, type), page, heading)).toEqual([])
})

test.each([
  ['definition', 'Field types', 'fields/field.ts'],
  ['definition', 'Field types', 'definition/visibility-modifiers.ts'],
  ['definition', 'Field types', 'definition/message-field-types.ts'],
  ['definition', 'Inputs', 'game/input.ts'],
  ['definition', 'Motion', 'game/motion.ts'],
  ['hitboxes', 'Hitboxes and rays', 'definition/hitbox-shapes.ts'],
  ['hitboxes', 'Hitboxes and rays', 'definition/hitbox-parts.ts'],
])('%s.md, "%s", has all public functions of %s', (page, heading, path) => {
  const functions = namesIn(read(`shared/src/${path}`), /^export function (\w+)/gm).filter((name) => name in tickmesh)
  expect(missing(functions, page, heading)).toEqual([])
})

test.each([
  ['client-sdk/src/api/room.ts', 'Room'],
  ['client-sdk/src/api/room.ts', 'FrameInfo'],
  ['client-sdk/src/events/event-tracker.ts', 'EventInfo'],
])('client.md has all members in %s of %s', (path, type) => {
  expect(missing(membersOf(path, type), 'client')).toEqual([])
})

test('the reference has each finding of tickmesh check', () => {
  const files = ['testing/check', 'commands/check'].flatMap((folder) =>
    readdirSync(new URL(`tickmesh/src/${folder}/`, root)).map((name) => `${folder}/${name}`),
  )
  const code = [...files, 'cli/check.ts'].map((file) => read(`tickmesh/src/${file}`)).join('\n')
  expect(missing(namesIn(code, /(?:\.warn\(\s*|code: )'([A-Z_]+)'/g), '../reference/errors')).toEqual([])
})
