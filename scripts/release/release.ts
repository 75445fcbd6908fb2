/** What a release takes from GitHub: its tag, and the addresses of the repository and its docs site. */
export interface Release {
  readonly repository: string
  readonly site: string
  readonly tag: string
}

/** Throws unless the tag, the version and the changelog agree. npm never lets a published version be replaced. */
export function readRelease(env: NodeJS.ProcessEnv, version: string, changelog: string): Release {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name, GITHUB_REF_NAME: tag, DOCS_URL: site } = env
  if (!server || !name) throw new Error('GITHUB_SERVER_URL or GITHUB_REPOSITORY is missing. Push a tag to release.')
  if (!site) throw new Error('DOCS_URL is missing. Set it to the address of the docs site.')
  if (tag !== `v${version}`) throw new Error(`The tag is ${tag}, but package.json says ${version}. Tag v${version}.`)
  const [, heading] = /^## (\S+)/m.exec(changelog) ?? []
  if (heading !== version) throw new Error(`CHANGELOG.md begins with "${heading}". Name that section ${version}.`)
  return { repository: `${server}/${name}`, site, tag }
}

const NOT_ON_NPM = /Tickmesh is not on npm yet[^.]*\. ?/g

/** A page that says so in the repository starts its readers from a clone. In a release, it starts them from npm. */
export function asPublished(page: string): string {
  if (page.search(NOT_ON_NPM) < 0) return page
  return page
    .replaceAll(NOT_ON_NPM, '')
    .replaceAll('npm run new --', 'npm create tickmesh@latest --')
    .replaceAll('../my-game', 'my-game')
}

/** The steps for a clone end with the paragraph after their commands. The commands for a new game come later. */
const CLONE_THEN_NEW_GAME =
  /Clone this repository, then:\n\n(?: {4}.*\n)+\n.*\n([\s\S]*?)^( {4}npm run new .*\n(?: {4}.*\n)+)\n/m

/** The README of a release begins with the playable site and a new game, instead of a clone. */
export function withoutClone(readme: string, { site }: Release): string {
  if (!CLONE_THEN_NEW_GAME.test(readme)) throw new Error("The README's first steps have changed. Adapt release.ts.")
  const start = `**[Play in your browser](${site})**, or create a game, which comes with its own \`npm test\`:`
  return readme.replace(CLONE_THEN_NEW_GAME, (_, between, commands) => `${start}\n\n${commands}${between}`)
}

/** Code comes first, so that no link is found in it. */
const CODE_OR_RELATIVE_LINK = /^```[\s\S]*?^```|`[^`\n]*`|\]\((?!#|\w+:)([^)\s]+)\)/gm

/** A package page has no files beside its README. So links and pictures lead to the release's tag. */
export function packageReadme(readme: string, { repository, tag }: Release): string {
  return asPublished(readme).replaceAll(CODE_OR_RELATIVE_LINK, (code, path?: string) => {
    if (path === undefined) return code
    return `](${repository}/${/\.(gif|jpg|png|svg|webp)$/.test(path) ? 'raw' : 'blob'}/${tag}/${path})`
  })
}
