/**
 * Reads from the types which options each public function takes. `npm run names` writes them into a table, with which
 * `checkOptions` finds misspelt ones. `npm run check` fails if the table is stale, or if a function has no such call.
 */
import { type Checker, type Symbol as Named, SignatureKind, SymbolFlags, type Type, TypeFlags } from 'typescript/sync'
import { isOurPublicMember, readEntries } from './exported-names.ts'

export const TABLE = 'shared/src/options/known-options.ts'

/** Data and objects of ours, by the name of their type or their property. Further properties are no mistake in them. */
const NO_OPTIONS =
  /^(Game|CompiledGame|Rules|LobbyPlace|LevelMesh|Walker|BoxSize|PlacedBox|(Box|Round|Line)Wall|FrameInfo|CloseReason|LogLine|AuthRequest|Identity|Journal|BadNetwork|CharacterChange|origin|stopAt|character|in|where)$/
/** The author writes these, although they must have a function. */
const WITH_FUNCTIONS = /^OwnProvider$/
/** These refuse unknown names with an error, at least in development. */
const REFUSING = /^(physics[23]d|physics[23]\.body|room\.spawn|stepContext\.spawn)$/
/** Tickmesh or Vite calls these, not the author. The last one takes a host. */
const CALLED_BACK = /^(\w+Options|plugin|stoppable)\.|^placeBeforeReload$/
/** Functions that share one call of `checkOptions`, as when one passes its options on to the other. */
const SHARED: Readonly<Record<string, RegExp>> = {
  serve: /^(serveBuild|readSettings)$/,
  joinOver: /^localServer\.join$/,
  spectateOver: /^localServer\.spectate$/,
  'accounts.history': /^characterEdits\.history$/,
  'accounts.change': /^(characterEdits|testMatch)\.change$/,
  'accounts.deliver': /^testMatch\.deliver$/,
  'accounts.deliveries': /^deliveryAdmin\.deliveries$/,
  'accounts.goBack': /^characterEdits\.goBack$/,
  lobby: /^useLobby$/,
  useRoom: /^useRooms$/,
  moveBox: /^separateBoxes\b/,
  controls: /^useControls$/,
  statusLine: /^useStatusLine$/,
  playRecording: /^replayOnJoin$/,
  badNetwork: /^badNetwork\.change$/,
  'room.request': /\.(request|ask)$/,
  'ctx.raycast': /^(seenWorld|stepContext)\.raycast3?$/,
  'physics.raycast': /^physics[23]\.raycast$/,
  'a 2D hitbox': /^(box|capsule|circle)$/,
  'a 3D hitbox': /^(box3|capsule3|sphere)$/,
  'a size': /\.(width|height|depth|length|radius)$/,
}
/** What Tickmesh's own code passes to public functions, beside their options. */
const INNER: Readonly<Record<string, string>> = {
  join: 'carried',
  joinOver: 'strictInputs hello wrapJoins prediction redial report',
  spectateOver: 'strictInputs redial report sample options',
  openJournal: 'rank',
  makeTickets: 'required',
}

/** The names at each place: `serve`, `serve>limits`, `defineGame>entities>*`. `*` stands for names of the author's. */
export function knownOptions(root: string): Map<string, Set<string>> {
  const known = readEntries(root, (checker, modules) => readOptions(checker, modules.values()).known)
  for (const [call, names] of Object.entries(INNER)) for (const name of names.split(' ')) known.get(call)?.add(name)
  return known
}

/** The properties at each place, in the order of their declarations. Each part of a union may declare the same name. */
export function declaredOptions(checker: Checker, modules: Iterable<Named>): ReadonlyMap<string, readonly Named[]> {
  return readOptions(checker, modules).declared
}

function readOptions(checker: Checker, modules: Iterable<Named>): OptionsReader {
  const reader = new OptionsReader(checker)
  for (const module of modules) reader.readModule(module)
  return reader
}

export function tableText(known: ReadonlyMap<string, ReadonlySet<string>>): string {
  const lines = [...known].map(([key, names]) => `  '${key}': '${[...names].sort().join(' ')}',\n`)
  return `// \`npm run names\` writes this file from the types: see scripts/checks/known-options.ts.\nexport const KNOWN_OPTIONS = {\n${lines.sort().join('')}}\n`
}

/** `sources` is the code of the packages. Returns one line for each problem. */
export function optionProblems(root: string, table: string, sources: string): string[] {
  const known = knownOptions(root)
  const unguarded = [...known.keys()].filter((call) => !call.includes('>') && !sources.includes(`Options('${call}',`))
  return [
    ...(table === tableText(known) ? [] : [`${TABLE} does not fit the types. Run \`npm run names\`.`]),
    ...unguarded.map(
      (call) => `${call} takes options, but does not check them. Call checkOptions('${call}', options).`,
    ),
  ]
}

class OptionsReader {
  readonly known = new Map<string, Set<string>>()
  readonly declared = new Map<string, readonly Named[]>()
  readonly #checker: Checker
  readonly #read = new Set<string>()
  /** The types that are being read. Plain data contains its own type. */
  readonly #open = new Set<Type>()

  constructor(checker: Checker) {
    this.#checker = checker
  }

