/** Makes the reference from the sources: what each entry of `tickmesh` exports, but for what is marked `@internal`. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'

interface Name {
  readonly name: string
  readonly symbol: ts.Symbol
  readonly isType: boolean
  /** The comment above the declaration, as Markdown. */
  readonly about: string
  readonly code: string
  /** The types of this repository that `code` mentions, by the names that they have there. */
  readonly uses: ReadonlyMap<string, ts.Symbol>
}

interface Entry {
  /** What authors import, such as `tickmesh/client`. */
  readonly path: string
  readonly file: string
}

/** These are for the framework's own tools, not for authors, or export nothing. */
const LEFT_OUT = /\/(advanced|deterministic-math)$/
/** The site shows this many characters of a line of code. The sources have longer ones. */
const WIDTH = 74

interface Page extends Pick<Entry, 'path'> {
  readonly names: readonly Name[]
  /** Types that the page explains, though no entry exports them. */
  readonly inner: readonly Name[]
}

/** Returns the Markdown of one page per entry of the package in `folder`, by the entry's path. */
export function referencePages(folder: string): Map<string, string> {
  const entries = entriesOf(folder)
  const declarations = new Declarations(
    programOf(
      entries.map(({ file }) => file),
      optionsOf(folder),
    ),
  )
  const exported = new Map(entries.map(({ path, file }) => [path, declarations.namesOf(file).sort(byRank)]))
  const importable = new Set([...exported.values()].flat().map(({ symbol }) => symbol))
  const pages = [...exported].map(([path, names]) => ({
    path,
    names,
    inner: declarations.innerTypes(names, importable),
  }))
  const links = new Map<ts.Symbol, string>()
  for (const { path, names } of pages.toReversed())
    for (const [symbol, anchor] of anchorsOf(names)) links.set(symbol, `./${referenceFile(path)}${anchor}`)
  return new Map(pages.map((page) => [page.path, pageOf(page, links)]))
}

/** The name of the file that describes an entry. */
export function referenceFile(path: string): string {
  return `${path.replaceAll('/', '-')}.md`
}

/** TypeScript writes declarations only for the files that it is asked for, not for those of other packages. */
function programOf(files: readonly string[], options: ts.CompilerOptions): ts.Program {
  const oldProgram = ts.createProgram(files, options)
  const sources = oldProgram.getSourceFiles().filter(({ isDeclarationFile }) => !isDeclarationFile)
  return ts.createProgram({ rootNames: sources.map(({ fileName }) => fileName), options, oldProgram })
}

function entriesOf(folder: string): Entry[] {
  const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    name: string
    exports: Record<string, { source: string }>
  }
  return Object.entries(exports)
    .map(([path, { source }]) => ({ path: `${name}${path.slice(1)}`, file: join(folder, source) }))
    .filter(({ path, file }) => existsSync(file) && !LEFT_OUT.test(path))
}

function optionsOf(folder: string): ts.CompilerOptions {
  const file = join(folder, 'tsconfig.json')
  const { options } = ts.parseJsonConfigFileContent(ts.readConfigFile(file, ts.sys.readFile).config, ts.sys, folder)
  return { ...options, noCheck: true, noEmit: false, declaration: true, emitDeclarationOnly: true, stripInternal: true }
}

/** Reads the declarations as TypeScript would write them to `.d.ts` files, without bodies and private members. */
class Declarations {
  readonly #program: ts.Program
  readonly #checker: ts.TypeChecker
  readonly #files = new Map<ts.SourceFile, ts.SourceFile>()

  constructor(program: ts.Program) {
    this.#program = program
    this.#checker = program.getTypeChecker()
  }

  namesOf(file: string): Name[] {
    const source = this.#program.getSourceFile(file)
    const module = source && this.#checker.getSymbolAtLocation(source)
    if (module === undefined) throw new Error(`${file} exports nothing.`)
    return this.#checker.getExportsOfModule(module).flatMap((symbol) => this.#nameOf(symbol) ?? [])
  }

  /** The types that authors meet in `names`, but that no entry exports, such as `EntityTable`. */
  innerTypes(names: readonly Name[], importable: ReadonlySet<ts.Symbol>): Name[] {
    const seen = new Set(importable)
    const found: Name[] = []
    const queue = [...names]
    for (const { uses } of queue) {
      for (const symbol of uses.values()) {
        if (seen.has(symbol)) continue
        seen.add(symbol)
        const inner = this.#nameOf(symbol)
        if (inner === undefined || !inner.isType || inner.about === '') continue
        found.push(inner)
        queue.push(inner)
      }
    }
    return found
  }

