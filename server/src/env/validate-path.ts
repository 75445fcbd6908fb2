/**
 * Tells a path from other texts that get into its place. Nearly any text is a valid file name, so no library
 * would notice: a mistyped database URL would become a new, empty SQLite file.
 */
import { existsSync } from 'node:fs'
import { NetError } from '@tickmesh/shared'

export interface NoPath {
  /** Completes "It is ...". It never quotes the text, which may have a password. */
  readonly is: string
  readonly remedy: string
}

const IF_MEANT = 'If you mean a path, begin it with ./'
const WHOLE_PATH = 'Write the whole path, or begin it with ~/ or ./ instead.'
export const A_VARIABLE = 'a variable that was not replaced by its value'

/** The first that fits counts. A drive of Windows has one letter, and a scheme has more. */
const NO_PATHS: readonly (readonly [RegExp, string, string?])[] = [
  [/^-----BEGIN|[\0\r\n]/, 'not one line of text', 'Give the path of the file, not its content.'],
  [/^(?:psql\s|[\w.]+(?: [\w:]+)* --?[a-z]+\s)/i, 'a command'],
  [/^(?:export\s+)?[a-z][\w ]*=/i, 'a setting with its name, or a list of such'],
  [/^["'`“‘„]|["”]$/, 'in quotes', 'Remove them.'],
  [/^(?:\$[{(a-z_]|%\w+%|\{\{|~[^/\\])/i, A_VARIABLE, WHOLE_PATH],
  [/^[A-Z\d_]+_UR[LI]$/, A_VARIABLE, WHOLE_PATH],
  [/\w\w:\/\/|^[a-z][a-z\d+]+:|^[\w.-]{2,}:(?:\d+(?:\/|$)|.*@)/i, 'an address of another kind'],
  [/^[<[].*[>\]]$/, 'a placeholder'],
  [/^(?:true|yes|on|1)$/i, 'a word for on'],
  [/^(?:false|no|off|0|none|null|undefined|disabled)$/i, 'a word for off', `Leave the setting out. ${IF_MEANT}`],
]
/** A path up to the end of the first name that has a variable in it. */
const UP_TO_VARIABLE = /^.*?(?:\$[{(]|[/\\]\$[A-Z_]{2}|%[A-Z_]{2,}%)[^/\\]*/

/** Returns undefined for a path. */
export function whyNoPath(text: string): NoPath | undefined {
  const [, is, remedy = IF_MEANT] = NO_PATHS.find(([form]) => form.test(text)) ?? []
  if (is !== undefined) return { is, remedy }
  const [doubtful] = UP_TO_VARIABLE.exec(text) ?? []
  if (doubtful === undefined || existsSync(doubtful)) return undefined
  return { is: `a path with ${A_VARIABLE}`, remedy: 'Write the whole path.' }
}

/** Throws BAD_ARGUMENT unless the text is a path. `name` says what it is for, such as `--journal-dir`. */
export function checkedPath(text: string, name: string): string {
  const wrong = whyNoPath(text)
  if (wrong === undefined) return text
  throw new NetError('BAD_ARGUMENT', `${name} must be a path, but is ${wrong.is}.`, wrong.remedy)
}
