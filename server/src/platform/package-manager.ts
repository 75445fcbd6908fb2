/** Finds out what installs a project's packages, so that advice names its commands. npm would spoil the work of the others. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'

export const LOCK_FILES = [
  ['npm', 'package-lock.json'],
  ['pnpm', 'pnpm-lock.yaml'],
  ['yarn', 'yarn.lock'],
  ['bun', 'bun.lock'],
  ['bun', 'bun.lockb'],
] as const

type Installer = (typeof LOCK_FILES)[number][0]

/** The installer whose lock file is in the folder. Without a lock file, the installer that has started this program. */
export function installerOf(folder = '.', agent = process.env.npm_config_user_agent): Installer {
  const found =
    LOCK_FILES.find(([, file]) => existsSync(join(folder, file))) ??
    LOCK_FILES.find(([name]) => agent?.startsWith(`${name}/`))
  return found?.[0] ?? 'npm'
}

/** The command that adds packages to the project. */
export function addCommand(packages: string, installer = installerOf()): string {
  return `${installer} ${installer === 'npm' ? 'install' : 'add'} ${packages}`
}
