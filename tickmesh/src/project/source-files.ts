import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** The paths of the scripts in a folder of a project. */
export function sourceFiles(root: string, folder = 'src'): string[] {
  const names = existsSync(join(root, folder)) ? readdirSync(join(root, folder), { recursive: true }) : []
  const files = names.map((name) => join(root, folder, String(name)))
  return files.filter((file) => /\.m?[jt]sx?$/.test(file) && !isTileset(file))
}

/** Tiled's tilesets share the extension `.tsx` with React components, so this looks at the content. */
export function isTileset(file: string): boolean {
  if (!file.endsWith('.tsx') || !statSync(file, { throwIfNoEntry: false })?.isFile()) return false
  return /^\s*<(?:\?xml|tileset)\s/.test(readFileSync(file, 'utf8'))
}
