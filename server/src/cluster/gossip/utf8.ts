/** Converts between text and UTF-8. Malformed bytes are refused, because repairs could make two names the same. */

// Node and browsers both have these, but pure code is compiled without the types of either.
declare const TextDecoder: new (
  label: string,
  options: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string }
declare const TextEncoder: new () => { encode(text: string): Uint8Array }

// `ignoreBOM` keeps a leading U+FEFF in the text.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const encoder = new TextEncoder()

/** Returns undefined if the bytes are not valid UTF-8. */
export function readUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes)
  } catch {
    return undefined
  }
}

/** An unpaired surrogate becomes U+FFFD. */
export function writeUtf8(text: string): Uint8Array {
  return encoder.encode(text)
}
