/** Puts a game and its rules together from traits. The match's seed draws their numbers. */
import { defineGame, fixed, float32, publicInput, SeededRandom, stick } from 'tickmesh'
import type { Match } from '../play/match.ts'
import type { Program } from '../play/play-match.ts'
import { body2d, body3d } from './bodies.ts'
import { glides, walks } from './movement.ts'
import { timers, watches } from './rounds.ts'
import { fuses, secrets } from './secrets.ts'
import { darts, rays } from './shooting.ts'
import { dice, fields, saves } from './state.ts'
import { attachments, interest } from './surroundings.ts'
import { merge, oneOf, type Setting, type Trait } from './trait.ts'

/** In the order of their steps: `dice` can roll before any press is read. The other traits of a match are variants of these. */
const TRAITS = {
  dice,
  glides,
  walks,
  body2d,
  body3d,
  rays,
  darts,
  attachments,
  fields,
  saves,
  interest,
  timers,
  watches,
  secrets,
  fuses,
}
const ROUND_MS = 500

export async function generateGame({ traits: names, seed }: Match): Promise<Program> {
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
    id: 'generated',
    snapshotRate: oneOf(random, [15, 20, 30]),
    attributes: { room: { luck: 0, round: 0, pulse: 0, notice: 0, gems: '', minted: 0, hands: '' } },
    entities: { hero, ...entities },
  }
  return { game: defineGame(definition as never), rules: rules as never }
}

/** Has all the hooks that run in these matches, so that their order is in the trace. */
function base({ at, has }: Setting): Trait {
  const noted = () => {}
  return {
    // Clients predict their rivals' bodies.
    game: { input: { move: has('body2d') || has('body3d') ? publicInput(stick()) : stick() } },
    rules: {
      onCreate: (room) => room.scheduleEvery('round', ROUND_MS),
      onJoin: (room, { seat }) => room.spawn('hero', { owner: seat, ...at(0, 2.5 * seat - 3, has('walks') ? 2.5 : 1) }),
      timers: { round: (room) => room.setAttributes({ round: Number(room.attributes.round) + 1 }) },
      ...{ onTick: noted, onLeave: noted, onDisconnect: noted, onReconnect: noted, onRestore: noted, onDispose: noted },
    },
  }
}
