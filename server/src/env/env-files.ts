/** Puts the variables of `.env` files into `process.env`, and remembers which came from these files. */
import { readFileSync, statSync } from 'node:fs'
import { messageOf } from '@tickmesh/shared/internal'
import { expandedEnv, parsedEnv } from './env-text.ts'
import { utf8Text, type Variables, withMeantNames } from './normalize-setting.ts'

/** What the last call of `loadEnvFiles` has set. */
const loaded = new Map<string, string>()

/**
 * Sets the variables of these files in `process.env`, as `tickmesh start` does. Real variables win, and later files win
 * over earlier ones. Missing files are skipped, and so is NODE_ENV. Each call removes what the call before has set.
 * Returns warnings about lines and files that may not mean what their author meant.
 *
 *     for (const warning of loadEnvFiles(['.env', '.env.local'])) console.warn(warning)
 *
 * A file means what it means to Vite: `${B}`, `$B` and `${B:-else}` refer to variables, and `\$` is a literal `$`.
 * Throws BAD_ARGUMENT if a file is not UTF-8, or if Vite would cut a value at a `$` or a quote.
 */
export function loadEnvFiles(files: readonly string[]): readonly string[] {
  for (const [name, value] of loaded) if (process.env[name] === value) delete process.env[name]
  loaded.clear()
  const warnings: string[] = []
  const parsed = variablesOf(files, warnings)
  const real = withMeantNames(process.env)
  for (const name in parsed) if (name in real) process.env[name] ??= real[name]
  for (const [name, value = ''] of Object.entries(expandedEnv(parsed, real, warnings))) {
    if (name === 'NODE_ENV') continue
    process.env[name] = value
    loaded.set(name, value)
  }
  return [...new Set(warnings)]
}

/** The names that these files set, each once. */
export function namesInEnvFiles(files: readonly string[]): string[] {
  return Object.keys(variablesOf(files, []))
}

function variablesOf(files: readonly string[], warnings: string[]): Variables {
  return Object.assign({}, ...files.map((file) => parsedEnv(file, utf8Text(bytesOf(file, warnings), file), warnings)))
}

function bytesOf(file: string, warnings: string[]): Uint8Array {
  try {
    // Python's users call a folder `.env`, and Docker makes such a folder for a missing file.
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === false) return readFileSync(file)
  } catch (error) {
    warnings.push(`${file} is ignored, because it cannot be read: ${messageOf(error)}.`)
  }
  return new Uint8Array()
}

/** Tells the variables that `loadEnvFiles` has set from all others. Both have the names that were meant. */
export function bySource(variables: Variables): { readonly real: Variables; readonly ofFiles: Variables } {
  const all = Object.entries(withMeantNames(variables))
  const those = (isLoaded: boolean) =>
    Object.fromEntries(all.filter(([name, text]) => (loaded.has(name) && loaded.get(name) === text) === isLoaded))
  return { real: those(false), ofFiles: those(true) }
}
