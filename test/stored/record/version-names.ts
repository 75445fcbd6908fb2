/** Stores what version-names.ts computes. */
import { writeFileSync } from 'node:fs'
import { buildName, namesOfGames } from '../version-names.ts'
import { target } from './archive.ts'

const names = {
  games: namesOfGames(),
  buildNames: { without: await buildName() },
}
writeFileSync(`${target}/version-names.json`, `${JSON.stringify(names, undefined, 2)}\n`)
process.exit()
