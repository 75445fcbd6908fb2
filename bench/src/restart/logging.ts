/**
 * `npm run bench -- logging` counts the bytes that a room of each starter sends to its journal, and to each standby.
 * Up to eight players with random inputs play it in virtual time, at a round trip of 40 ms. Only the records of ticks
 * count, without the keyframes with which a journal begins anew.
 *
 *     --only quest    only these starters, separated by commas
 *     --seconds 60    the measured time of each match, after as much to warm up
 *     --json          the last line is one JSON object
 */
import type { Rules } from '@tickmesh/server'
import type { InputSample, Shape } from '@tickmesh/shared'
import type { RoomKeeper } from '../../../server/src/host/restart-persistence-api.ts'
import type { StandbyStream } from '../../../server/src/room/match/standby-stream.ts'
import type { ServedGame } from '../../../tickmesh/src/bots/games-with-bots.ts'
import { Lab } from '../../../tickmesh/src/testing/lab.ts'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import { round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { STARTERS, type Starter } from '../published/parts.ts'
import { finish, heading, table } from '../report.ts'

async function measure(starter: Starter, seconds: number) {
  const path = `../../../examples/starters/${starter}/src/${starter === 'dots' ? 'game' : 'server'}.ts`
  const { game, rules }: ServedGame = await import(new URL(path, import.meta.url).href)
  let bytes = 0
  const standby: StandbyStream = {
    heldTick: Number.POSITIVE_INFINITY,
    urls: [],
    append({ journal, session }) {
      bytes += journal.length + session.length
    },
  }
  const keeper: RoomKeeper = {
    open(_id, make) {
      const room = make({ epoch: [1, 1, 0], standby })
      // Records stay empty until a copy has begun.
      room.backup.keyframe()
      return room
    },
    attach() {},
    async resumeStored() {},
    ready: () => undefined,
    refuseIfEnded() {},
    ended() {},
    running() {},
  }
  const lab = new Lab({ game, rules: rules as Rules<Shape>, seed: 1, development: false, keeper })
  const players = Math.min(8, game.maxPlayers)
  for (let seed = 1; seed <= players; seed++) {
    const sample = randomPlayer(game, seed) as () => InputSample<Shape['inputs']>
    await lab.join({ path: { rttMs: 40 }, room: 'main', displayHz: 0, sample })
  }
  await lab.run(seconds * 1000)
  bytes = 0
  await lab.run(seconds * 1000)
  return { starter, players, kBPerSecond: round(bytes / seconds / 1000, 1) }
}

export async function run(args: readonly string[]): Promise<void> {
  const { only, seconds } = readOptions(args, { only: option.list(STARTERS), seconds: option.number(60, 1, 3600) })
  const rows = []
  for (const starter of only) rows.push(await measure(starter, seconds))
  heading('What a room logs')
  table([['starter', 'players', 'kB/s'], ...rows.map((row) => Object.values(row).map(String))])
  finish(args, { rows })
}
