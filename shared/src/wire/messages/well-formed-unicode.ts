/**
 * Fixes strings that were cut in the middle of an emoji. An emoji takes two places in a JavaScript string, and one of
 * them alone (a lone surrogate) cannot be sent as UTF-8.
 */

export function isWellFormed(text: string): boolean {
  return !/\p{Surrogate}/u.test(text)
}

/** Replaces each half of an emoji by U+FFFD, the character that browsers show for unreadable text. */
export function wellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, '\ufffd')
}

/** Cuts a text after at most `max` UTF-16 code units, and never in the middle of an emoji. */
export function cutText(text: string, max: number): string {
  const cut = text.length <= max ? text : text.slice(0, max).replace(/[\ud800-\udbff]$/, '')
  return wellFormed(cut)
}
