/** Asks the compiler which names the entries of a package export. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createFileSystemLayer } from 'typescript/fs'
import {
  API,
  type Checker,
  ModifierFlags,
  type Symbol as Named,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/sync'
import { UNPUBLISHED_ENTRY } from '../package/package-fields.ts'

/**
 * For each entry, such as `tickmesh/client`, its names: `value join`, `type Room`, and members such as `type Room.send`.
 * A class is a value and a type. A union has the members of all its parts, and a string counts as a member.
 */
export type Names = ReadonlyMap<string, ReadonlySet<string>>

const HIDDEN = ModifierFlags.Private | ModifierFlags.Protected

/** Returns the names of the published entries, but for those that are marked `@internal`. */
export function exportedNames(root: string): Names {
  const read = (checker: Checker, modules: ReadonlyMap<string, Named>) =>
    new Map([...modules].map(([entry, module]) => [entry, namesOf(checker, module)]))
  return readEntries(root, read)
}

/** Gives `read` the module of each published entry, while the compiler runs. */
export function readEntries<Result>(
  root: string,
  read: (checker: Checker, modules: ReadonlyMap<string, Named>) => Result,
): Result {
  const entries = entriesOf(join(root, 'tickmesh'))
  // The compiler reads this project from memory. The file does not exist.
  const config = join(root, 'tsconfig.entries.json')
  const text = JSON.stringify({
    extends: './tickmesh/tsconfig.json',
    include: [],
    files: entries.map(([, file]) => file),
  })
  const api = new API({ cwd: root })
  try {
    const fileSystem = createFileSystemLayer([[config, text]])
    const project = api.createSnapshot({ openProjects: [config], fileSystem }).getConfiguredProject(config)
    if (project === undefined) throw new Error(`The compiler could not open the sources in ${root}.`)
    const { program, checker } = project
    const modules = new Map(
      entries.map(([entry, file]) => {
        const source = program.getSourceFile(file)
        const module = source && checker.getSymbolAtLocation(source)
        if (module === undefined) throw new Error(`${file}, the source of ${entry}, is missing or exports nothing.`)
        return [entry, module]
      }),
    )
    return read(checker, modules)
  } finally {
    // The compiler may print "context canceled" when it ends. That is no error.
    api.close()
  }
}

/** Returns each published entry of a package, with its source file. */
function entriesOf(folder: string): (readonly [string, string])[] {
  const manifest: { name: string; exports: Record<string, { source: string }> } = JSON.parse(
    readFileSync(join(folder, 'package.json'), 'utf8'),
  )
  return Object.entries(manifest.exports)
    .filter(([path]) => path !== UNPUBLISHED_ENTRY)
    .map(([path, { source }]) => [`${manifest.name}${path.slice(1)}`, join(folder, source)])
}

function namesOf(checker: Checker, module: Named): Set<string> {
  const names = new Set<string>()
  const isInternal = (symbol: Named | undefined) =>
    symbol?.getJsDocTags(checker).some(({ name }) => name === 'internal') === true
  const add = (name: string, symbol: Named, type: Type | undefined) => {
    if (isInternal(symbol)) return
    names.add(name)
    for (const [member, declared] of type === undefined ? [] : membersOf(checker, type))
      if (!isInternal(declared)) names.add(`${name}.${member}`)
  }
  const values = checker.getTypeOfSymbol(module)
  for (const exported of checker.getExportsOfModule(module)) {
    const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
    const { name } = exported
    // The flags cannot say this: a class keeps the flags of a value if only its type is exported.
    const isValue = values !== undefined && checker.getPropertyOfType(values, name) !== undefined
    if (isValue) add(`value ${name}`, symbol, checker.getTypeOfSymbol(symbol))
    if (symbol.flags & SymbolFlags.Type) add(`type ${name}`, symbol, checker.getDeclaredTypeOfSymbol(symbol))
  }
  return names
}

function membersOf(checker: Checker, type: Type): (readonly [name: string, declared?: Named])[] {
  if (type.isUnionType()) return (type.getTypes() ?? []).flatMap((one) => membersOf(checker, one))
  if (type.isStringLiteralType()) return [[type.value]]
  if (!(type.flags & (TypeFlags.Object | TypeFlags.Intersection)) || checker.isTupleType(type)) return []
  return checker
    .getPropertiesOfType(type)
    .filter(isOurPublicMember)
    .map((member) => [member.name, member])
}

/** Members that a type inherits from another package, such as `Error.stack`, change with that package. */
export function isOurPublicMember({ name, flags, declarations }: Named): boolean {
  if (flags & SymbolFlags.Prototype || /^(#|__[#@])/.test(name)) return false
  const [declaration] = declarations
  if (declaration === undefined) return true
  if (declaration.path.endsWith('.d.ts')) return false
  const node = declaration.resolve()
  return !(node !== undefined && 'modifierFlags' in node && Number(node.modifierFlags) & HIDDEN)
}
