/** Types of wine.mjs, which is plain JavaScript because it can run before `npm install`. */

/** The folder with `node.exe` and npm. */
export const WINDOWS_NODE: string
/** Says what this machine lacks to run Windows' Node, if anything. */
export function whyNoWine(): string | undefined
/** Installs what it can, and says what still lacks. */
export function ensureWine(): string | undefined