  /** Reads the exported functions, and the methods of what they return and of the exported types. */
  readModule(module: Named): void {
    const checker = this.#checker
    for (const value of this.#parts(checker.getTypeOfSymbol(module)).flatMap((all) => checker.getPropertiesOfType(all)))
      for (const result of this.#readFunction(value, value.name)) this.#readMethods(result)
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      if (symbol.flags & SymbolFlags.Type) this.#readMethods(checker.getDeclaredTypeOfSymbol(symbol))
    }
  }

  #readMethods(owner: Type | undefined): void {
    for (const type of this.#parts(owner))
      for (const method of this.#checker.getPropertiesOfType(type).filter(isOurPublicMember)) {
        const name = [method.getParent()?.name, nameOf(type)].find((one) => one?.startsWith('__') === false)
        if (name !== undefined) this.#readFunction(method, `${name[0]?.toLowerCase()}${name.slice(1)}.${method.name}`)
      }
  }

  /** Returns the types of its results. */
  #readFunction(symbol: Named, name: string): (Type | undefined)[] {
    const checker = this.#checker
    if (this.#read.has(name + symbol.declarations[0]?.path) || REFUSING.test(name) || CALLED_BACK.test(name)) return []
    this.#read.add(name + symbol.declarations[0]?.path)
    const signatures = this.#parts(checker.getTypeOfSymbol(symbol)).flatMap((type) =>
      [SignatureKind.Call, SignatureKind.Construct].flatMap((kind) => checker.getSignaturesOfType(type, kind)),
    )
    return signatures.map((signature) => {
      const taken = signature.getParameters().flatMap((parameter) => {
        const isNamed = /^(options|bots)$/.test(parameter.name) || name === 'defineRules'
        const types = this.#parts(checker.getTypeOfSymbol(parameter)).filter((type) => {
          const hasOptional = checker.getPropertiesOfType(type).some(({ flags }) => flags & SymbolFlags.Optional)
          return nameOf(type) === 'Rules' ? isNamed : (isNamed || hasOptional) && this.#isOptions(type, isNamed)
        })
        return types.length === 0 || NO_OPTIONS.test(parameter.name) ? [] : { parameter, types }
      })
      for (const one of taken) {
        const own = one === taken.at(-1) ? name : `${name}.${one.parameter.name}`
        const key = Object.keys(SHARED).find((shared) => SHARED[shared]?.test(own)) ?? own
        for (const type of one.types) this.#readOptions(type, key)
      }
      return checker.getReturnTypeOfSignature(signature)
    })
  }

  /** Returns false if there is nothing to check in this type. */
  #readOptions(type: Type, key: string): boolean {
    const checker = this.#checker
    if (this.#open.has(type)) return false
    this.#open.add(type)
    const within = (inner: Type | undefined, name: string) =>
      this.#parts(inner).filter((part) => this.#isOptions(part, false) && this.#readOptions(part, `${key}>${name}`))
    const [index] = checker.getIndexInfosOfType(type)
    const properties = index === undefined ? checker.getPropertiesOfType(type) : []
    for (const property of properties)
      if (!NO_OPTIONS.test(property.name)) within(checker.getTypeOfSymbol(property), property.name)
    const names =
      within(index?.valueType ?? valueOfRecord(type), '*').length > 0 ? ['*'] : properties.map(({ name }) => name)
    if (names.length > 0) this.known.set(key, new Set([...(this.known.get(key) ?? []), ...names]))
    this.declared.set(key, [...(this.declared.get(key) ?? []), ...properties])
    this.#open.delete(type)
    return names.length > 0
  }

  /** A type with a `kind` or with functions that it must have is an object that Tickmesh made, such as a field. */
  #isOptions(type: Type, mayNeedFunctions: boolean): boolean {
    const checker = this.#checker
    const isFunction = (one: Type) => checker.getSignaturesOfType(one, SignatureKind.Call).length > 0
    if (NO_OPTIONS.test(nameOf(type) ?? '') || isFunction(type)) return false
    if (WITH_FUNCTIONS.test(nameOf(type) ?? '')) return true
    return checker.getPropertiesOfType(type).every((property) => {
      if (!isOurPublicMember(property)) return false
      if (property.flags & SymbolFlags.Optional || mayNeedFunctions) return true
      return property.name !== 'kind' && !this.#parts(checker.getTypeOfSymbol(property)).some(isFunction)
    })
  }

  /** The object types that a value of this type may be, or may hold as an array or a promise. */
  #parts(type: Type | undefined, seen = new Set<Type>()): Type[] {
    if (type === undefined || seen.has(type)) return []
    seen.add(type)
    const all = (types: readonly (Type | undefined)[]) => types.flatMap((one) => this.#parts(one, seen))
    if (type.isUnionType()) return all(type.getTypes())
    if (type.flags & TypeFlags.Instantiable) return all([this.#checker.getBaseConstraintOfType(type)])
    if (type.isTypeReference() && /^(ReadonlyArray|Array|Promise)$/.test(type.getSymbol()?.name ?? ''))
      return all(this.#checker.getTypeArguments(type))
    return type.flags & (TypeFlags.Object | TypeFlags.Intersection) ? [type] : []
  }
}

/** The `Value` of a `Record<Name, Value>` whose `Name` is a type parameter. Such a type has no index signature. */
function valueOfRecord(type: Type): Type | undefined {
  const [first, second] = type.getAliasTypeArguments()
  if (nameOf(type) === 'Readonly' && first !== undefined) return valueOfRecord(first)
  return nameOf(type) === 'Record' && first !== undefined && first.flags & TypeFlags.TypeParameter ? second : undefined
}

function nameOf(type: Type): string | undefined {
  return (type.getAliasSymbol() ?? type.getSymbol())?.name
}
