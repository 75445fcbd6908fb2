/**
 * Finds large files and classes. Large files are warnings, not errors: a reviewer decides whether a file has more than
 * one job. Only what authors use may have more than 20 public members.
 */
import { parseAst } from 'vite'
import type { SourceFile } from './source-file.ts'

const MAX_LINES = 600
const MAX_PUBLIC_MEMBERS = 20
/** The objects that game authors get: a world, a list, a step's context, rooms and the lobby. */
const FOR_AUTHORS: ReadonlySet<string> = new Set([
  'World',
  'ListView',
  'SimulationContext',
  'RoomFacade',
  'JoinedRoom',
  'Lobby',
  'JoinedLobby',
  'RegionalLobby',
])

interface ClassMember {
  readonly type: string
  readonly static?: boolean
  readonly accessibility?: string | null
  readonly kind?: string
  readonly key?: { readonly type: string; readonly name?: string }
}

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** Returns the names of a class's public members. A getter and a setter with the same name count once. */
function publicMembers(members: readonly ClassMember[]): Set<string> {
  const names = members
    .filter(({ accessibility, key, kind }) => {
      const isPrivate =
        accessibility === 'private' || accessibility === 'protected' || key?.type === 'PrivateIdentifier'
      return !isPrivate && kind !== 'constructor'
    })
    .map(({ key }) => key?.name ?? '')
  return new Set(names)
}

function largeClasses(node: unknown, path: string): string[] {
  if (Array.isArray(node)) return node.flatMap((child) => largeClasses(child, path))
  if (!isRecord(node)) return []
  const found: string[] = []
  if (node.type === 'ClassDeclaration' && isRecord(node.body) && Array.isArray(node.body.body)) {
    const { size } = publicMembers(node.body.body)
    const name = isRecord(node.id) ? String(node.id.name) : 'a class'
    if (size > MAX_PUBLIC_MEMBERS && !FOR_AUTHORS.has(name))
      found.push(`${path}: ${name} has ${size} public members. More than ${MAX_PUBLIC_MEMBERS} are more than one job.`)
  }
  return [...found, ...Object.values(node).flatMap((child) => largeClasses(child, path))]
}

export function largeFiles(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path, lines }) => path.endsWith('.ts') && lines.length - 1 > MAX_LINES)
    .map(
      ({ path, lines }) =>
        `${path} has ${lines.length - 1} lines, more than ${MAX_LINES}. Does it have more than one job?`,
    )
}

export function largeTypes(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path }) => path.endsWith('.ts'))
    .flatMap(({ path, lines }) => largeClasses(parseAst(lines.join('\n'), { lang: 'ts' }), path))
}
