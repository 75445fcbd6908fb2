/** The arena's bots. Each has a brain of its own, and sees only what a player sees. */
import { type BotPlayer, defineBots } from 'tickmesh'
import { type ArenaShape, arena } from '../game.ts'
import { botNames } from '../roster.ts'
import { Brain, type Intent } from './brain.ts'
import { Paths } from './paths.ts'

const THINK_MS = 33

interface Mind {
  readonly brain: Brain
  thoughtMs: number
  held?: Omit<Intent, 'presses'>
}

const minds = new WeakMap<BotPlayer<ArenaShape>, Mind>()
let paths: Paths | undefined

export const bots = defineBots(arena, {
  // The server adds none by itself. `--bots` lets them join from another process.
  fill: 0,
  options: (index) => ({ name: botNames[index % botNames.length], bot: true }),
  play(bot) {
    paths ??= new Paths()
    const mind: Mind = minds.get(bot) ?? { brain: new Brain(paths, () => bot.random()), thoughtMs: 0 }
    minds.set(bot, mind)
    const nowMs = bot.seconds * 1000
    const passedMs = nowMs - mind.thoughtMs
    if (passedMs < THINK_MS) return mind.held
    const { presses, ...held } = mind.brain.think(bot.view, bot.seat, nowMs, Math.min(100, passedMs))
    mind.thoughtMs = nowMs
    mind.held = held
    return { ...held, ...Object.fromEntries(presses.map((press) => [press, true])) }
  },
})
