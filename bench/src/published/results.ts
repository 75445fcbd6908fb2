/** The raw results of the parts, and the file that keeps them. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { PartName } from './parts.ts'

export interface PartResult {
  readonly command: string
  readonly machine: string
  readonly date: string
  readonly seconds: number
  /** For each run of the command: its JSON, in which NaN has become null, or why there is none. */
  readonly outputs: (object | string)[]
}

export type Results = Partial<Record<PartName, PartResult>>

export function readResults(file: URL): Results {
  try {
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  } catch (cause) {
    throw new Error(`Cannot read the results in ${fileURLToPath(file)}. Fix or delete the file.`, { cause })
  }
}

/** An interrupted save leaves the previous file intact. */
export function saveResults(file: URL, results: Results): void {
  const unfinished = new URL(`${file}.new`)
  mkdirSync(new URL('.', file), { recursive: true })
  writeFileSync(unfinished, JSON.stringify(results, undefined, 1))
  renameSync(unfinished, file)
}
