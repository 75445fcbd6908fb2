/** Writes what VitePress builds the site from: the pages, the reference, and the games that play in the pages. */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { asPublished } from '../../scripts/release/release.ts'
import { docsFiles } from './files.ts'
import { llmsTxt } from './llms.ts'
import { ASSISTANTS, HOME, type LinkTargets, PICTURE, sitePath, withSiteBlocks, withSiteLinks } from './pages.ts'
import { buildStages } from './play/build.ts'
import { allProjects, writeProjects } from './projects.ts'
import { referenceFile, referencePages } from './reference.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const cache = join(root, 'docs/.vitepress/cache')
/** VitePress reads its pages here. */
const site = join(cache, 'site')

/** Writes all pages. Resolves to plain Markdown files for the finished site, by their paths there. */
export async function writeSite(): Promise<ReadonlyMap<string, string>> {
  rmSync(site, { recursive: true, force: true })
  const plain = writePages()
  const reference = new Map<string, string>()
  for (const [path, markdown] of referencePages(join(root, 'tickmesh'))) {
    const file = `reference/${referenceFile(path)}`
    reference.set(path, file)
    plain.set(file, markdown)
    write(join(site, file), markdown)
  }
  const projects = allProjects()
  const folder = join(cache, 'projects')
  writeProjects(folder, projects)
  await buildStages(folder, projects, join(site, 'public/play'))
  plain.set('llms.txt', forThisBuild(llmsTxt(reference)))
  return plain
}

/** Writes the pages that are in the repository. The dev server calls it again when one of them has changed. */
export function writePages(): Map<string, string> {
  const inRoot = readdirSync(root).filter((name) => name.endsWith('.md'))
  const files = [...docsFiles(/\.md$/).map((file) => `docs/${file}`), ...inRoot, ASSISTANTS, HOME]
  const targets: LinkTargets = { pages: new Map(files.map((file) => [file, sitePath(file)])), repository: repository() }
  const plain = new Map<string, string>()
  for (const file of files) {
    const page = sitePath(file)
    const markdown = withSiteLinks(file, forThisBuild(read(file)), targets)
    plain.set(page, markdown)
    write(join(site, page), withSiteBlocks(page, markdown))
  }
  for (const picture of docsFiles(PICTURE)) cpSync(join(root, 'docs', picture), join(site, picture))
  return plain
}

/** Links to source files lead there. Only a build on GitHub knows the address. */
function repository(): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name, GITHUB_REF_NAME: tag } = process.env
  return server && name && tag ? `${server}/${name}/blob/${tag}/` : undefined
}

/** The site of a tag is deployed only after its packages are published. */
function forThisBuild(page: string): string {
  return process.env.GITHUB_REF_TYPE === 'tag' ? asPublished(page) : page
}

function read(file: string): string {
  return readFileSync(join(root, file), 'utf8')
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
