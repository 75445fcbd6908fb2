/** Applies the `filter` of a plugin's hooks under Vite 6, whose early versions and their Rollup ignore it. */
import type { Plugin } from 'vite'
import { VITE_MAJOR } from './vite-version.ts'

/** A string matches as a substring, so ids need regular expressions rather than globs. */
type Patterns = string | RegExp | (string | RegExp)[]
type Filter = Patterns | { readonly include?: Patterns | undefined; readonly exclude?: Patterns | undefined }

export function withHookFilters(plugin: Plugin): Plugin {
  if (VITE_MAJOR > 6) return plugin
  const { resolveId, load, transform } = plugin
  const filtered = { ...plugin }
  if (typeof resolveId === 'object')
    filtered.resolveId = { ...resolveId, handler: guarded(resolveId.handler, [resolveId.filter?.id]) }
  if (typeof load === 'object') filtered.load = { ...load, handler: guarded(load.handler, [load.filter?.id]) }
  if (typeof transform === 'object')
    filtered.transform = {
      ...transform,
      handler: guarded(transform.handler, [transform.filter?.code, transform.filter?.id]),
    }
  return filtered
}

/** `filters` are in the order of the handler's arguments. */
function guarded<This, Args extends unknown[], Result>(
  handler: (this: This, ...args: Args) => Result,
  filters: readonly (Filter | undefined)[],
) {
  return function (this: This, ...args: Args): Result | undefined {
    return filters.every((filter, at) => matches(filter, String(args[at]))) ? handler.apply(this, args) : undefined
  }
}

function matches(filter: Filter | undefined, text: string): boolean {
  if (filter === undefined) return true
  if (typeof filter === 'string') return text.includes(filter)
  if (filter instanceof RegExp) return text.search(filter) >= 0
  if (Array.isArray(filter)) return filter.some((one) => matches(one, text))
  return matches(filter.include, text) && !matches(filter.exclude ?? [], text)
}
