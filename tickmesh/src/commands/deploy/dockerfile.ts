/** Writes the Dockerfile of a game. All hosts build it. */

import { existsSync, readFileSync } from 'node:fs'
import { basename, join, normalize, resolve } from 'node:path'
import { LOCK_FILES } from '@tickmesh/server/internal'
import { findCommand, type PackageFile, readPackageFile } from '../../project/package-file.ts'
import { ProjectError } from '../../project/project-error.ts'
import { KEPT_NOTE } from './previous-deployment.ts'
import type { Project } from './read-project.ts'
import { contains, neededMembers, pathFrom } from './workspace.ts'

/** The game's path in the build context, with a final slash. It is '' unless the context is a workspace above the game. */
export function pathInContext({ folder, workspace = folder }: Project): string {
  return workspace === folder ? '' : `${plainPath(workspace, folder)}/`
}

/** Paths stand unquoted in shell lines, ignore patterns and the hosts' files. */
function plainPath(from: string, to: string): string {
  const path = pathFrom(from, to)
  if (/^[\p{L}\p{M}\w@+./-]+$/u.test(path)) return path
  throw new ProjectError(`The Dockerfile cannot name "${path}". Use only letters, digits and "@+._-" in that path.`)
}

/** How the image runs Node. The benches start their servers alike. */
export const IMAGE_NODE_FLAGS = ['--min-semi-space-size=4']
export const IMAGE_VARIABLES = {
  NODE_ENV: 'production',
  NODE_OPTIONS: '--max-semi-space-size=4',
  MALLOC_ARENA_MAX: '2',
  // V8's compilers allocate blocks of 32 kB. With a higher threshold, `malloc` keeps them after Rapier is compiled.
  MALLOC_MMAP_THRESHOLD_: '32768',
}
const ASSIGNMENTS = Object.entries(IMAGE_VARIABLES).map((pair) => pair.join('='))

/** pnpm makes a shell script of `.bin/tickmesh`. */
const TICKMESH = 'node_modules/tickmesh/bin/tickmesh.js'
const START = `node ${IMAGE_NODE_FLAGS.join(' ')} ${TICKMESH} start "$@"`
const FROM_ROOT = 'chown -R 1000:1000 data && exec setpriv --reuid=1000 --regid=1000 --clear-groups'

