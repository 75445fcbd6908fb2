/** `npm run reference` writes docs/reference from the code. With `--check`, it only fails if a page is stale. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { errorsPage } from './errors-page.ts'
import { flagsPage } from './flags-page.ts'
import { metricsPage } from './metrics-page.ts'
import { optionsPage } from './options-page.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const pages = { options: optionsPage, flags: flagsPage, metrics: metricsPage, errors: errorsPage }

for (const [name, page] of Object.entries(pages)) {
  const [file, text] = [join(root, `docs/reference/${name}.md`), page(root)]
  if (!process.argv.includes('--check')) writeFileSync(file, text)
  else if (!existsSync(file) || readFileSync(file, 'utf8').replaceAll('\r\n', '\n') !== text) {
    console.error(`docs/reference/${name}.md does not fit the code. Run \`npm run reference\`.`)
    process.exitCode = 1
  }
}
