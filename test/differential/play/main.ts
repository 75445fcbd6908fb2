/** The process of one side. It plays the matches that the test sends, with the packages beside this folder. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { generateGame } from '../generated/generate-game.ts'
import type { Job } from './match.ts'
import { type Program, playMatch } from './play-match.ts'

async function programOf({ match, games, mode }: Job): Promise<Program> {
  // Only with this option does the last release play as today's code does without it.
  if (match.game === 'generated') return generateGame(match, mode === 'record' ? { edition: 5 } : {})
  const server = join(games, match.game, 'src/server.ts')
  return import(pathToFileURL(existsSync(server) ? server : join(server, '../game.ts')).href)
}

process.on('message', async ({ id, args: [job] }: { id: number; args: [Job] }) => {
  try {
    process.send?.({ id, value: await playMatch(await programOf(job), job) })
  } catch (error) {
    process.send?.({ id, error: `${job.match.game}: ${error instanceof Error ? error.stack : error}` })
  }
})
