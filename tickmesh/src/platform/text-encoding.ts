/** The encoding of a file that begins with an ASCII character. A zero byte shows UTF-16 also without a byte order mark. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xfe || first === 0) return 'utf-16be'
  return first === 0xff || second === 0 ? 'utf-16le' : 'utf-8'
}
