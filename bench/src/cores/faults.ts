/** Kills shards and releases a changed step while matches are played, and counts what the players lose. */
import { setTimeout as wait } from 'node:timers/promises'
import { median, round, sum, sumEach } from '../figures.ts'
import { progress } from '../report.ts'
import { StartedGame } from './started-game.ts'
import type { StarterGame } from './starter-game.ts'
import { TabPlayer } from './tab-player.ts'

export interface FaultPlan {
  readonly matches: number
  readonly kills: number
  readonly shardFlags: readonly string[]
}

/** Play between two faults. */
const PLAY_MS = 2_000
/** On an overloaded machine, the last taps may need this long to show in a snapshot. */
const SETTLE_MS = 10_000

export async function playThroughFaults(game: StarterGame, { matches, kills, shardFlags }: FaultPlan) {
  await game.countTaps()
  const { factsOf } = await game.import('commands/bench/bench-player')
  const { roomSize } = factsOf(await game.newestBuild(), game.choices)
  return StartedGame.during(game.folder, ['--keep-matches', ...shardFlags], async (server) => {
    const players = Array.from({ length: matches * roomSize }, () => new TabPlayer())
    try {
      for (let n = 0; n < players.length; n += roomSize) {
        const place = (index: number) => ({
          url: server.url,
          room: `match-${n / roomSize}`,
          index,
          seed: n + index + 1,
        })
        await Promise.all(players.slice(n, n + roomSize).map((player, index) => player.load(game, place(index))))
      }
      for (const player of players) player.isPressing = true
      await recover(server, players)

      const killMs: number[] = []
      for (let kill = 1; kill <= kills; kill++) {
        await server.killBusiest()
        const pauses = (await recover(server, players)).filter(({ wasCutOff }) => wasCutOff).map(({ ms }) => ms)
        if (pauses.length === 0)
          throw new Error(`Kill ${kill} hit no player. ${JSON.stringify(lossesOf(game, players))}`)
        progress(`kill ${kill}: ${pauses.length} players waited ${round(median(pauses))} ms`)
        killMs.push(...pauses)
      }

      await game.changeStep()
      await recover(server, players)
      await server.roll()
      const releaseMs = (await recover(server, players)).map(({ ms }) => ms)
      for (const player of players) player.isPressing = false
      const untilMs = performance.now() + SETTLE_MS
      do await wait(PLAY_MS)
      while (performance.now() < untilMs && players.some((player) => player.countTaps(game).unexplained > 0))
      return { players: players.length, kill: spread(killMs), release: spread(releaseMs), ...lossesOf(game, players) }
    } finally {
      await Promise.all(players.map((player) => player.room?.leave()))
    }
  })
}

/** Waits until all is well again, and returns each player's longest pause. */
async function recover(server: StartedGame, players: readonly TabPlayer[]) {
  await server.until('all shards to be ready', () => server.isReady())
  await server.until('all players', () => players.every(({ isConnected, failure }) => isConnected || failure))
  await wait(PLAY_MS)
  return players.map(({ snapshots, losses }) => ({
    ms: snapshots.takeSilenceMs(),
    wasCutOff: losses.splice(0).length > 0,
  }))
}

function spread(ms: readonly number[]) {
  return { medianMs: round(median(ms)), longestMs: round(Math.max(0, ...ms)) }
}

function lossesOf(game: StarterGame, players: readonly TabPlayer[]) {
  const failures = players.flatMap(({ failure, room }) => (failure ? { ...failure, room: room?.id } : []))
  const taps = sumEach(players.map((player) => ({ ...player.countTaps(game), withheld: player.withheld })))
  return {
    presses: { made: taps.made, droppedByClient: taps.dropped, refusedAsLate: taps.refused },
    pressesWhilePaused: taps.withheld,
    reasons: [...new Set(failures.map(({ why }) => why))],
    wrong: {
      matchesLost: new Set(failures.filter(({ kind }) => kind === 'match-lost').map(({ room }) => room)).size,
      seatsLost: failures.length,
      pressesLost: taps.lost,
      pressesTwice: taps.twice,
      // The bench ends a pause when a snapshot arrives, even if the client cannot read it.
      unreadableSnapshots: sum(players.map((player) => player.total('checkFailures'))),
      notReloadedOnce: players.filter(({ rooms }) => rooms.length !== 2).length,
    },
  }
}
