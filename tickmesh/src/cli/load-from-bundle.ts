/** Makes Node load the installed package from its bundle, so that a server starts sooner. See `scripts/package/bundle-server.mjs`. */
import { existsSync, readdirSync } from 'node:fs'
import nodeModule from 'node:module'

const FILES = new URL('../', import.meta.url).href
const BUNDLE = new URL('../../bundle/', FILES)
/** Each entry point that has state imports this module. */
const CORE = new URL('../../shared/dist/errors/error.js', FILES).href

/** The game's own imports get the bundle too, because game and server must share one copy of Tickmesh. */
export async function switchToBundle(): Promise<void> {
  const { bun, deno } = process.versions
  const hasHooks = (bun ?? deno) === undefined
  if (!hasHooks || !existsSync(BUNDLE) || (await isPreloaded())) return
  const bundled = new Set(readdirSync(BUNDLE))
  nodeModule.registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context)
      const name = `entry-${found.url.slice(FILES.length).replaceAll('/', '-')}`
      return found.url.startsWith(FILES) && bundled.has(name) ? { ...found, url: BUNDLE.href + name } : found
    },
  })
}

/** Whether a script of `node --import` has loaded Tickmesh's files already. Node loads no module twice. */
async function isPreloaded(): Promise<boolean> {
  let isCached = true
  const hooks = nodeModule.registerHooks({
    load(url, context, next) {
      if (url === CORE) isCached = false
      return next(url, context)
    },
  })
  await import(CORE).finally(() => hooks.deregister())
  return isCached
}