  #resolved(symbol: ts.Symbol): ts.Symbol {
    return symbol.flags & ts.SymbolFlags.Alias ? this.#checker.getAliasedSymbol(symbol) : symbol
  }

  #typesIn(symbol: ts.Symbol, code: string): Map<string, ts.Symbol> {
    const words = new Set(withoutComments(code).match(/\b[A-Z]\w+/g))
    const found = new Map<string, ts.Symbol>()
    const visit = (node: ts.Node): void => {
      if (ts.isIdentifier(node) && words.has(node.text) && !found.has(node.text)) {
        const named = this.#checker.getSymbolAtLocation(node)
        const used = named && this.#resolved(named)
        const source = used?.declarations?.[0]?.getSourceFile()
        const isOurs = source !== undefined && !source.isDeclarationFile && !source.fileName.includes('node_modules')
        if (used && isOurs && used !== symbol && !(used.flags & ts.SymbolFlags.TypeParameter))
          found.set(node.text, used)
      }
      ts.forEachChild(node, visit)
    }
    for (const declaration of symbol.declarations ?? []) visit(declaration)
    return found
  }

  #nameOf(exported: ts.Symbol): Name | undefined {
    const symbol = this.#resolved(exported)
    const source = symbol.declarations?.[0]?.getSourceFile()
    if (source === undefined) return undefined
    const emitted = this.#emitted(source)
    const statements = emitted.statements.filter((statement) => declares(statement, symbol.name))
    if (statements.length === 0) return undefined
    // Each form of a function can have a comment of its own.
    const comments = statements.flatMap((statement) =>
      ts.getJSDocCommentsAndTags(statement).filter(ts.isJSDoc).slice(-1),
    )
    const code = statements.map((statement) => statement.getText(emitted)).join('\n')
    return {
      name: exported.name,
      symbol,
      isType: (symbol.flags & ts.SymbolFlags.Value) === 0,
      about: comments.map((comment) => markdownOf(comment.getText(emitted))).join('\n\n'),
      code: code
        .replaceAll(/^export (declare )?|^ *#private;\n|^( *\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n)? *private .*\n/gm, '')
        .replaceAll(/^( {4})+/gm, (indent) => ' '.repeat(indent.length / 2)),
      uses: this.#typesIn(symbol, code),
    }
  }

  #emitted(source: ts.SourceFile): ts.SourceFile {
    const known = this.#files.get(source)
    if (known !== undefined) return known
    let text = source.isDeclarationFile ? source.text : ''
    if (text === '') {
      this.#program.emit(source, (_name, written) => {
        text = written
      })
    }
    const emitted = ts.createSourceFile('emitted.d.ts', text, ts.ScriptTarget.Latest, true)
    this.#files.set(source, emitted)
    return emitted
  }
}

function declares(statement: ts.Statement, name: string): boolean {
  if (ts.isVariableStatement(statement)) {
    return statement.declarationList.declarations.some((declaration) => declaration.name.getText() === name)
  }
  const { name: own } = statement as ts.Statement & { readonly name?: ts.Node }
  return own !== undefined && own.getText() === name
}

function withoutComments(code: string): string {
  return code.replaceAll(/\/\*[\s\S]*?\*\//g, '')
}

/** Breaks the lines of comments again. Examples in them stay as they are. */
function withShortLines(code: string): string {
  return code.replaceAll(/^( *)\/\*\*([\s\S]*?)\*\//gm, (_whole, indent: string, text: string) => {
    const paragraphs: string[] = []
    let joins = false
    for (const line of text.trim().split('\n')) {
      const words = line.replace(/^ *\* ?/, '')
      const isExample = words.startsWith('    ')
      if (joins && words !== '' && !isExample && !words.startsWith('- '))
        paragraphs.push(`${paragraphs.pop()} ${words}`)
      else paragraphs.push(words)
      joins = words !== '' && !isExample
    }
    const lines = paragraphs.flatMap((paragraph) => brokenLine(paragraph, WIDTH - indent.length - ' * '.length))
    const [only = ''] = lines
    if (lines.length === 1 && only.length <= WIDTH - indent.length - '/**  */'.length) return `${indent}/** ${only} */`
    return [`${indent}/**`, ...lines.map((line) => `${indent} * ${line}`.trimEnd()), `${indent} */`].join('\n')
  })
}

function brokenLine(text: string, width: number): string[] {
  if (text.startsWith('    ')) return [text]
  const lines = ['']
  for (const word of text.split(' ')) {
    const line = lines.at(-1) ?? ''
    if (line !== '' && line.length + 1 + word.length > width) lines.push(word)
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`
  }
  return lines
}

function markdownOf(comment: string): string {
  return comment
    .replace(/^\/\*\*\s?/, '')
    .replace(/\s*\*\/$/, '')
    .replaceAll(/^[ \t]*\* ?/gm, '')
    .replaceAll(/^@.*$/gm, '')
    .trim()
}

function pageOf({ path, names, inner }: Page, others: ReadonlyMap<ts.Symbol, string>): string {
  const links = new Map([...others, ...anchorsOf([...names, ...inner])])
  const sections = (list: readonly Name[]) => list.map((name) => sectionOf(name, links))
  const more = inner.length === 0 ? [] : ['# Types that need no import', 'They appear in the declarations above.']
  return [`# ${path}`, ...sections(names), ...more, ...sections(inner)].join('\n\n')
}

function byRank(a: Name, b: Name): number {
  return rankOf(a) - rankOf(b)
}

/** What one starts with comes first, and types come last. */
function rankOf({ name, isType }: Name): number {
  return name === 'defineGame' ? 0 : name.startsWith('define') ? 1 : isType ? 3 : 2
}

/** The site writes anchors in lower case, and numbers those that are the same, such as of `Room` and `room`. */
function anchorsOf(names: readonly Name[]): ReadonlyMap<ts.Symbol, string> {
  const counts = new Map<string, number>()
  return new Map(
    names.map(({ name, symbol }) => {
      const anchor = name.toLowerCase()
      const count = counts.get(anchor) ?? 0
      counts.set(anchor, count + 1)
      return [symbol, count === 0 ? `#${anchor}` : `#${anchor}-${count}`]
    }),
  )
}

function sectionOf({ name, about, code, uses }: Name, links: ReadonlyMap<ts.Symbol, string>): string {
  const used = [...uses].flatMap(([word, symbol]) => {
    const link = links.get(symbol)
    return link === undefined ? [] : [`[\`${word}\`](${link})`]
  })
  const more = used.length === 0 ? '' : `Uses ${used.join(', ')}.`
  return [`## ${name}`, about, `\`\`\`ts\n${withShortLines(code)}\n\`\`\``, more]
    .filter((part) => part !== '')
    .join('\n\n')
}
