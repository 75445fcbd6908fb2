/**
 * Makes Tickmesh's client smaller in the build of a page, by what only the whole bundle shows: which features the game
 * uses, and which names the page's code contains. It never changes the page's own code.
 */
import type { Plugin } from 'vite'
import { type Chunk, clientParts, codeOf, placeOf, wordsOf } from './page-code.ts'
import { chooseShortNames, nameEdit } from './short-names.ts'
import { type Edit, edited, type SyntaxNode, walk } from './syntax-tree.ts'
import { featureValues, valueEdit, withOpenValues } from './unused-features.ts'

/** Vite passes each dynamic import to this function, which loads the styles that the import needs. */
const PRELOAD = '__vitePreload'

type Editor = (node: SyntaxNode, parent: SyntaxNode) => Edit | undefined

/** Vite declares constants with `var`, and its minifier writes a number into the code only from `let` or `const`. */
function numberEdit(
  words: ReadonlySet<string>,
  { kind, declarations: [first, second] = [], start }: SyntaxNode,
): Edit | undefined {
  const name = /^[A-Z]\w*/.exec(first?.id?.name ?? '')?.[0]
  const isNumber = kind === 'var' && second === undefined && typeof first?.init?.value === 'number'
  return isNumber && name !== undefined && !words.has(name) ? { start, end: start + 3, text: 'let' } : undefined
}

/** Returns the editor for all chunks of a bundle. Undefined if the bundle must stay as it is. */
function editorOf(chunks: Readonly<Record<string, Chunk>>, parse: (code: string) => unknown): Editor | undefined {
  const code = codeOf(chunks)
  if (code === undefined) return undefined
  const words = wordsOf(code.page)
  const values = featureValues(words)
  const names = chooseShortNames(code.client.map(parse), words)
  // The client's own dynamic imports have no styles.
  const needsPreload = words.has(PRELOAD) || words.has('preloadError')
  return (node, parent) => {
    if (!needsPreload && node.name === PRELOAD && parent.callee === node)
      return { start: node.start, end: node.end, text: '(f => f())' }
    return numberEdit(words, node) ?? valueEdit(values, node, parent) ?? nameEdit(names, node)
  }
}

/** Returns the hooks for the Vite plugin. They do nothing while `isOn` returns false. */
export function shrinkPage(isOn: () => boolean): Pick<Plugin, 'transform' | 'renderStart' | 'renderChunk'> {
  let bundle: { readonly editor: Editor | undefined } | undefined
  const applies = ({ config }: { config: BuildConfig }) =>
    isOn() && config.command === 'build' && config.consumer === 'client' && !config.build.lib && config.build.minify
  return {
    transform: {
      filter: { id: /features\.[jt]s$/ },
      handler(code, id) {
        const isFeatures = applies(this.environment) && placeOf(id) === 'shared/features'
        return isFeatures ? { code: withOpenValues(code), map: null } : undefined
      },
    },
    renderStart() {
      bundle = undefined
    },
    renderChunk: {
      // Other plugins may minify the chunk, or rewrite its syntax.
      order: 'pre',
      handler(code, chunk, { format }, { chunks }) {
        if (!applies(this.environment) || format !== 'es') return undefined
        const parse = (text: string) => this.parse(text)
        bundle ??= { editor: editorOf(chunks, parse) }
        const { editor } = bundle
        if (editor === undefined) return undefined
        let result = code
        for (const part of clientParts(code, chunk)) {
          const edits: Edit[] = []
          walk(parse(part), (node, parent) => {
            const edit = parent && editor(node, parent)
            if (edit !== undefined) edits.push(edit)
          })
          result = result.replace(part, () => edited(part, edits))
        }
        return { code: result, map: null }
      },
    },
  }
}

interface BuildConfig {
  readonly command: string
  readonly consumer: string
  readonly build: { readonly lib: unknown; readonly minify: unknown }
}
