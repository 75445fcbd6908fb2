/** Types of cache.mjs, which is plain JavaScript because it is part of the loader for TypeScript. */

export function cacheFolder(): string
export function hashOf(inputs: Iterable<string | Buffer>): string
export function writeAtomically(file: string, content: string | Buffer): void
export function sourceMapComment(module: string, map: string): string
export function sourceMapOf(code: string): string | undefined
