/**
 * `npm run bench -- editions` compares what a starter's room costs the server in editions 4 and 5, on a clean network.
 *   --starter dots   --seconds 60   --rooms 2 (of each edition)   --seed 1   --json
 *
 * The rooms run in virtual time and take turns every 100 ms, so a busy machine slows them alike. Their players are clients
 * that the game's bots play, on ordered links with different round trips. Only the server's timers and its handling of messages
 * count, and no sockets. A call in which the process seems to have waited for a core counts as an average one.
 * Bots play differently in each room, so the rooms of one edition show how far the figures can be trusted.
 */
import { type Game, SeededRandom } from '@tickmesh/shared'
import { EDITIONS, type EditionDefaults, type Link } from '@tickmesh/shared/internal'
import { BotController } from '../../../tickmesh/src/bots/bot-controller.ts'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { roundTripMsOf } from '../../../tickmesh/src/commands/bench/round-trips.ts'
import { type GameModule, gameModule } from '../../../tickmesh/src/project/game-module.ts'
import { Lab } from '../../../tickmesh/src/testing/lab.ts'
import { round, sum } from '../../../tickmesh/src/testing/statistics.ts'
import { option, readOptions, SEED } from '../options.ts'
import { figuresTable, finish, heading } from '../report.ts'

const STARTERS = ['dots', 'land', 'quest', 'strike']
const WARM_UP_SECONDS = 30
const TURN_MS = 100
/** A longer call has probably been interrupted. */
const MAX_CALL_MS = 2.5

class CallTimes {
  calls = 0
  #timedCalls = 0
  #timedMs = 0
  #startMs = 0

  start(): void {
    this.#startMs = performance.now()
  }

  stop(): void {
    const ms = performance.now() - this.#startMs
    this.calls++
    if (ms > MAX_CALL_MS) return
    this.#timedCalls++
    this.#timedMs += ms
  }

  clear(): void {
    this.calls = this.#timedCalls = this.#timedMs = 0
  }

  get totalMs(): number {
    return (this.#timedMs * this.calls) / Math.max(1, this.#timedCalls)
  }
}

function report(error: unknown): never {
  throw error
}

async function open({ game: newest, rules, bots }: GameModule, edition: number, seed: number) {
  if (bots === undefined) throw new Error(`The starter ${newest.id} has no bots. Choose another.`)
  const game: Game = { ...newest, edition, defaults: EDITIONS[edition] as EditionDefaults }
  const [timers, messages] = [new CallTimes(), new CallTimes()]
  const tapTimer = (run: () => void) => () => {
    timers.start()
    run()
    timers.stop()
  }
  const tapServer = (link: Link) =>
    new LinkSniffer(link, { onArrive: () => messages.start(), afterArrive: () => messages.stop() })
  const lab = new Lab({ game, rules, seed, development: false, groupsTicks: true, keepsPlayers: true, tapTimer })
  const numbers = new SeededRandom(seed)
  for (let index = 0; index < bots.fill; index++) {
    const hands = new BotController(game, bots, index, {
      scheduler: lab.scheduler,
      random: () => numbers.next(),
      report,
    })
    const { sample, options } = hands
    hands.play(await lab.join({ path: { rttMs: roundTripMsOf(index) }, displayHz: 0, sample, options, tapServer }))
  }
  return { edition, seed, lab, timers, messages }
}

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, {
    starter: option.choice(STARTERS),
    seconds: option.number(60, 1, 3_600),
    rooms: option.number(2, 1, 16),
    seed: SEED,
  })
  const { starter, seconds } = given
  const file = new URL(
    `../../../examples/starters/${starter}/src/${starter === 'dots' ? 'game' : 'server'}.ts`,
    import.meta.url,
  ).href
  const module = gameModule(await import(file), file)
  const rooms: Awaited<ReturnType<typeof open>>[] = []
  // The game's functions run fastest for the room that has called them first, so the editions take turns at that.
  for (let n = 0; n < given.rooms; n++)
    for (const edition of n % 2 === 0 ? [4, 5] : [5, 4]) rooms.push(await open(module, edition, given.seed + n))
  const play = async (ms: number) => {
    for (let atMs = 0; atMs < ms; atMs += TURN_MS) for (const { lab } of rooms) await lab.run(TURN_MS)
  }
  await play(WARM_UP_SECONDS * 1000)
  for (const { timers, messages } of rooms) for (const times of [timers, messages]) times.clear()
  await play(seconds * 1000)

  const results = Object.fromEntries(
    rooms.map(({ edition, seed, timers, messages }) => [
      `edition ${edition}, seed ${seed}`,
      {
        cpuMs: round((timers.totalMs + messages.totalMs) / seconds, 2),
        timers: round(timers.calls / seconds, 1),
        messages: round(messages.calls / seconds, 1),
      },
    ]),
  )
  const totalMs = (of: number) =>
    sum(rooms.filter(({ edition }) => edition === of).map(({ timers, messages }) => timers.totalMs + messages.totalMs))
  const ratio = round(totalMs(5) / totalMs(4), 3)
  heading(`Rooms of ${starter}, per second. Edition 5 takes ${ratio} times the server's CPU of edition 4`)
  figuresTable(results)
  finish(args, { starter, ratio, results })
}
