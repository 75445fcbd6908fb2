/** Finds a game whose server would refuse to start in production, because a variable offers PostgreSQL. */
import { join } from 'node:path'
import { unusedOffer } from '@tickmesh/server/database'
import { namesInEnvFiles, serverNeedsDatabase } from '@tickmesh/server/internal'
import { envFileNames } from '../../project/env-files.ts'
import { type GameModule, gamesOf } from '../../project/game-module.ts'
import { readPackageFile } from '../../project/package-file.ts'
import type { Problem } from '../../testing/check/problem.ts'
import { startVariables } from '../deploy/parse-start-script.ts'

/** Looks for the offer in `process.env`, which has the variables of the game's `.env` files once the game has loaded. */
export function adviseOnDatabase(module: GameModule, root: string): Problem[] {
  const rules = gamesOf(module).map((one) => one.rules)
  const offer = unusedOffer(root)
  if (offer === undefined || !serverNeedsDatabase(rules, module.options)) return []
  if (module.options.database !== undefined) return []
  const variables = [
    ...Object.keys({ ...process.env, ...startVariables(readPackageFile(root).scripts?.start) }),
    ...namesInEnvFiles(envFileNames('production').map((name) => join(root, name))),
  ]
  if (variables.some((name) => /^TICKMESH_DATABASE(?:_URL_FILE)?$/.test(name))) return []
  const message = `${offer.problem} So a server that gets this variable refuses to start.`
  return [{ level: 'warning', code: 'DATABASE_NOT_NAMED', where: 'options.database', message, remedy: offer.remedy }]
}
