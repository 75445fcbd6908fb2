/** Undoes what editors and env files leave in a setting, and does what a shell would have done. */
import { isUtf8 } from 'node:buffer'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'

export type Variables = Readonly<Record<string, string | undefined>>

/** Removes white space, which includes a CR and a BOM, and one pair of quotes. `docker run --env-file` keeps them all. */
export function bare(text: string): string {
  const trimmed = text.trim()
  const quoted = /^(?:"([^"]*)"|'([^']*)'|“([^”]*)”)$/.exec(trimmed)
  return (quoted?.[1] ?? quoted?.[2] ?? quoted?.[3] ?? trimmed).trim()
}

/**
 * Returns the variables by the names that were meant. `node --env-file` takes a BOM as part of the first name, together
 * with an `export` or with lines of comment that follow the BOM (Node 26.15). A variable with the exact name wins.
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

/** Drops a BOM. UTF-16 without one is valid UTF-8, but has zero bytes. */
export function utf8Text(bytes: Uint8Array, name: string): string {
  if (isUtf8(bytes) && !bytes.includes(0)) return new TextDecoder().decode(bytes)
  const remedy = "Save it as UTF-8. In Windows PowerShell, use Set-Content -Encoding utf8 instead of '>'."
  throw new NetError('BAD_ARGUMENT', `${name} is not UTF-8 text.`, remedy)
}

/** Vitest and Jest set the first variable, and `node --test` sets the second. */
export function isUnderTest(): boolean {
  return processVariable('NODE_ENV') === 'test' || processVariable('NODE_TEST_CONTEXT') !== ''
}
