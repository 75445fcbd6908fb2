/** Removes secrets and control characters from log lines. Errors of a game's hooks may contain some. */
import { stripVTControlCharacters } from 'node:util'
import { type Log, withError } from '../log/log-line.ts'

export const REDACTED = '[redacted]'

/** The default log replaces the values of fields with these names by `[redacted]`. */
export const SECRET_NAMES = [
  'resume',
  'ticket',
  'auth',
  'guest',
  'authorization',
  'proxyAuthorization',
  'cookie',
  'setCookie',
  'token',
  'secret',
  'password',
] as const

/**
 * Matches names with their values, such as `ticket: abc`, `"resume":"abc"`, `auth=abc`. A quoted value is removed
 * completely, any other only up to the next space, comma or semicolon.
 */
const NAMED =
  /\b(resume|ticket|auth|guest|(?:proxy-?)?authorization|(?:access|id|refresh|bearer|session)?[_-]?token|secret|password|(?:set-?)?cookie)(["']?\s*[:=]\s*)("[^"]*"|'[^']*'|(?:Bearer |Basic )?[^\s"',;&})\]]+)/gi
/** Matches the other cookies of a Cookie header whose first value is removed: `cookie: [redacted]; sid=2; lang=en`. */
const MORE_COOKIES = /\b((?:set-?)?cookie\s*[:=]\s*\[redacted\])(?:;\s*[^\s"',;&})\]=]+=[^\s"',;&})\]]*)+/gi
const SCHEME = /\b(Bearer|Basic)\s+[\w.~+/=-]{6,}/gi
/** Matches a JSON Web Token anywhere in the text. */
const WEB_TOKEN = /\beyJ[\w-]{6,}\.[\w-]+\.[\w-]*/g

/** Matches control characters, with which a client's text could change the operator's terminal. */
const CONTROLS = /[^\P{Cc}\n\t]+/gu

/** These reorder the text around them, or begin a new line in some viewers. */
const LAYOUT = /[\p{Bidi_Control}\u2028\u2029]/gu

/** Removes control characters, except line breaks and tabs, and escapes those that change the layout. */
export function printable(text: string): string {
  return stripVTControlCharacters(text)
    .replace(CONTROLS, ' ')
    .replace(LAYOUT, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

export function scrubText(text: string): string {
  return printable(text)
    .replace(WEB_TOKEN, REDACTED)
    .replace(SCHEME, `$1 ${REDACTED}`)
    .replace(NAMED, `$1$2${REDACTED}`)
    .replace(MORE_COOKIES, '$1')
}

/** Returns a log that removes secrets and control characters from each line, then passes it to `log`. */
export function scrubbed(log: Log): Log {
  return ({ stack, error, ...line }) => {
    const texts = { message: scrubText(line.message), ...(stack !== undefined && { stack: scrubText(stack) }) }
    const room = line.room !== undefined && { room: printable(line.room) }
    return log(withError({ ...line, ...texts, ...room }, error))
  }
}
