/**
 * Lets server code find its files after a build. They are copied into `dist/server/files`, in the order of the project's
 * folders, and `import.meta.url` then names the place that the module would have in that folder.
 */
import { createHash } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import type { Plugin, ResolvedConfig, Rollup } from 'vite'
import { ENV_FILE_LIST } from '../project/env-files.ts'
import { ANCHOR_WORDS, type Anchor, anchorsOf, type PathUse, UNKNOWN } from './asset-path-finder.ts'
import { envFilesOf } from './env-and-settings.ts'
import { projectFolder } from './project-folder.ts'
import { isScript, isWithin, referencedFiles, SCRIPT } from './resolve-asset-paths.ts'
import { GAME_ENVIRONMENT } from './server-environment.ts'

interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

const FILTER = { id: SCRIPT, code: ANCHOR_WORDS }
const READS = /^(?:readFile|readdir|opendir|createReadStream|exists|stat|access)(?:Sync)?$/
const STARTS_SCRIPT = /^(?:Worker|fork)$/

/** Returns the plugins for the build of one environment. */
export function filesInBuild(name: string, config: ResolvedConfig): Plugin[] {
  if (name === GAME_ENVIRONMENT) return [warnOfEmptyValues(config), copyFiles(config)]
  return name === 'client' ? [keepOutOfPage] : []
}

function copyFiles(config: ResolvedConfig): Plugin {
  const { logger } = config
  const root = projectFolder(config)
  /** For each module, the paths of its copies within `dist/server`, with their originals. */
  const copies = new Map<string, Map<string, string>>()
  const workers = new Set<string>()
  return {
    name: 'tickmesh:server-files',
    buildStart: () => workers.clear(),
    transform: {
      filter: FILTER,
      handler(code, id) {
        const anchors = anchorsOf(this.parse(code), id)
        const all = anchors.flatMap(({ uses }) => uses)
        const own = new Map<string, string>()
        copies.set(id, own)
        const edits: Edit[] = []
        const filesOf = (use: PathUse): readonly string[] => {
          const named = referencedFiles(use, all, id, root)
          const [script] = named.paths
          if (STARTS_SCRIPT.test(use.by) && script === use.path && SCRIPT.test(script)) {
            const fileName = `worker-${createHash('sha256').update(posix.relative(root, script)).digest('hex').slice(0, 8)}.mjs`
            if (!workers.has(script)) this.emitFile({ type: 'chunk', id: script, fileName })
            workers.add(script)
            edits.push({ ...use, text: `new URL("${fileName}", import.meta.url)` })
            return []
          }
          const warning = named.warning ?? warningOfScript(use, script)
          const shown = posix.relative(root, use.path.replaceAll(UNKNOWN, '*')) || '.'
          if (warning !== undefined) logger.warnOnce(`${posix.relative(root, id)}: "${shown}" ${warning}`)
          return named.paths
        }
        for (const anchor of anchors) {
          const paths = anchor.uses.flatMap(filesOf)
          // An anchor that leads to no file keeps its meaning, which is the built script.
          if (paths.length === 0) {
            if (code.startsWith('__', anchor.start)) edits.push({ ...anchor, text: `import.meta.${anchor.kind}` })
            continue
          }
          const copyOf = placeOfCopies(root, [id, ...paths])
          for (const path of [posix.dirname(id), ...paths]) own.set(copyOf(path), path)
          edits.push({ ...anchor, text: anchorAt(anchor, copyOf(id)) })
        }
        return edits.length === 0 ? undefined : { code: edited(code, edits), map: null }
      },
    },
    writeBundle({ dir = '' }) {
      writeFileSync(join(dir, ENV_FILE_LIST), JSON.stringify(envFilesOf(config, root)))
      for (const [copy, original] of [...this.getModuleIds()].flatMap((id) => [...(copies.get(id) ?? [])])) {
        const isFile = statSync(original).isFile()
        mkdirSync(isFile ? dirname(join(dir, copy)) : join(dir, copy), { recursive: true })
        if (isFile) copyFileSync(original, join(dir, copy))
      }
    },
  }
}

