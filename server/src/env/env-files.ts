/** Puts the variables of `.env` files into `process.env`, and remembers which came from these files. */
import { readFileSync, statSync } from 'node:fs'
import { messageOf } from '@tickmesh/shared/internal'
import { parseEnvText } from './env-parser.ts'
import { EnvResolver, type FileEntry } from './env-resolver.ts'
import { decodedText, type Variables, withMeantNames } from './normalize-setting.ts'

/** What the last call of `loadEnvFiles` has set. */
const loaded = new Map<string, string>()

/**
 * Sets the variables of these files in `process.env`, as `tickmesh start` does. Real variables win, and later files win
 * over earlier ones. Missing files are skipped, and so is NODE_ENV. Each call removes what the call before has set.
 * Returns warnings about lines and files that may not mean what their author meant.
 *
 *     for (const warning of loadEnvFiles(['.env', '.env.local'])) console.warn(warning)
 *
 * A file may be UTF-8 or UTF-16, with any line ends. A line may begin with `export`.
 *
 * - Without quotes, a `#` ends the value. In double quotes, `\n` and real line ends are line ends.
 * - `A=${B}`, `A=$B` and `A=${B:-else}` give the value of `B`. If there is no `B`, they give an empty string, `$B`, and
 *   `else`. `A=${B:+then}` gives `then` if `B` has a value. Both `else` and `then` may have variables.
 * - `A='$B'` and `A=\$B` give `$B`.
 */
export function loadEnvFiles(files: readonly string[]): readonly string[] {
  for (const [name, value] of loaded) if (process.env[name] === value) delete process.env[name]
  loaded.clear()
  const warnings: string[] = []
  const entries = files.flatMap((file) => entriesOf(file, warnings))
  const real = new Map(Object.entries(withMeantNames(process.env)))
  const resolver = new EnvResolver(entries, real)
  for (const { name } of entries) {
    if (name === 'NODE_ENV' || name in process.env) continue
    process.env[name] = resolver.resolve(name) ?? ''
    if (!real.has(name)) loaded.set(name, process.env[name])
  }
  return [...warnings, ...resolver.warnings]
}

/** The names that these files set, each once. */
export function namesInEnvFiles(files: readonly string[]): string[] {
  return [...new Set(files.flatMap((file) => entriesOf(file, [])).map(({ name }) => name))]
}

function entriesOf(file: string, warnings: string[]): readonly FileEntry[] {
  try {
    // Python's users call a folder `.env`, and Docker makes such a folder for a missing file.
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory() !== false) return []
    const { entries, doubts } = parseEnvText(decodedText(readFileSync(file)))
    warnings.push(...doubts.map((doubt) => `${file}:${doubt}`))
    return entries.map((entry) => ({ ...entry, file }))
  } catch (error) {
    warnings.push(`${file} is ignored, because it cannot be read: ${messageOf(error)}.`)
    return []
  }
}

/** Tells the variables that `loadEnvFiles` has set from all others. Both have the names that were meant. */
export function bySource(variables: Variables): { readonly real: Variables; readonly ofFiles: Variables } {
  const all = Object.entries(withMeantNames(variables))
  const those = (isLoaded: boolean) =>
    Object.fromEntries(all.filter(([name, text]) => (loaded.has(name) && loaded.get(name) === text) === isLoaded))
  return { real: those(false), ofFiles: those(true) }
}
