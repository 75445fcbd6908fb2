/** Puts a game and its rules together from traits. The match's seed draws their numbers. */
import { defineGame, fixed, float32, SeededRandom, stick } from 'tickmesh'
import type { Match } from '../play/match.ts'
import type { Program } from '../play/play-match.ts'
import { body2d, body3d } from './bodies.ts'
import { glides, walks } from './movement.ts'
import { darts, rays } from './shooting.ts'
import { dice, fields, saves } from './state.ts'
import { attachments, interest } from './surroundings.ts'
import { oneOf, type Setting, type Trait } from './trait.ts'

/** In the order of their steps. The other traits of a match are variants of these. */
const TRAITS = { glides, walks, body2d, body3d, rays, darts, attachments, fields, dice, saves, interest }

export async function generateGame({ traits: names, seed }: Match, edition: number | undefined): Promise<Program> {
  const random = new SeededRandom(seed)
  const has = (name: string) => names.includes(name)
  const is3d = has('walks') || has('body3d')
  const place = has('float-positions') ? float32() : fixed(-256, 256, oneOf(random, [1 / 256, 1 / 1024]))
  const setting: Setting = {
    random,
    has,
    is3d,
    position: { x: place, y: place, ...(is3d && { z: place }) },
    at: (x, across, height = 0) => (is3d ? { x, y: height, z: across } : { x, y: across }),
  }
  const traits = [base(setting)]
  for (const [name, make] of Object.entries(TRAITS)) if (has(name)) traits.push(await make(setting))
  const { game, hero, entities, rules } = traits.reduce(merge)
  const definition = {
    ...game,
    ...(edition !== undefined && { edition }),
    id: 'generated',
    snapshotRate: oneOf(random, [15, 20, 30]),
    attributes: { room: { luck: 0, seconds: 0 } },
    entities: { hero, ...entities },
  }
  return { game: defineGame(definition as never), rules: rules as never }
}

/** Has all the hooks that run in these matches, so that their order is in the trace. */
function base({ at, has }: Setting): Trait {
  const noted = () => {}
  return {
    game: { input: { move: stick() } },
    rules: {
      onCreate: (room) => room.scheduleEvery('second', 1000),
      onJoin: (room, { seat }) => room.spawn('hero', { owner: seat, ...at(0, 2.5 * seat - 3, has('walks') ? 2.5 : 1) }),
      timers: { second: (room) => room.setAttributes({ seconds: Number(room.attributes.seconds) + 1 }) },
      ...{ onTick: noted, onLeave: noted, onDisconnect: noted, onReconnect: noted, onDispose: noted },
    },
  }
}

/** Two functions run one after the other, and two objects are merged. */
function merge<Part>(first: Part, second: Part): Part {
  if (typeof first === 'function' && typeof second === 'function')
    return ((...given: unknown[]) => void [first(...given), second(...given)]) as Part
  if (typeof first !== 'object' || first === null) return second
  const merged: Record<string, unknown> = { ...(first as object) }
  for (const [name, part] of Object.entries(second as object)) merged[name] = merge(merged[name], part)
  return merged as Part
}
