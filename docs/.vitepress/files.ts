/** Lists the files that people wrote in the folder `docs`. */
import { readdirSync } from 'node:fs'

const docs = new URL('..', import.meta.url)

/** Returns the paths from `docs` of all files whose name matches, in all its folders. */
export function docsFiles(name: RegExp, folder = ''): string[] {
  return readdirSync(new URL(`./${folder}`, docs), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name.startsWith('.') || entry.name === 'node_modules') return []
    if (entry.isDirectory()) return docsFiles(name, `${folder}${entry.name}/`)
    return name.test(entry.name) ? [folder + entry.name] : []
  })
}
