/** Returns `8 * words` hexadecimal digits. `entropy` returns 32 random bits. Four words are enough for a secret. */
export function randomId(entropy: () => number, words = 4): string {
  return Array.from({ length: words }, () => (entropy() >>> 0).toString(16).padStart(8, '0')).join('')
}
