/** Stores what version-names.ts computes. Up to 0.8.0, only `edition: 5` gave today's behaviour. */
import { writeFileSync } from 'node:fs'
import { buildNameWith, namesOfGames } from '../version-names.ts'
import { target } from './archive.ts'

const names = {
  games: namesOfGames({ edition: 5 }),
  buildNames: { withEdition: await buildNameWith('  edition: 5,\n'), without: await buildNameWith('') },
}
writeFileSync(`${target}/version-names.json`, `${JSON.stringify(names, undefined, 2)}\n`)
process.exit()
