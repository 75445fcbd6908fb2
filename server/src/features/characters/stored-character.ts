/**
 * The text in which a character is stored: its JSON, which also names the properties of `initial` that were removed.
 * Those are written as null.
 */
import { isRecord, parseJson } from '@tickmesh/shared/internal'

export const REMOVED = 'tickmesh:removed'

export interface Stored {
  readonly data: Record<string, unknown>
  readonly removed: readonly string[]
}

export function storedText(data: object, removed: readonly string[]): string {
  if (removed.length === 0) return JSON.stringify(data)
  return JSON.stringify({ ...data, ...Object.fromEntries(removed.map((name) => [name, null])), [REMOVED]: removed })
}

/** Returns undefined if the text is damaged. */
export function readStored(text: string): Stored | undefined {
  const stored = parseJson(text)
  if (!isRecord(stored)) return undefined
  const { [REMOVED]: names, ...data }: Record<string, unknown> = stored
  // Early releases of Tickmesh kept a name in the list, even if the game had set the property again.
  const removed = (Array.isArray(names) ? names.map(String) : []).filter((name) => (data[name] ?? null) === null)
  for (const name of removed) delete data[name]
  return { data, removed }
}
