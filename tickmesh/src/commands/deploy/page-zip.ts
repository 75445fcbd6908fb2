/** Zips the page for a portal such as itch.io, which serves it under a path of its own host. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { zipSync } from 'fflate'
import { BUILT_PAGE } from '../../project/build-output-paths.ts'
import { requireViteClient } from '../../project/own-client.ts'
import { ProjectError } from '../../project/project-error.ts'
import { buildGame } from '../../vite/build-game.ts'
import { type Flags, readDomain, readName } from './plan.ts'
import type { Project } from './read-project.ts'

/** Writes the zip file, and returns its path and the remaining steps. */
export async function zipPage(project: Project, flags: Flags): Promise<{ file: string; steps: string[] }> {
  requireViteClient('"deploy zip"', "Build the client with your server's wss:// URL, and zip its folder yourself.")
  const { options, publicValues } = project
  const file = `dist/${readName(flags.name, project)}.zip`
  const server =
    flags.domain === undefined ? publicValues.VITE_SERVER_URL : `wss://${readDomain(flags.domain)}${options.path ?? ''}`
  if (!server?.startsWith('wss://'))
    throw new ProjectError('A portal runs no server for you. Name yours, which needs https: --domain game.example.com')
  const files = await buildFor(server)
  const texts = [...files].flatMap(([name, bytes]) => (/\.(?:html|m?js|css)$/.test(name) ? `${bytes}` : [])).join()
  if (!texts.includes(server))
    throw new ProjectError(
      `The client would not join ${server}. Where it joins, give this as the address: import.meta.env.VITE_SERVER_URL || 'tickmesh'`,
    )
  const tops = new Set([...files.keys()].map((name) => name.replace(/(?<=\/).*/, '')))
  const absolute = [...tops].filter((top) => [...'"\'`('].some((before) => texts.includes(`${before}/${top}`)))
  writeFileSync(file, zipSync(Object.fromEntries(files)))
  return {
    file,
    steps: [
      ...beyondItchLimits(files),
      ...absolute.map(
        (top) => `The client refers to "/${top}", which a portal will not find. Write "./${top}", and zip again.`,
      ),
      'Let the server accept the portal\'s origin. For itch.io, add this to your command "tickmesh deploy" for the server, or to "tickmesh start": --origins "https://*.itch.zone"\n     For other portals, see node_modules/tickmesh/docs/guide/portals.md',
      `Deploy this version of the game at ${server}. The server refuses clients of other versions.`,
      `Upload ${file}. On itch.io, choose the kind "HTML", and "This file will be played in the browser".`,
    ],
  }
}

/** The limits are those of https://itch.io/docs/creators/html5. Other portals have others, so the zip is still written. */
export function beyondItchLimits(files: ReadonlyMap<string, { readonly length: number }>): string[] {
  const sizes = [...files].map(([name, { length }]) => ({ name, mb: length / 1e6 }))
  const totalMb = sizes.reduce((sum, { mb }) => sum + mb, 0)
  const large = sizes.find(({ mb }) => mb > 200)
  const long = sizes.find(({ name }) => name.length > 240)
  return [
    files.size > 1_000 && `1,000 files, but the zip has ${files.size}. Combine some, such as images into an atlas`,
    totalMb > 500 && `500 MB unpacked, but the zip has ${Math.ceil(totalMb)} MB. Shrink or remove files`,
    large && `200 MB per file, but ${large.name} has ${Math.ceil(large.mb)} MB. Shrink or split it`,
    long && `240 characters per path, but ${long.name} has ${long.name.length}. Rename it`,
  ].flatMap((problem) => (problem ? `itch.io allows ${problem}, and zip again.` : []))
}

/** Returns the files of a page that joins this server, by their paths in the zip. */
async function buildFor(server: string): Promise<Map<string, Buffer>> {
  process.env.VITE_SERVER_URL = server
  try {
    await buildGame('./')
    const names = readdirSync(BUILT_PAGE, { recursive: true, encoding: 'utf8' }).map((name) =>
      name.replaceAll(sep, '/'),
    )
    // Like the game's own server, the zip leaves hidden files out.
    const shown = names.filter((name) => !/(?:^|\/)\./.test(name) && statSync(join(BUILT_PAGE, name)).isFile())
    return new Map(shown.map((name) => [name, readFileSync(join(BUILT_PAGE, name))]))
  } finally {
    // Otherwise `tickmesh start` would serve a page that joins the other server.
    delete process.env.VITE_SERVER_URL
    await buildGame()
  }
}
