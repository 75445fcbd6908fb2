/**
 * Checks the layers of the packages. A file may import only from its own folder and from folders before it in these
 * lists, even if it needs just a type. So a reader can learn a package in this order, and the core never depends on an
 * optional feature.
 */
import { posix } from 'node:path'
import type { SourceFile } from './source-file.ts'

/** The files that lie directly in a layered folder come last, and may import all its layers. */
const LAYERS = {
  'shared/src/': `platform errors names bytes math options time link level blocks fields presses collision game world
    timers sim history wire requests collections definition diagnostics attachments journal upgrade movement watch mesh
    lazy-rewind`,
  'client-sdk/src/': `platform connection browser clock-sync interpolation input events prediction play diagnostics api
    session room regions join lobby page replay netgraph`,
  'server/src/': `env platform log rpc tick store interest room features connections host transport routes journal core
    lobby store-client database dev cluster shard operations settings doctor`,
  'server/src/room/': `state api drafts match effects connection late-inputs inputs players extension snapshots rules
    messages output seats lifecycle backup idle`,
  'server/src/cluster/': `core gossip membership tie-breaker consensus clock-sync ownership standby migration
    node hosting net`,
  // The lines hold libraries for games, what builds and serves a game, and the commands.
  'tickmesh/src/': `platform client-state controls canvas sound phaser react physics tiled gltf waiting-room bots local traces testing
    static-page project vite processes share supervisor
    commands cli`,
}
const INNER_IMPORT = /(?:^(?:import|export|\}) .*from |^import |\bimport\()'([.#][^']+)'/

/** The files to which an import can lead. For `#name`, the package's `imports` list one for each condition. */
function targetsOf(specifier: string, importer: string, files: readonly SourceFile[]): string[] {
  if (specifier.startsWith('.')) return [posix.join(posix.dirname(importer), specifier)]
  const [home = ''] = importer.split('/')
  const manifest = files.find(({ path }) => path === `${home}/package.json`)
  const conditions: unknown = manifest && JSON.parse(manifest.lines.join('\n')).imports?.[specifier]
  return (JSON.stringify(conditions ?? {}).match(/src\/[^"]+/g) ?? []).map((path) => `${home}/${path}`)
}

function importsAgainst(
  root: string,
  order: readonly string[],
  { path, lines }: SourceFile,
  files: readonly SourceFile[],
): string[] {
  const folderOf = (file: string) => /^([^/]+)\//.exec(file.slice(root.length))?.[1] ?? ''
  const folder = folderOf(path)
  if (!order.includes(folder))
    return [`${path}:1 is in a folder that has no place in the order. Add the folder to scripts/checks/layers.ts.`]
  return lines.flatMap((line, index) => {
    const [, specifier] = INNER_IMPORT.exec(line) ?? []
    if (specifier === undefined) return []
    const target = targetsOf(specifier, path, files)
      .filter((file) => file.startsWith(root))
      .map(folderOf)
      .find((other) => order.indexOf(other) > order.indexOf(folder))
    if (target === undefined) return []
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
      .flatMap((file) => importsAgainst(root, [...layers.split(/\s+/), ''], file, files)),
  )
}
