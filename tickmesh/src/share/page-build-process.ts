/** Builds the page that `tickmesh dev` gives to other machines, with the `.env` files of `dev`. Its arguments are a folder, the base and `--config`. */
import { createBuilder } from 'vite'
import { takeConfigFlag } from '../project/vite-config-file.ts'
import { explainError } from '../vite/explain-error.ts'
import { pageElsewhere } from '../vite/out-dir.ts'
import { tickmesh } from '../vite/plugin.ts'
import { inProject } from '../vite/project-folder.ts'
import { reloadScriptInBuild } from './reload-script.ts'

const [folder = '', base = '/'] = takeConfigFlag(process.argv.slice(2))
// This runs after each edit, so it must be quick.
process.env.BROTLI_QUALITY ||= '5'
try {
  const plugins = [tickmesh(), pageElsewhere(folder), reloadScriptInBuild(base)]
  const builder = await createBuilder({
    ...inProject('.', 'dev', plugins),
    base,
    mode: 'development',
    logLevel: 'warn',
  })
  const { client } = builder.environments
  if (client !== undefined) await builder.build(client)
} catch (error) {
  const { message, stack } = explainError(error, process.cwd())
  console.error(`The client for other machines cannot be built.\n${message}\n${stack}`)
  process.exitCode = 1
}
// A plugin may have left something open.
process.stderr.write('', () => process.exit())