/** Applies the edits, except those within an earlier one. All lines keep their numbers, so source maps stay usable. */
export function edited(code: string, edits: readonly Edit[]): string {
  let result = ''
  let at = 0
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    if (start < at) continue
    result += code.slice(at, start) + text + code.slice(start, end).replaceAll(/[^\n]/g, '')
    at = end
  }
  return result + code.slice(at)
}

function warningOfScript({ path }: PathUse, script: string | undefined): string | undefined {
  const needsOthers = script?.startsWith(path) && isScript(script) && /['"]\.\.?\//.test(readFileSync(script, 'utf8'))
  return needsOthers
    ? 'is copied without the files that it loads. Import it, or pass its URL to new Worker.'
    : undefined
}

/** Paths above the project, as in a monorepo, get a folder that begins higher up: `files-1`, `files-2`. */
function placeOfCopies(root: string, paths: readonly string[]): (path: string) => string {
  let top = root
  let levels = 0
  for (; top !== posix.dirname(top) && !paths.every((path) => isWithin(path, top)); levels++) top = posix.dirname(top)
  return (path) => posix.join(levels === 0 ? 'files' : `files-${levels}`, posix.relative(top, path))
}

/** All built scripts lie directly in `dist/server`. */
function anchorAt({ kind }: Anchor, module: string): string {
  const url = `new URL(${JSON.stringify(module.split('/').map(encodeURIComponent).join('/'))}, import.meta.url)`
  if (kind === 'url') return `${url}.href`
  if (kind === 'resolve') return `((path) => new URL(path, ${url}).href)`
  return `(import.meta.dirname + ${JSON.stringify(`/${kind === 'dirname' ? posix.dirname(module) : module}`)})`
}

/** Vite's dev server has no `__dirname` and no `__filename`. */
export function filesInDev(context: Pick<Rollup.PluginContext, 'parse'>, code: string, id: string) {
  if (!SCRIPT.test(id) || !/__(?:dir|file)name/.test(code)) return undefined
  const anchors = anchorsOf(context.parse(code), id).filter(({ start }) => code.startsWith('__', start))
  const edits = anchors.map((anchor) => ({ ...anchor, text: `import.meta.${anchor.kind}` }))
  return { code: edited(code, edits), map: null }
}

/** Vite publishes each file that a module of the page names by `new URL`. This hides the files that only Node can read. */
const keepOutOfPage: Plugin = {
  name: 'tickmesh:server-files',
  transform: {
    filter: { id: { include: SCRIPT, exclude: /\/node_modules\// }, code: 'import.meta.url' },
    handler(code, id) {
      const isForNode = ({ kind, uses }: Anchor) =>
        kind === 'url' && uses.length > 0 && uses.every(({ by }) => READS.test(by))
      const edits = anchorsOf(this.parse(code), id)
        .filter(isForNode)
        .map((anchor) => ({ ...anchor, text: 'String(import.meta.url)' }))
      return edits.length === 0 ? undefined : { code: edited(code, edits), map: null }
    },
  },
}

/** Names three things that look as if they gave the server a value or a file, and do not. */
function warnOfEmptyValues(config: ResolvedConfig): Plugin {
  const { env, define = {}, logger } = config
  const root = projectFolder(config)
  return {
    name: 'tickmesh:empty-values',
    transform: {
      filter: { id: { include: SCRIPT, exclude: /\/node_modules\// }, code: /import\.meta\.env\.|\?url|src\// },
      handler(code, id) {
        const warn = (text: string) => logger.warnOnce(`${posix.relative(root, id)}: ${text}`)
        for (const [all, name = ''] of code.matchAll(/import\.meta\.env\.(?!VITE_|SSR\b)(\w+)/g))
          if (!(name in env || all in define)) warn(`${all} is undefined. In server code, write process.env.${name}.`)
        const remedy = 'Write new URL(path, import.meta.url), with the path from this file.'
        if (!/\bread(?:File|dir)/.test(code)) return
        for (const [, path] of code.matchAll(/from ["']([^"']+\?url)["']/g))
          warn(`"${path}" gives a URL for the browser, not a path that the server can read. ${remedy}`)
        for (const [, path] of code.matchAll(/\bread(?:File|dir)(?:Sync)?\(["'`]((?:\.\/)?src\/[^"'`]*)/g))
          warn(`"${path}" is missing on a machine that has only dist. ${remedy}`)
      },
    },
  }
}
