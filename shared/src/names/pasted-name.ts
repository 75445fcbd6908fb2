/** Finds the id or code of a room, or the code of a party, in a link or in what a player has typed or pasted. */
import { isCode, PARTY_CODE_LENGTH } from './join-code.ts'
import { pastedCode, pastedId } from './sanitize-text.ts'

/** Bounds the time that the patterns below can take. */
const MAX_LENGTH = 2_000
/** What a chat app takes along from the sentence around a link. A leading `/` or `!` stays: routers begin with those. */
const AROUND = /^[\p{Ps}\p{Pi}\p{Pf}"'`<*#]+|[^\p{L}\p{N}_-]+$/gu

/** Removes percent-encoding, spaces, and the punctuation around a name. The result need not be a valid id. */
export function bareName(text: string): string {
  return pastedId(decoded(text.slice(0, MAX_LENGTH))).replace(AROUND, '')
}

/** What follows a link's `#`, without the tracking parameters that some apps append. */
export function fragmentOf(link: string): string | undefined {
  return /\S#(\S+)/.exec(link.slice(0, MAX_LENGTH))?.[1]?.replace(/[?&]\w+=.*/, '')
}

/**
 * Returns the name in a link or sentence, or else the bare text. `length` is that of the wanted code. Letter case and
 * hyphens stay, because only the server knows whether an ordinary id has this spelling.
 */
export function pastedName(text: string, length: number): string {
  const whole = text.slice(0, MAX_LENGTH).normalize('NFKC').trim()
  const part = decoded(fragmentOf(whole) ?? whole)
  const name = bareName(part)
  if (/^[\w.-]+$/.test(name) && !/\s/.test(part)) return name
  const words = part.split(/[^\w\p{Pd}\p{Cf}]+/u).map(pastedId)
  const codes = words.filter((word) => isCode(codeAfterRegion(word), length)).reverse()
  // An ordinary word can have the form of a code, as "secret" does.
  const code = codes.find((word) => /\d/.test(word)) ?? codes.find((word) => word === word.toUpperCase()) ?? codes[0]
  return code ?? bareName(part.replace(/^.*:/s, ''))
}

/** Leaves out a region that is set apart, because a request has no space for a long name. */
export function pastedPartyCode(typed: string): string {
  const name = pastedName(typed, PARTY_CODE_LENGTH)
  const [whole, last] = [pastedCode(name), codeAfterRegion(name)]
  return whole.length > PARTY_CODE_LENGTH + 1 && isCode(last, PARTY_CODE_LENGTH) ? last : whole
}

function codeAfterRegion(name: string): string {
  return pastedCode(name.slice(name.lastIndexOf('-') + 1))
}

/** Malformed percent-encoding stays as it is. */
function decoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (bytes) => {
    try {
      return decodeURIComponent(bytes)
    } catch {
      return bytes
    }
  })
}
