/** The files and timers that journals use. The simulation passes a disk of its own, and so runs the same code. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { appendFile, open, rename, rm, writeFile } from 'node:fs/promises'
import { performance } from 'node:perf_hooks'

export interface OpenFile {
  readonly fd: number
  /** Writes at the file's current position. */
  writeFile(bytes: Uint8Array): Promise<void>
  close(): Promise<void>
}

/** The functions for files are those of `node:fs`. */
export interface Disk {
  readonly clock: { now(): number }
  /** Repeats `run` until the returned function is called. An `isBackground` timer does not keep the process alive. */
  every(ms: number, run: () => void, isBackground?: boolean): () => void
  existsSync(path: string): boolean
  mkdirSync(path: string, options: { recursive: true; mode: number }): unknown
  readdirSync(path: string): string[]
  readFileSync(path: string): Uint8Array
  renameSync(from: string, to: string): void
  rmSync(path: string, options: { force: true; recursive: true }): void
  statSync(path: string): { readonly mtimeMs: number }
  truncateSync(path: string): void
  writeFileSync(path: string, bytes: Uint8Array, options: { mode: number }): void
  writeSync(fd: number, bytes: Uint8Array, offset: number, length: number): number
  appendFile(path: string, bytes: Uint8Array, options: { flag: number }): Promise<void>
  open(path: string, flags: number, mode: number): Promise<OpenFile>
  rename(from: string, to: string): Promise<void>
  rm(path: string, options: { force: true }): Promise<void>
  writeFile(path: string, bytes: Uint8Array, options: { mode: number }): Promise<void>
}

export const REAL_DISK: Disk = {
  ...{ existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync },
  ...{ writeFileSync, writeSync, appendFile, open, rename, rm, writeFile },
  clock: performance,
  every(ms, run, isBackground) {
    const timer = setInterval(run, ms)
    if (isBackground) timer.unref()
    return () => clearInterval(timer)
  },
}
