/** Makes a project of the examples in the doc comments of the most used functions, so that their types can be checked. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Project } from '../.vitepress/projects.ts'

/** The 30 functions that starters and recipes call most often: their entry, the file that declares them, their names. */
const MAX_USED = [
  ['tickmesh', 'shared/src/definition/define-game.ts', 'defineGame'],
  ['tickmesh', 'shared/src/fields/field.ts', 'int fixed angle bool enumeration entityRef'],
  ['tickmesh', 'shared/src/definition/visibility-modifiers.ts', 'ownerOnly'],
  ['tickmesh', 'shared/src/game/input.ts', 'stick press button'],
  ['tickmesh', 'shared/src/definition/message-field-types.ts', 'text'],
  ['tickmesh', 'shared/src/collections/collection-fields.ts', 'list record'],
  ['tickmesh', 'shared/src/requests/request.ts', 'request'],
  ['tickmesh', 'shared/src/math/scalar.ts', 'clamp hypot'],
  ['tickmesh', 'shared/src/math/trig.ts', 'sin cos'],
  ['tickmesh', 'tickmesh/src/define-rules.ts', 'defineRules'],
  ['tickmesh', 'tickmesh/src/bots/define-bots.ts', 'defineBots'],
  ['tickmesh', 'tickmesh/src/waiting-room/player-name.ts', 'nameOf'],
  ['tickmesh/client', 'client-sdk/src/join/join.ts', 'join'],
  ['tickmesh/client', 'client-sdk/src/room/entity-objects.ts', 'entityObjects'],
  ['tickmesh/client', 'client-sdk/src/keep-playing.ts', 'keepPlaying'],
  ['tickmesh/client', 'client-sdk/src/browser/safe-storage.ts', 'safeStorage'],
  ['tickmesh/canvas', 'tickmesh/src/canvas/world-canvas.ts', 'worldCanvas'],
  ['tickmesh/controls', 'tickmesh/src/controls/controls.ts', 'controls'],
  ['tickmesh/phaser', 'tickmesh/src/phaser/play-in-scene.ts', 'playInScene'],
  ['tickmesh/sound', 'tickmesh/src/sound/index.ts', 'playSound'],
  ['tickmesh/testing', 'tickmesh/src/testing/test-match.ts', 'testMatch'],
] as const

/** What an example may use without declaring it. */
const SURROUNDINGS = `
${MAX_USED.map(([entry, , names]) => `import { ${names.replaceAll(' ', ', ')} } from '${entry}'`).join('\n')}
import { NO_ENTITY, type ShapeOf, type StepContext, type ViewOf } from 'tickmesh'
import type { EntityOf, RoomOf } from 'tickmesh/client'
import type { Scene } from 'phaser'
import type { Group, Mesh } from 'three'
import { expect } from 'vitest'

const place = { x: int(0, 800), y: int(0, 600) }
const least = { id: 'least', input: { move: stick() }, entities: {} }
const game = defineGame({
  id: 'examples',
  input: { move: stick(), run: button(), kick: press(), go: press(place), pen: press(place, { perTick: 8 }) },
  events: { eaten: {}, shot: { by: int(0, 16) } },
  messages: { toServer: { throwDice: {} } },
  attributes: { room: { turn: 0 }, player: { name: '' } },
  entities: {
    hero: { fields: { ...place, goalX: place.x, health: int(0, 100), heading: angle(12), points: list(record(place), 9) } },
    ball: { fields: place },
  },
})
const rules = defineRules(game, {})
type Ball = EntityOf<typeof game, 'ball'>
declare const ctx: StepContext<ShapeOf<typeof game>>, input: ReturnType<typeof ctx.inputOf>
declare const hero: ViewOf<ShapeOf<typeof game>, 'hero'>, ball: Ball
declare const room: RoomOf<typeof game>, move: { x: number; y: number }, draw: (view: object) => void
declare const scene: Scene, group: Group, model: Mesh
`

/** An example that begins with a property is a part of a definition or of rules. */
function whole(example: string): string {
  if (example.startsWith('fields:')) return `defineGame({ ...least, entities: { hero: {\n${example}} } })`
  if (/^(input|messages):/.test(example)) return `defineGame({ ...least,\n${example}})`
  if (/^on\w+:/.test(example)) return `defineRules(game, {\n${example}})`
  return `{\n${example.replaceAll(/^export /gm, '')}}`
}

/** Each run of indented lines is an example. Throws if the comment of the function, or of one of its forms, has none. */
function examplesOf(source: string, name: string): string[] {
  const documented = new RegExp(String.raw`/\*\*(?:(?!\*/).)*\*/\nexport (?:async )?function ${name}\b`, 'gs')
  return (source.match(documented) ?? ['']).flatMap((comment) => {
    const examples = comment.match(/(?:^ \* {5}.*\n)+/gm)
    if (examples === null) throw new Error(`The doc comment of ${name} has no example. Add one, indented by 4 spaces.`)
    return examples.map((example) => example.replaceAll(/^ \* {5}/gm, ''))
  })
}

export function commentExamples(root: string): Project {
  const examples = MAX_USED.flatMap(([, file, names]) => {
    const source = readFileSync(join(root, file), 'utf8')
    return names.split(' ').flatMap((name) => [`// ${name}, in ${file}`, ...examplesOf(source, name).map(whole)])
  })
  return { name: 'doc-comments', players: 0, files: new Map([['examples.ts', [SURROUNDINGS, ...examples].join('\n')]]) }
}
