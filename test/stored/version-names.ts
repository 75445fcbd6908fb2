/**
 * The names by which pages, shards and stored matches tell one version of a game from another. Stored values belong to
 * these games, so they must not change.
 */
import * as tickmesh from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { sourceHash } from '../../tickmesh/src/vite/source-hash.ts'

const { angle, bool, circle, entityRef, fixed, groundedFlag, int, parentRef, parts, platformRef, press } = tickmesh

const step = () => {}
const place = fixed(-64, 64, 1 / 256)
const flat = { x: place, y: place }
const walker = { ...flat, z: place, vx: place, vy: place, vz: place, tick: int(0, 2 ** 31 - 1) }

function bodies(physics: { fields: object; body(options: never): object }, kind: string): object {
  const body = physics.body({ shape: { kind, radius: 1 }, mass: 2 } as never)
  return { entities: { ball: { fields: physics.fields, body, step, onContact: step } } }
}

const GAMES: Readonly<Record<string, () => object>> = {
  plain: () => ({ entities: { hero: { fields: flat, step } } }),
  presses: () => ({ input: { fire: press({ aim: angle(10) }) }, entities: { hero: { fields: flat, step } } }),
  events: () => ({ events: { hit: { by: entityRef() }, rang: {} }, step, entities: {} }),
  positions: () => ({
    entities: {
      bird: { fields: { left: place, top: place }, hitbox: circle(1, { x: 'left', y: 'top' }) },
      crumb: { fields: { a: place, b: place }, index: tickmesh.placeIndex({ x: 'a', y: 'b' }) },
      ghost: { fields: { u: place, v: place }, position: { x: 'u', y: 'v' } },
      giant: { fields: flat, hitbox: parts({ head: circle(1, { at: { y: 2 } }), body: circle(2) }) },
    },
  }),
  attachments: () => ({
    input: { jump: press() },
    entities: {
      raft: { fields: { ...flat, heading: angle(12) }, platformRadius: 4, step },
      sailor: { fields: { ...flat, deck: parentRef({ turns: true, steers: true }), grounded: groundedFlag() }, step },
      diver: { fields: { ...flat, deck: parentRef(), isDry: groundedFlag() } },
      pot: { fields: { ...flat, carrier: parentRef(), grounded: bool() } },
    },
  }),
  walk: () => ({
    up: 'y',
    level: tickmesh.level(),
    entities: {
      hero: { fields: { ...walker, grounded: groundedFlag(), on: platformRef() }, motion: step, step },
    },
  }),
  bodies2d: () => ({ predict: 'near', ...bodies(physics2d(), 'circle') }),
  bodies3d: () => bodies(physics3d(), 'sphere'),
}

const MODULES: Readonly<Record<string, string>> = {
  'game.ts': `import { defineGame } from 'tickmesh'\nimport { entities } from './entities.ts'\n\nexport const game = defineGame({\n  id: 'named',\n  input: {},\n  entities,\n})\n`,
  'entities.ts': 'export const entities = { hero: { max: MAX_HEROES, fields: {} } }\n',
}

export function namesOfGames() {
  const named = Object.entries(GAMES).map(([name, definition]) => {
    const game = tickmesh.defineGame({ id: name, input: {}, ...definition() } as never)
    return [name, { schemaHash: game.schemaHash }]
  })
  return Object.fromEntries(named)
}

/** The name that a build gives the game in `MODULES`. */
export function buildName(): Promise<string> {
  const read = async (id: string) => ({ text: MODULES[id] ?? '', imports: ['entities.ts'] })
  return sourceHash('game.ts', read, { env: {}, define: { MAX_HEROES: '4' } })
}
