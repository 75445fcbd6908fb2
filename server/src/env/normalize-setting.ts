/** Undoes what editors and env files leave in a setting, and does what a shell would have done. */
import { homedir } from 'node:os'
import { join } from 'node:path'

export type Variables = Readonly<Record<string, string | undefined>>

/** Removes white space, which includes a CR and a BOM, and one pair of quotes. `docker run --env-file` keeps them all. */
export function bare(text: string): string {
  const trimmed = text.trim()
  const quoted = /^(?:"([^"]*)"|'([^']*)'|“([^”]*)”)$/.exec(trimmed)
  return (quoted?.[1] ?? quoted?.[2] ?? quoted?.[3] ?? trimmed).trim()
}

/**
 * Returns the variables by the names that were meant. `node --env-file` takes a BOM as part of the first name, together
 * with an `export` or with lines of comment that follow the BOM. A variable with the exact name wins.
 */
export function withMeantNames(variables: Variables): Variables {
  const entries = Object.entries(variables)
  const meant = (name: string) => (name.split('\n').at(-1) ?? '').trim().replace(/^export\s+/, '')
  const mended = entries.map(([name, text]) => [meant(name), text] as const)
  return Object.fromEntries([...mended, ...entries.filter(([name]) => meant(name) === name)])
}

/** Returns the value of a variable of this process, as it was meant. Empty if it is not set. */
export function processVariable(name: string): string {
  return bare(process.env[name] ?? withMeantNames(process.env)[name] ?? '')
}

/** Replaces the `~` of `~/keys` by the home folder. */
export function withHome(path: string): string {
  return /^~(?:$|[/\\])/.test(path) ? join(homedir(), path.slice(2)) : path
}

/** Windows PowerShell writes files as UTF-16, with a BOM. */
export function decodedText(bytes: Uint8Array): string {
  const mark = ((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0)
  return new TextDecoder(mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8').decode(bytes)
}

/** Vitest and Jest set the first variable, and `node --test` sets the second. */
export function isUnderTest(): boolean {
  return processVariable('NODE_ENV') === 'test' || processVariable('NODE_TEST_CONTEXT') !== ''
}
