/** Installers and runtimes besides npm and Node, from the npm packages of their makers. */
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cachedFolder } from './cached-folder.ts'
import { run } from './commands.ts'

const { platform, arch } = process

/** The package, its major version, and its program. The packages `pnpm`, `bun` and `deno` would need an install script. */
const PROGRAMS = {
  pnpm: [`@pnpm/exe.${platform}-${arch}`, 12, 'pnpm'],
  'Yarn 1': ['yarn', 1, 'bin/yarn.js'],
  'Yarn 4': ['@yarnpkg/cli-dist', 4, 'bin/yarn.js'],
  Bun: [`@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}`, 1, 'bin/bun'],
  Deno: [`@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`, 2, 'deno'],
} as const

/** None of them may report to its maker, or look for a newer version. */
const QUIET = {
  DO_NOT_TRACK: '1',
  DENO_NO_UPDATE_CHECK: '1',
  YARN_ENABLE_TELEMETRY: '0',
  pnpm_config_update_notifier: 'false',
}

/** Lets each package manager reach the registry that npm has on this machine. Yarn does not read npm's settings. */
export async function registryVariables(): Promise<Record<string, string>> {
  const registry = (await run(tmpdir(), ['npm', 'config', 'get', 'registry'])).trim().replace(/\/$/, '')
  return { ...QUIET, npm_config_registry: registry, npm_config_audit: 'false', YARN_NPM_REGISTRY_SERVER: registry }
}

/** Returns the command that starts the program. */
export async function otherProgram(name: keyof typeof PROGRAMS): Promise<string[]> {
  const [from, major, program] = PROGRAMS[name]
  const folder = await cachedFolder(name.replace(' ', '-'), (prefix) =>
    run(prefix, ['npm', 'install', '--prefix', prefix, '--ignore-scripts', `${from}@${major}`]),
  )
  const { npm_config_registry: registry } = await registryVariables()
  // The current version of Yarn refuses variables that it does not know.
  const ofYarn =
    name === 'Yarn 4'
      ? { YARN_NPM_REGISTRY_SERVER: registry, YARN_ENABLE_IMMUTABLE_INSTALLS: 'false' }
      : { YARN_REGISTRY: registry, YARN_DISABLE_SELF_UPDATE_CHECK: 'true' }
  const variables = Object.entries({ ...QUIET, ...ofYarn }).map((pair) => pair.join('='))
  return ['env', ...variables, join(folder, 'node_modules', from, program)]
}
