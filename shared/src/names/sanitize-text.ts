/** Cleans what players type or paste: names, chat lines, and the codes of rooms and parties. */

/** Characters that show nothing, or turn the text around them. */
const INVISIBLE = /[\p{Cc}\p{Cs}\u{200b}\u{200e}\u{200f}\u{202a}-\u{202e}\u{2060}-\u{2069}\u{feff}]/gu
/** Some letters consist of many characters, so that a short text can still fill the screen. */
export const MAX_CHARACTERS_OF_LETTER = 16

/** The letters of a text that are safe to show, in one line, with single spaces between the words. */
export function safeLetters(text: string): string[] {
  const letters = lettersOf(withoutInvisible(text.replace(/\s+/g, ' ')).trim())
  return letters.filter((letter) => letter.length <= MAX_CHARACTERS_OF_LETTER)
}

/** One line that is safe to show. It is empty if nothing is left. */
export function safeLine(text: string): string {
  return safeLetters(text).join('').trim()
}

/** Turns tabs and line ends into spaces, and removes the other invisible characters. Spaces stay as they are. */
export function withoutInvisible(text: string): string {
  return text.replace(/[\t\n\r\u2028\u2029]+/g, ' ').replace(INVISIBLE, '')
}

/**
 * Removes the spaces and invisible characters that come with a pasted id or code. Full-width letters become ASCII. Each
 * dash becomes a hyphen, as do the minus sign and what the hyphen's key types on a Japanese keyboard.
 */
export function pastedId(text: string): string {
  return text
    .normalize('NFKC')
    .replace(/[\s\p{Cc}\p{Cf}]/gu, '')
    .replace(/[\p{Pd}\u2212\u30fc]/gu, '-')
}

/** A pasted code as the lobby has made it: in capitals, and without hyphens, full stops and underscores. */
export function pastedCode(text: string): string {
  return pastedId(text).replace(/[-._]/g, '').toUpperCase()
}

/**
 * Rules may run in a page, and Firefox before 125 has no `Intl.Segmenter`. In such a browser, each character counts as
 * a letter.
 */
function lettersOf(text: string): string[] {
  if (Intl.Segmenter === undefined) return [...text]
  return Array.from(new Intl.Segmenter().segment(text), ({ segment }) => segment)
}
