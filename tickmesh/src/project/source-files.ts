import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

/** The paths of the scripts in a folder of a project. */
export function sourceFiles(root: string, folder = 'src'): string[] {
  const names = existsSync(join(root, folder)) ? readdirSync(join(root, folder), { recursive: true }) : []
  return names.map((name) => join(root, folder, String(name))).filter((file) => /\.m?[jt]sx?$/.test(file))
}
