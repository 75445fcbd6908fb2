/** A text file of the repository that scripts/checks/code-rules.ts checks. */
export interface SourceFile {
  /** The path from the repository's root, with `/` between folders. */
  readonly path: string
  readonly lines: readonly string[]
}
