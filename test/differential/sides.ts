/** Runs the two sides of a comparison, each in a process of its own. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll } from 'vitest'
import { FOR_SHORT_RUNS } from '../../scripts/rigs/source-flags.ts'
import { folderOfRelease, forkPeer, LAST_RELEASE } from '../cluster/last-release/peers.ts'
import type { Job, Match, Played, Trace } from './play/match.ts'
import { copyGames, unpackGames, withPublicInputs } from './released-games.ts'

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

/** Call this in a `describe`. The processes end with it. */
export async function startSides(): Promise<Sides> {
  const { folder, games } = await unpackGames(LAST_RELEASE)
  const release = folderOfRelease(LAST_RELEASE)
  const older = forkPeer(programIn(release), [], FLAGS)
  const newer = forkPeer(join(HERE, 'play/main.ts'), [], FLAGS)
  afterAll(() => {
    older.kill()
    newer.kill()
  })
  // Each mode has a copy of the games, so that their modules are in the same state for all three.
  const copies = {
    record: copyGames(folder, release),
    replay: withPublicInputs(copyGames(folder, folder)),
    live: withPublicInputs(copyGames(folder, folder)),
  }
  return {
    games,
    async play(match) {
      const job = (mode: Job['mode']): Job => ({ match, mode, games: copies[mode] })
      const { trace, recording } = await older.call<Played>('play', job('record'))
      const replay = await newer.call<Played>('play', { ...job('replay'), recording })
      const live = await newer.call<Played>('play', { ...job('live'), recording })
      return { release: trace, replay: replay.trace, live: live.trace }
    },
  }
}

/** Copies the program beside a release's packages, so that it imports those. */
function programIn(release: string): string {
  const folder = join(release, 'test/differential')
  for (const part of ['play', 'generated']) cpSync(join(HERE, part), join(folder, part), { recursive: true })
  return join(folder, 'play/main.ts')
}
