/** The last result and time of each test file. They are kept on disk, so that an interrupted run can continue. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { versionsOfTests } from './versions.ts'

export const OUTPUT_FOLDER = 'test-output/prove'

export interface FileResult {
  readonly path: string
  readonly seconds: number
  /** Only Linux measures this. */
  readonly cpuSeconds: number | undefined
  readonly passed: number
  /** One line for each failure. */
  readonly failures: readonly string[]
  /** The rows of matrices among them. */
  readonly failedRows: readonly string[]
  /** The reason of each skipped test. */
  readonly skips: readonly string[]
  /** One line for each test that CI had to retry. */
  readonly secondTries: readonly string[]
  /** CI runs files with fewer rounds and rows. Such a pass does not count for `npm run prove`. */
  readonly hasAllRounds: boolean
}

export class Results {
  readonly #file: string
  /** `version` says on which sources the file ran. A result without one counts as not run. */
  readonly #byPath: Record<string, FileResult & { version?: string | undefined }>
  readonly #versions: ReadonlyMap<string, string>

  constructor(root: string) {
    this.#file = join(root, OUTPUT_FOLDER, 'results.json')
    mkdirSync(dirname(this.#file), { recursive: true })
    this.#byPath = existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, 'utf8')) : {}
    this.#versions = versionsOfTests(root)
  }

  /** Returns the file's last result, if it passed. */
  passOf(path: string, on: 'these sources' | 'any sources'): FileResult | undefined {
    const result = this.#byPath[path]
    if (result?.version === undefined || result.failures.length > 0) return undefined
    return on === 'any sources' || result.version === this.#versions.get(path) ? result : undefined
  }

  /** Call this before files run again, so that an old pass cannot stand in for a run that broke off. */
  forget(paths: readonly string[]): void {
    for (const result of paths.flatMap((path) => this.#byPath[path] ?? [])) result.version = undefined
    this.#save()
  }

  add(result: FileResult): void {
    const version = result.hasAllRounds ? this.#versions.get(result.path) : undefined
    this.#byPath[result.path] = { ...result, version }
    this.#save()
  }

  #save(): void {
    writeFileSync(`${this.#file}.new`, JSON.stringify(this.#byPath, undefined, 1))
    renameSync(`${this.#file}.new`, this.#file)
  }
}
