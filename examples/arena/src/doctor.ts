/**
 * `npm run doctor`: says what will not work for players of a shard. Write the flags of `npm run shard` behind it. If the
 * shard runs already, the running one is examined.
 */
import { askDoctor } from '@tickmesh/server/internal'
import { readShardSettings, SHARD_USAGE } from './shard-settings.ts'

const args = process.argv.slice(2)
if (args.includes('--help') || args.includes('-h')) {
  console.log(`
  npm run doctor -- [--json] [flags of npm run shard]

  Diagnoses deployment problems. --json prints the findings as JSON. Exits with code 1 if it finds a problem.
${SHARD_USAGE}`)
  process.exit(0)
}
const { text, isWell } = await askDoctor(
  args,
  process.env,
  (rest, variables) => readShardSettings(rest, variables).options,
)
console.log(text)
process.exit(isWell ? 0 : 1)
