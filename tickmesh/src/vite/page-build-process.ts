/** Builds the page that a dev server gives to other machines, with the `.env` files of that server. `SharedPageBuilder` starts it. */
import { createBuilder } from 'vite'
import { takeConfigFlag } from '../project/vite-config-file.ts'
import { explainError } from './explain-error.ts'
import { pageElsewhere } from './out-dir.ts'
import { tickmesh } from './plugin.ts'
import { preludeScript } from './prelude-script.ts'
import { inProject } from './project-folder.ts'
import { reloadScriptInBuild } from './reload-script.ts'

const [folder = '', root = '.', base = '/', mode = 'development', prelude = ''] = takeConfigFlag(process.argv.slice(2))
// This runs after each edit, so it must be quick.
process.env.BROTLI_QUALITY ||= '5'
try {
  const plugins = [
    tickmesh(),
    pageElsewhere(folder),
    reloadScriptInBuild(base),
    prelude !== '' && preludeScript(prelude),
  ]
  const builder = await createBuilder({
    ...inProject('.', 'dev', plugins),
    root,
    base,
    mode,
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
