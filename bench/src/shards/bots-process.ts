/** A child process with bots that play arena matches. */
import { setTimeout as wait } from 'node:timers/promises'
import { answerParent, setupFromParent } from '../parent.ts'
import { loadArena } from '../synctest/games.ts'
import { MatchBot } from './match-bot.ts'

interface BotsSetup {
  readonly urls: readonly string[]
  /** One bot joins for each entry, so a room may be listed several times. */
  readonly rooms: readonly string[]
  readonly seed: number
}

const JOIN_EVERY_MS = 15

const { urls, rooms, seed } = setupFromParent<BotsSetup>()
const { game } = await loadArena()
const bots = rooms.map((room, at) => new MatchBot(seed + at, room, seed))
const joining = Promise.all(
  bots.map((bot, at) => wait(at * JOIN_EVERY_MS).then(() => bot.join(game, urls[at % urls.length] ?? ''))),
)

const calls = answerParent({
  ready: async () => void (await joining),
  gaps: () => ({
    gaps: bots.flatMap(({ gaps }) => gaps.splice(0)),
    connected: bots.filter(({ tally }) => tally.connected).length,
  }),
  longestSilenceMs: () => Math.max(0, ...bots.map((bot) => bot.takeLongestSilenceMs())),
  tallies: () => bots.map(({ tally }) => tally),
  setQuiet(quiet: boolean) {
    for (const bot of bots) bot.quiet = quiet
  },
})

export type MatchBots = typeof calls
