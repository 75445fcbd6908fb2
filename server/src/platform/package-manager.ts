/**
 * Finds out what installs a project's packages, so that advice names its commands. npm would spoil the work of the
 * others. package-manager-detector is asynchronous, while errors need the advice at once, and it takes a stray lock
 * file in any folder above for the project's.
 */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

export const LOCK_FILES = [
  ['npm', 'package-lock.json'],
  ['pnpm', 'pnpm-lock.yaml'],
  ['yarn', 'yarn.lock'],
  ['bun', 'bun.lock'],
  ['bun', 'bun.lockb'],
] as const

type Installer = (typeof LOCK_FILES)[number][0]

export function isWorkspace(folder: string): boolean {
  if (existsSync(join(folder, 'pnpm-workspace.yaml'))) return true
  try {
    return 'workspaces' in JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8').trimStart())
  } catch {
    // Most folders above a project have no package.json, and some may not be read.
    return false
  }
}

/** The root of the nearest workspace (monorepo) around a folder. */
export function workspaceAbove(folder: string): string | undefined {
  const parent = dirname(resolve(folder))
  if (parent === resolve(folder)) return undefined
  return isWorkspace(parent) ? parent : workspaceAbove(parent)
}

/** The installer whose lock file is in the folder or its workspace. Without a lock file, the installer that has started this program. */
export function installerOf(folder = '.', agent = process.env.npm_config_user_agent): Installer {
  const lockIn = (place: string) => LOCK_FILES.find(([, file]) => existsSync(join(place, file)))
  const found =
    lockIn(folder) ??
    lockIn(workspaceAbove(folder) ?? folder) ??
    LOCK_FILES.find(([name]) => agent?.startsWith(`${name}/`))
  return found?.[0] ?? 'npm'
}

/** The command that adds packages to the project. */
export function addCommand(packages: string, installer = installerOf()): string {
  return `${installer} ${installer === 'npm' ? 'install' : 'add'} ${packages}`
}
