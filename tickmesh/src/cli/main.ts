#!/usr/bin/env node
import nodeModule from 'node:module'
import { ProjectError } from '../project/project-error.ts'
/** The program `tickmesh`. Each command is in a file of its own, which is loaded only when it runs. */
import { helpOf } from './help.ts'
import { switchToBundle } from './load-from-bundle.ts'

interface Command {
  run(args: readonly string[]): Promise<number>
}

const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  new: () => import('./new.ts'),
  dev: () => import('./dev.ts'),
  build: () => import('./build.ts'),
  start: () => import('./start.ts'),
  deploy: () => import('./deploy.ts'),
  prune: () => import('./prune.ts'),
  cluster: () => import('./cluster.ts'),
  doctor: () => import('./doctor.ts'),
  account: () => import('./account.ts'),
  effects: () => import('./effects.ts'),
  'forget-shard': () => import('./forget-shard.ts'),
  undo: () => import('./undo.ts'),
  backup: () => import('./backup.ts'),
  restore: () => import('./restore.ts'),
  'move-database': async () => ({ run: (await import('./restore.ts')).move }),
  'migrate-database': () => import('./migrate-database.ts'),
  check: () => import('./check.ts'),
  synctest: () => import('./synctest.ts'),
  bench: () => import('./bench.ts'),
  diff: () => import('./diff.ts'),
  replay: () => import('./replay.ts'),
}

/** These commands answer `--help` themselves. */
const HAS_OWN_HELP: ReadonlySet<string> = new Set(['bench', 'start', 'cluster', 'doctor'])

/** `scripts/package/bundle-server.mjs` lists these, and the other files that this one imports after `switchToBundle`. */
const BUNDLED = ['start', 'dev', 'build', 'check']

const NEEDS_VITE = ['dev', 'build', 'check', 'synctest', 'diff', 'deploy']
/** The further commands load Vite only to read the game's sources. */
const TAKES_CONFIG = [
  ...NEEDS_VITE,
  'bench',
  'replay',
  'account',
  'effects',
  'forget-shard',
  'undo',
  'backup',
  'restore',
  'move-database',
  'migrate-database',
]

async function main([name = 'help', ...args]: readonly string[]): Promise<number> {
  const load = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined
  if (['help', '--help', '-h'].includes(name) || (args.includes('--help') && !HAS_OWN_HELP.has(name))) {
    console.log(helpOf(name))
    return 0
  }
  if (name === '--version' || name === '-v') {
    console.log((await import('../project/installed-package.ts')).installedVersion())
    return 0
  }
  if (load === undefined) throw new ProjectError(`There is no command "${name}". Run "npx tickmesh help" to see all.`)
  if (BUNDLED.includes(name)) await switchToBundle()
  if (NEEDS_VITE.includes(name)) {
    // Vite's own program does the same. Node writes the cache when the process exits.
    nodeModule.enableCompileCache?.()
    const { checkViteVersion } = await import('../vite/vite-version.ts')
    checkViteVersion()
  }
  const rest = TAKES_CONFIG.includes(name)
    ? (await import('../project/vite-config-file.ts')).takeConfigFlag(args)
    : args
  return await (await load()).run(rest)
}

/** A pipe takes a long text only in parts, and `process.exit` would drop the rest. A reader may have gone meanwhile. */
async function exitAfterOutput(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr])
    await new Promise((written) => stream.on('error', written).write('', written))
  process.exit(code)
}

main(process.argv.slice(2)).then(exitAfterOutput, async (error: unknown) => {
  // A static import would load Tickmesh before `switchToBundle`.
  const { explained } = await import('../project/user-error-text.ts')
  console.error(explained(error) ?? error)
  return exitAfterOutput(1)
})
