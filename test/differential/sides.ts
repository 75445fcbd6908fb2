/** Runs the two sides of a comparison, each in a process of its own. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll } from 'vitest'
import { FOR_SHORT_RUNS } from '../../scripts/rigs/source-flags.ts'
import { folderOfRelease, forkPeer } from '../cluster/last-release/peers.ts'
import type { Job, Match, Played, Trace } from './play/match.ts'
import { copyGames, unpackGames } from './released-games.ts'

const HERE = fileURLToPath(new URL('.', import.meta.url))
const FLAGS = [...FOR_SHORT_RUNS, '--min-semi-space-size=32']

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

interface NewerSide {
  /** Today's code by default. */
  readonly commit?: string
  /** Is added to each game. */
  readonly edition?: number | undefined
}

/** Call this in a `describe`. The processes end with it. */
export async function startSides(release: string, { commit, edition }: NewerSide = {}): Promise<Sides> {
  const { folder, games } = await unpackGames(release)
  const older = forkPeer(programIn(release), [], FLAGS)
  const newer = forkPeer(commit === undefined ? join(HERE, 'play/main.ts') : programIn(commit), [], FLAGS)
  afterAll(() => {
    older.kill()
    newer.kill()
  })
  const newerFolder = commit === undefined ? folder : folderOfRelease(commit)
  // Each mode has a copy of the games, so that their modules are in the same state for all three.
  const copies = {
    record: copyGames(folder, folderOfRelease(release)),
    replay: copyGames(folder, newerFolder, edition),
    live: copyGames(folder, newerFolder, edition),
  }
  return {
    games,
    async play(match) {
      const job = (mode: Job['mode']): Job => ({ match, mode, games: copies[mode] })
      const { trace, recording } = await older.call<Played>('play', job('record'))
      const replay = await newer.call<Played>('play', { ...job('replay'), edition, recording })
      const live = await newer.call<Played>('play', { ...job('live'), edition, recording })
      return { release: trace, replay: replay.trace, live: live.trace }
    },
  }
}

/** Copies the program beside a release's packages, so that it imports those. */
function programIn(commit: string): string {
  const folder = join(folderOfRelease(commit), 'test/differential')
  for (const part of ['play', 'generated']) cpSync(join(HERE, part), join(folder, part), { recursive: true })
  return join(folder, 'play/main.ts')
}
