/**
 * `npm run bench -- bots` measures what a starter's room costs the server with people, and with one person and bots.
 *
 * The rooms run in virtual time and take turns each second, so a busy machine slows them alike. People are clients that the
 * game's bots play. Their own time is not counted, nor are sockets, so real people cost more. For comparison, a third room has
 * bots that are complete clients in the server's process. Time in which the process waits for a core is taken out.
 */
import { joinOver } from '@tickmesh/client'
import { SeededRandom, type Shape } from '@tickmesh/shared'
import { createLinkPair, type Link, type Scheduler } from '@tickmesh/shared/internal'
import { keepBots } from '../../../tickmesh/src/bots/bot-backfill.ts'
import { BotController } from '../../../tickmesh/src/bots/bot-controller.ts'
import type { Bots } from '../../../tickmesh/src/bots/define-bots.ts'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { CpuTimeAccounting } from '../../../tickmesh/src/commands/bench/network-grid/cpu-time-accounting.ts'
import { roundTripMsOf } from '../../../tickmesh/src/commands/bench/round-trips.ts'
import { type GameModule, gameModule } from '../../../tickmesh/src/project/game-module.ts'
import { Lab } from '../../../tickmesh/src/testing/lab.ts'
import { round, sum } from '../../../tickmesh/src/testing/statistics.ts'
import { option, readOptions, SEED } from '../options.ts'
import { figuresTable, finish, heading } from '../report.ts'

const KINDS = ['people', 'bots', 'bots as clients'] as const
const STARTERS = ['strike', 'quest', 'land', 'racers', 'football', 'crates', 'party']
const WARM_UP_SECONDS = 30

function report(error: unknown): never {
  throw error
}

/** Returns a function that plays one second. The clock's side `client` counts the `play` of the server's bots. */
async function open({ game, rules }: GameModule, bots: Bots<Shape>, kind: (typeof KINDS)[number], seed: number) {
  const cpu = new CpuTimeAccounting()
  const tapTimer = (run: () => void) => () => cpu.as('server', run)
  const tapServer = (link: Link) =>
    new LinkSniffer(link, { onArrive: () => cpu.switchTo('server'), afterArrive: () => cpu.switchTo('bench') })
  const lab = new Lab({ game, rules, seed, development: false, groupsTicks: true, keepsPlayers: true, tapTimer })
  const host = lab.clientHost(0, 0, tapTimer)
  const numbers = new SeededRandom(seed)
  const settingOf = (scheduler: Scheduler) => ({ scheduler, random: () => numbers.next(), report })
  const timed: Bots<Shape> = { ...bots, direct: true, play: (bot) => cpu.as('client', () => bots.play(bot)) }
  for (let index = 0; index < (kind === 'people' ? bots.fill : 1); index++) {
    const hands = new BotController(game, bots, index, settingOf(lab.scheduler))
    const { sample, options } = hands
    hands.play(await lab.join({ path: { rttMs: roundTripMsOf(index) }, displayHz: 0, sample, options, tapServer }))
  }
  if (kind === 'bots') keepBots(game, lab.host.bots, timed, settingOf(host))
  for (let index = 1; kind === 'bots as clients' && index < bots.fill; index++) {
    const hands = new BotController(game, timed, index, settingOf(host))
    const [near, far] = createLinkPair(host)
    lab.host.bots.accept(far)
    void joinOver(game, near, host, { sample: hands.sample, options: hands.options }).then((room) => hands.play(room))
  }
  return async () => {
    cpu.restart()
    await lab.run(1_000)
    return cpu.read()
  }
}

export async function run(args: readonly string[]): Promise<void> {
  const known = { starter: option.choice(STARTERS), seconds: option.number(60, 1, 3_600), seed: SEED }
  const { starter, seconds, seed } = readOptions(args, known)
  const file = new URL(`../../../examples/starters/${starter}/src/server.ts`, import.meta.url).href
  const module = gameModule(await import(file), file)
  const { bots } = module
  if (bots === undefined) throw new Error(`The starter ${starter} has no bots. Choose another.`)
  const rooms = []
  for (const kind of KINDS) rooms.push({ kind, play: await open(module, bots, kind, seed), serverMs: [0], playMs: [0] })
  for (let second = -WARM_UP_SECONDS; second < seconds; second++) {
    for (const room of rooms) {
      const { serverMs, clientMs } = await room.play()
      if (second < 0) continue
      room.serverMs.push(serverMs)
      room.playMs.push(clientMs)
    }
  }
  const ofPeople = sum(rooms[0]?.serverMs ?? [])
  const results = Object.fromEntries(
    rooms.map(({ kind, serverMs, playMs }) => [
      kind,
      {
        play: round(sum(playMs) / seconds, 1),
        allElse: round(sum(serverMs) / seconds, 1),
        allElseComparedWithPeople: round(sum(serverMs) / ofPeople, 2),
      },
    ]),
  )
  heading(`A room of ${starter} with ${bots.fill} players: ms of the server's CPU per second`)
  figuresTable(results)
  finish(args, { starter, results })
}
