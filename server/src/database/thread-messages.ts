/** What is sent to the thread or process that has the database, and what comes back. */
import type { Operation } from '../store/store-api.ts'

export interface Request {
  /** `backUp` gets the path of the copy. */
  readonly name: Operation | 'backUp'
  readonly given: unknown
}

export type Outcome = { readonly ok: true; readonly result: unknown } | ReturnType<typeof failure>

/** What the thread or process that has the database answers. Only a thread has `close`, which ends it. */
export interface StoreCalls {
  handle(request: Request): Outcome
  close(): void
}

/** What a thread tells its parent. */
export interface ParentCalls {
  opened(outcome: Outcome): void
  readonly warn: Warn
}

/** Reports what an operator must fix: a file that cannot be wiped, or a refusal of PostgreSQL after the server's start. */
export type Warn = (message: string) => void

export interface Opening {
  /** An absolute path, or a URL. */
  readonly where: string
  /** For a file: no room of an earlier server can come back, so players need not wait for its runs to fall silent. */
  readonly endsRuns: boolean
  /** For a file: closing waits until erased accounts are wiped from it, however large it is. */
  readonly finishesWipe?: boolean
  /** For PostgreSQL: opening fails if it refuses writes. A command may want only to read. */
  readonly mustWrite?: boolean
  /** For PostgreSQL: the most connections. */
  readonly connections?: number | undefined
}

/** A database, as its thread has it. */
export interface Backend {
  handle(request: Request, done: (outcome: Outcome) => void): void
  sweep(): Promise<void>
  close(): Promise<void>
}

export function isUrl(where: string): boolean {
  return /^[a-z][a-z\d+]+:\/\//i.test(where)
}

export function failure(error: unknown): { readonly ok: false; readonly problem: string } {
  return { ok: false, problem: (error instanceof Error ? error.message : String(error)).replace(/\.$/, '') }
}
