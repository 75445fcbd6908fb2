/** The process of one side. It plays the matches that the test sends, with the packages beside this folder. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { generateGame } from '../generated/generate-game.ts'
import type { Job } from './match.ts'
import { type Program, playMatch } from './play-match.ts'

async function programOf({ match, games }: Job): Promise<Program> {
  if (match.game === 'generated') return generateGame(match)
  const server = join(games, match.game, 'src/server.ts')
  return import(pathToFileURL(existsSync(server) ? server : join(server, '../game.ts')).href)
}

process.on('message', async (job: Job) => {
  try {
    process.send?.({ played: await playMatch(await programOf(job), job) })
  } catch (error) {
    process.send?.({ error: `${job.match.game}: ${error instanceof Error ? error.stack : error}` })
  }
})
