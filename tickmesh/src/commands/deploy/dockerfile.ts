/** Writes the Dockerfile of a game. All hosts build it. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { LOCK_FILES } from '@tickmesh/server/internal'
import { PRIVATE_FOR_DOCKER } from '../../project/private-files.ts'
import { ProjectError } from '../../project/project-error.ts'
import { KEPT_NOTE } from './previous-deployment.ts'
import type { PackageFile, Project } from './read-project.ts'

export const DOCKERIGNORE = `.git
.yarn/cache
**/node_modules
dist
${PRIVATE_FOR_DOCKER.join('\n')}
`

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

export function dockerfile({ folder, packageFile, publicValues, settings }: Project, hasVolumeOfRoot: boolean): string {
  checkDependencies(packageFile)
  const [program, install] = installer(folder, packageFile)
  // The page that the server serves joins that server.
  const values = Object.entries(publicValues).filter(([name]) => name !== 'VITE_SERVER_URL')
  const carried = Object.entries(settings.carried).map(envLine).join('')
  const kept = settings.kept.length > 0 ? `${KEPT_NOTE}${settings.kept.join(', ')}\n` : ''
  return `FROM node:24-trixie AS build
WORKDIR /game
ENV CI=true${program.includes('yarn') ? ' YARN_NODE_LINKER=node-modules' : ''}
COPY . .
RUN ${program} ${install}
# The build sees no .env file. Set the client's public variables here, as in: ENV VITE_TITLE="Boats"
${values.map(envLine).join('')}RUN ${packageFile.scripts?.build === undefined ? `node ${TICKMESH}` : `${program} run`} build
RUN node ${TICKMESH} prune /pruned

FROM node:24-trixie-slim
WORKDIR /game
COPY --from=build /game/package.json ./
COPY --from=build /pruned/node_modules node_modules
COPY --from=build /game/dist dist
RUN install -d -o node -g node /data data
# Little memory for new objects. On a large machine with many players, set 16.
ENV ${ASSIGNMENTS.join(' ')}
# Later starts reuse the compiled code.
ENV NODE_COMPILE_CACHE=data/compile-cache
${kept}${carried && `# Your settings, from the .env files and the script "start". Variables on the host override them.\n${carried}`}${entrypoint(hasVolumeOfRoot, settings.carried.TICKMESH_DATABASE)}
`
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

function checkDependencies({ dependencies = {}, devDependencies }: PackageFile): void {
  if (dependencies.tickmesh === undefined)
    throw new ProjectError('The server needs Tickmesh. In package.json, put "tickmesh" into "dependencies".')
  for (const [name, source] of Object.entries({ ...devDependencies, ...dependencies })) {
    if (/^(?:workspace:|(?:file:|link:|portal:)?(?:\.\.[/\\]|~?[/\\]|[a-z]:[/\\]))/i.test(source))
      throw new ProjectError(
        `"${name}" comes from ${source}, but a host gets only this folder. Put the package here as a packed file (npm pack), and install that file.`,
      )
  }
}

/** Returns the package manager, and its arguments to install from the lock file. */
function installer(folder: string, { packageManager = '' }: PackageFile): readonly [program: string, install: string] {
  const found = LOCK_FILES.filter(([, file]) => existsSync(join(folder, file)))
  const managers = new Set(found.map(([name]) => name))
  const [manager] = [...managers].filter((name) => managers.size === 1 || packageManager.startsWith(`${name}@`))
  if (manager === undefined)
    throw new ProjectError(
      found.length === 0
        ? 'The game has no lock file in its folder, so a host would get other packages than you. Run "npm install" here.'
        : `The game has ${found.map(([, file]) => file).join(' and ')}. Delete all but that of your package manager.`,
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