export function dockerfile(project: Project, hasVolumeOfRoot: boolean): string {
  const { folder, workspace, packageFile, publicValues, settings } = project
  checkDependencies(project)
  const game = pathInContext(project)
  const ofRoot = workspace === undefined ? packageFile : readPackageFile(workspace)
  const [usual, install] = installer(workspace ?? folder, ofRoot, game !== '')
  if (game !== '' && usual.includes('pnpm') && existsSync(join(folder, 'pnpm-workspace.yaml')))
    throw new ProjectError(
      `pnpm takes the game for a workspace of its own. Move the settings of its pnpm-workspace.yaml into that of ${workspace}, and delete the game's file.`,
    )
  // npx refuses to run in a project whose `devEngines` name another package manager.
  const npx = [ofRoot, packageFile].some(({ devEngines }) => devEngines?.packageManager) ? 'npx --force' : 'npx'
  const program = usual.replace(/^npx/, npx)
  // Any install may move Tickmesh between the game's `node_modules` and the workspace's.
  const tickmesh = game === '' ? `node ${TICKMESH}` : `${npx} --no-install tickmesh`
  // The page that the server serves joins that server.
  const values = Object.entries(publicValues).filter(([name]) => name !== 'VITE_SERVER_URL')
  const carried = Object.entries(settings.carried).map(envLine).join('')
  const kept = settings.kept.length > 0 ? `${KEPT_NOTE}${settings.kept.join(', ')}\n` : ''
  return `FROM node:26-trixie AS build
WORKDIR /game
ENV CI=true${program.includes('yarn') ? ' YARN_NODE_LINKER=node-modules' : ''}
COPY . .
RUN ${program} ${install}
# The build sees no .env file. Set the client's public variables here, as in: ENV VITE_TITLE="Boats"
${values.map(envLine).join('')}${memberBuilds(project, program)}${game && `WORKDIR /game/${game}\n`}RUN ${buildCommand(project, program, tickmesh)}
RUN ${tickmesh} prune /pruned

FROM node:26-trixie-slim
WORKDIR /game
COPY --from=build /game/${game}package.json ./
COPY --from=build /pruned/node_modules node_modules
${builtDirs(project)
  .map((dir) => `COPY --from=build /game/${game}${dir} ${dir}\n`)
  .join('')}RUN install -d -o node -g node /data data
# Little memory for new objects. On a large machine with many players, set 16.
ENV ${ASSIGNMENTS.join(' ')}
# Later starts reuse the compiled code.
ENV NODE_COMPILE_CACHE=data/compile-cache
${kept}${carried && `# Your settings, from the .env files and the script "start". Variables on the host override them.\n${carried}`}${entrypoint(hasVolumeOfRoot, settings.carried.TICKMESH_DATABASE)}
`
}

/** A host that builds from Git has no compiled files of the workspace's packages. */
function memberBuilds({ folder, workspace }: Project, program: string): string {
  if (workspace === undefined) return ''
  return neededMembers(workspace, folder)
    .filter((member) => readPackageFile(member).scripts?.build !== undefined)
    .map((member) => `RUN cd ${plainPath(workspace, member)} && ${program} run build\n`)
    .join('')
}

/** The folders that `tickmesh start` needs. */
function builtDirs({ folder, ownClient }: Project): string[] {
  if (ownClient === undefined) return ['dist']
  return [ownClient.serverDir, ownClient.clientDir ?? []].flat().map((dir) => plainPath(folder, join(folder, dir)))
}

function buildCommand(project: Project, program: string, tickmesh: string): string {
  const { packageFile, viteConfig, ownClient } = project
  const script = packageFile.scripts?.build
  const direct = tickmeshBuild(project, tickmesh)
  if (script === undefined) return direct
  if (ownClient === undefined) return viteConfig === undefined ? `${program} run build` : direct
  // The script of a project with its own bundler may build only the client.
  const buildsServer = viteConfig === undefined && findCommand(script, 'tickmesh', 'build') !== undefined
  return buildsServer ? `${program} run build` : `${program} run build && ${direct}`
}

function tickmeshBuild({ folder, workspace = folder, viteConfig }: Project, tickmesh: string): string {
  if (viteConfig === undefined) return `${tickmesh} build`
  const file = resolve(folder, viteConfig)
  if (contains(workspace, file)) return `${tickmesh} build --config ${plainPath(folder, file)}`
  throw new ProjectError(`--config is "${viteConfig}", but a host gets only ${workspace}. Move the file there.`)
}

/** Says where the image's build may not be what the author expects. */
export function buildWarning({ packageFile: { scripts = {} }, viteConfig, ownClient }: Project): string | undefined {
  if (scripts.build === undefined || ownClient !== undefined) return undefined
  if (viteConfig !== undefined)
    return `The Dockerfile runs "tickmesh build --config ${viteConfig}", not your script "build". To run the script, put that command into it, and deploy again.`
  if (findCommand(scripts.build, 'vite', 'build') === undefined || findCommand(scripts.build, 'tickmesh', 'build'))
    return undefined
  return 'The Dockerfile runs your script "build", which must also build the server. Replace its "vite build" with "tickmesh build".'
}

/** Only the container can tell whether its `.env` is a copy from development, or names the real database. */
function entrypoint(hasVolumeOfRoot: boolean, database = ''): string {
  const guard = `if [ "$TICKMESH_DATABASE" = memory ]; then echo 'TICKMESH_DATABASE=memory is for development, so this image ignores it.' >&2; TICKMESH_DATABASE=${database}; fi; `
  const line = `${database === 'memory' ? '' : guard}${hasVolumeOfRoot ? FROM_ROOT : 'exec'} ${START}`
  const user = hasVolumeOfRoot
    ? `# The host's volume may belong to root. So root gives it to the user "node", who then runs the game.`
    : 'USER node'
  // Debian's sh would drop variables with a dot or a dash in their name.
  return `${user}\nENTRYPOINT ${JSON.stringify(['bash', '-c', line, 'bash'])}`
}

