import { NetError } from '@tickmesh/shared'

/** Returns the text of an error, without its code if it is about a flag. */
export function problemOf(error: unknown): string {
  if (error instanceof NetError && error.code === 'BAD_ARGUMENT') return error.text
  return error instanceof Error ? error.message : String(error)
}
