/** Makes each loop of the author's server code report its iterations, so that the dev server can stop an endless one. */
import type { Rollup } from 'vite'
import { SCRIPT } from './resolve-asset-paths.ts'
import { edited } from './server-assets.ts'
import { walk } from './syntax-tree.ts'

/** The global function that each iteration calls with its loop's id. It is usually undefined. */
export const LOOP_HOOK = '__tickmeshLoop'
const LOOP = /^(?:For(?:In|Of)?|(?:Do)?While)Statement$/

/** Each load of a file gives its loops new ids. An outer loop has a lower id than the loops inside it. */
let lastId = 0

/** No line moves, so the source map stays as it is. */
export function markLoops(context: Pick<Rollup.PluginContext, 'parse'>, code: string, id: string) {
  if (!SCRIPT.test(id) || id.includes('/node_modules/') || !/\b(?:for|while)\b/.test(code)) return undefined
  const edits: { start: number; end: number; text: string }[] = []
  const insert = (at: number, text: string) => edits.push({ start: at, end: at, text })
  walk(parsed(context, code), ({ type, body }) => {
    if (!LOOP.test(type) || body === undefined) return
    const call = `globalThis.${LOOP_HOOK}?.(${++lastId});`
    if (body.type === 'BlockStatement') return void insert(body.start + 1, call)
    insert(body.start, `{${call}`)
    insert(body.end, '}')
  })
  return edits.length === 0 ? undefined : { code: edited(code, edits), map: null }
}

/** A later plugin may still compile this code. If none does, Vite reports the syntax error with its place. */
function parsed(context: Pick<Rollup.PluginContext, 'parse'>, code: string): unknown {
  try {
    return context.parse(code)
  } catch {
    return undefined
  }
}