function envLine([name, value]: readonly [string, string]): string {
  if (!/\p{Cc}/u.test(value)) return `ENV ${name}="${value.replaceAll(/["$\\]/g, '\\$&')}"\n`
  throw new ProjectError(
    `${name} has a line break or a control character, which a Dockerfile cannot hold. Put the value into the code.`,
  )
}

function checkDependencies({ folder, workspace, packageFile }: Project): void {
  const { dependencies = {}, devDependencies } = packageFile
  if (dependencies.tickmesh === undefined)
    throw new ProjectError('The server needs Tickmesh. In package.json, put "tickmesh" into "dependencies".')
  for (const [name, source] of Object.entries({ ...devDependencies, ...dependencies })) {
    const path = resolve(folder, source.replace(/^(?:file|link|portal):/, ''))
    if (workspace !== undefined && /^(?:workspace:|(?:\w+:)?\.\.)/.test(source) && contains(workspace, path)) continue
    if (/^(?:workspace:|(?:file:|link:|portal:)?(?:\.\.[/\\]|~?[/\\]|[a-z]:[/\\]))/i.test(source))
      throw new ProjectError(
        `"${name}" comes from ${source}, but a host gets only this ${workspace === undefined ? 'folder' : 'workspace'}. ${howToBringIn(name, source, workspace ?? folder)}`,
      )
  }
}

/** `root` has the lock file. */
function howToBringIn(name: string, source: string, root: string): string {
  if (!/\.(?:tgz|tar\.gz)$/.test(source))
    return 'Put the package here as a packed file (npm pack), and install that file.'
  const file = source.replace(/^file:/, '')
  const [manager] = LOCK_FILES.find(([, lock]) => existsSync(join(root, lock))) ?? ['npm']
  const quoted = (text: string) => (/^[\w@+:~./\\-]+$/.test(text) ? text : `"${text}"`)
  const copy = process.platform === 'win32' ? `copy ${quoted(normalize(file))}` : `cp ${quoted(file)}`
  return `Copy the file here, and install the copy:\n\n  ${copy} .\n  ${manager} add ${quoted(`${name}@file:${basename(file)}`)}`
}

/** Returns the package manager, and its arguments to install from the lock file. */
function installer(
  folder: string,
  { packageManager = '' }: PackageFile,
  isAbove: boolean,
): readonly [program: string, install: string] {
  const found = LOCK_FILES.filter(([, file]) => existsSync(join(folder, file)))
  const managers = new Set(found.map(([name]) => name))
  const [manager] = [...managers].filter((name) => managers.size === 1 || packageManager.startsWith(`${name}@`))
  const [owner, place] = isAbove ? [`The workspace ${folder}`, 'there'] : ['The game', 'here']
  if (manager === undefined)
    throw new ProjectError(
      found.length === 0
        ? `${owner} has no lock file in its folder, so a host would get other packages than you. Run "${isAbove && existsSync(join(folder, 'pnpm-workspace.yaml')) ? 'pnpm' : 'npm'} install" ${place}.`
        : `${owner} has ${found.map(([, file]) => file).join(' and ')}. Delete all but that of your package manager.`,
    )
  if (manager === 'npm') return ['npm', 'ci']
  const read = (file: string) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '')
  // pnpm notes its version in `.modules.yaml`.
  const notes = `${packageManager} ${read('node_modules/.modules.yaml')}`
  const version = new RegExp(`(?<=^${manager}@|packageManager\\W+${manager}@)\\d+\\.\\d+\\.\\d+`).exec(notes)?.[0]
  if (manager === 'yarn' && read('yarn.lock').includes('__metadata:'))
    return [`npx --yes --package=@yarnpkg/cli-dist@${version ?? 4} yarn`, 'install --immutable']
  return [`npx --yes ${manager}@${version ?? (manager === 'pnpm' ? 'latest' : 1)}`, 'install --frozen-lockfile']
}
