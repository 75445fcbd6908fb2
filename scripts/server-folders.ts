/**
 * Checks the layers of server/src and of server/src/room. A file may import only from its own folder and from folders
 * above it in these lists, even if it needs just a type. So a reader can learn the server from the top down, and the
 * core of a room never depends on an optional feature.
 */
import { posix } from 'node:path'
import type { SourceFile } from './source-file.ts'

/** The files that lie directly in a layered folder come last, and may import all its layers. */
const LAYERS = {
  'server/src/': `typed platform log tick store interest room features connections host transport journal cluster
    database lobby shard operations settings doctor`,
  'server/src/room/': `state api match effects connection inputs players extension snapshots rules messages output
    seats lifecycle backup rest`,
}
const RELATIVE_IMPORT = /(?:^(?:import|export|\}) .*from |^import |\bimport\()'(\.[^']+)'/

function importsAgainst(root: string, order: readonly string[], { path, lines }: SourceFile): string[] {
  const folderOf = (file: string) => /^([^/]+)\//.exec(file.slice(root.length))?.[1] ?? ''
  const folder = folderOf(path)
  if (!order.includes(folder))
    return [`${path}:1 is in a folder that has no place in the order. Add the folder to server-folders.ts.`]
  return lines.flatMap((line, index) => {
    const [, imported] = RELATIVE_IMPORT.exec(line) ?? []
    const file = imported && posix.join(posix.dirname(path), imported)
    if (!file?.startsWith(root)) return []
    const target = folderOf(file)
    if (order.indexOf(target) <= order.indexOf(folder)) return []
    return [
      `${path}:${index + 1} imports from ${target || 'the top folder'}, which builds on ${folder}. Move the imported code, or pass it in.`,
    ]
  })
}

/** Returns one line of text for each import that breaks the order of the folders. It begins with `file:line`. */
export function importsAgainstTheOrder(files: readonly SourceFile[]): string[] {
  return Object.entries(LAYERS).flatMap(([root, layers]) =>
    files
      .filter(({ path }) => path.startsWith(root) && path.endsWith('.ts'))
      .flatMap((file) => importsAgainst(root, [...layers.split(/\s+/), ''], file)),
  )
}
