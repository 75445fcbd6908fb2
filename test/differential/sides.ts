/** Runs the two sides of a comparison, each in a process of its own. */
import { fork } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll } from 'vitest'
import { FOR_SHORT_RUNS, SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import type { Job, Match, Played, Trace } from './play/match.ts'
import { LAST_RELEASE, unpackRelease } from './release-sources.ts'
import { copyGames, unpackGames, upgradeGames } from './released-games.ts'

const HERE = import.meta.dirname
const FLAGS = [...SOURCE_FLAGS, ...FOR_SHORT_RUNS, '--min-semi-space-size=32']

export interface Traces {
  readonly release: Trace
  /** The newer server, with what the release's clients sent. */
  readonly replay: Trace
  /** The same, but the player with a screen has the newer client. */
  readonly live: Trace
}

export interface Sides {
  /** The names of the release's starters and recipes. */
  readonly games: readonly string[]
  play(match: Match): Promise<Traces>
}

/** Call this in a `describe`. The processes end with it. */
export async function startSides(): Promise<Sides> {
  const { folder, games } = await unpackGames(LAST_RELEASE)
  const release = unpackRelease(LAST_RELEASE)
  const older = startSide(programIn(release))
  const newer = startSide(join(HERE, 'play/main.ts'))
  afterAll(() => {
    older.kill()
    newer.kill()
    for (const unpacked of [folder, release]) rmSync(dirname(unpacked), { recursive: true })
  })
  // Each mode has a copy of the games, so that their modules are in the same state for all three.
  const copies = {
    record: copyGames(folder, release),
    replay: upgradeGames(copyGames(folder, folder)),
    live: upgradeGames(copyGames(folder, folder)),
  }
  return {
    games,
    async play(match) {
      const job = (mode: Job['mode']): Job => ({ match, mode, games: copies[mode] })
      const { trace, recording } = await older.play(job('record'))
      const replay = await newer.play({ ...job('replay'), recording })
      const live = await newer.play({ ...job('live'), recording })
      return { release: trace, replay: replay.trace, live: live.trace }
    },
  }
}

/** The process plays one match at a time. */
function startSide(program: string) {
  const child = fork(program, { execArgv: FLAGS })
  let answer = Promise.withResolvers<Played>()
  child.on('message', (message: { played: Played } | { error: string }) =>
    'error' in message ? answer.reject(new Error(message.error)) : answer.resolve(message.played),
  )
  child.on('exit', () => child.killed || answer.reject(new Error(`${program} has ended.`)))
  return {
    play(job: Job): Promise<Played> {
      answer = Promise.withResolvers()
      child.send(job)
      return answer.promise
    },
    kill: () => child.kill('SIGKILL'),
  }
}

/** Copies the program beside a release's packages, so that it imports those. */
function programIn(release: string): string {
  const folder = join(release, 'test/differential')
  for (const part of ['play', 'generated']) cpSync(join(HERE, part), join(folder, part), { recursive: true })
  return join(folder, 'play/main.ts')
}
