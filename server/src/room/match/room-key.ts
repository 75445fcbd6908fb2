/**
 * A room's secret key, and the keyed hashes that come from it.
 *
 * The key is never stored or sent: no journal, standby, recording or crash file has it. A match that resumes in a new
 * room therefore has a new key, and cannot repeat a number, however many of its ticks were lost.
 *
 * The hash is HChaCha20, the pseudorandom function of XChaCha20, from 128 to 256 bits. Unlike a stream cipher, it gives
 * any number of a tick directly, and this library computes it without allocating.
 */
import { hchacha } from '@stablelib/xchacha20'
import { assert } from '@tickmesh/shared/internal'

const KEY_BYTES = 32
const INPUT_BYTES = 16

export class RoomKey {
  readonly #bytes = new Uint8Array(KEY_BYTES)

  /** `entropy` returns 32 unpredictable random bits. */
  constructor(entropy: () => number) {
    const words = new DataView(this.#bytes.buffer)
    for (let at = 0; at < KEY_BYTES; at += 4) words.setUint32(at, entropy(), true)
  }

  /** Returns the hash for one purpose, such as 'steps'. Its results tell nothing about those of another purpose. */
  derive(purpose: string): KeyedHash {
    assert(/^[a-z-]{1,16}$/.test(purpose), "a key's purpose fits the input of the hash")
    const input = Uint8Array.from(purpose.padEnd(INPUT_BYTES, '\0'), (letter) => letter.charCodeAt(0))
    return new KeyedHash(hchacha(this.#bytes, input, new Uint8Array(KEY_BYTES)))
  }
}

export class KeyedHash {
  readonly #key: Uint8Array
  readonly #input = new Uint8Array(INPUT_BYTES)
  readonly #inputWords = new DataView(this.#input.buffer)
  /** Always the hash of `#input`. */
  readonly #output = new Uint8Array(KEY_BYTES)
  readonly #outputWords = new DataView(this.#output.buffer)

  constructor(key: Uint8Array) {
    this.#key = key
    hchacha(key, this.#input, this.#output)
  }

  /**
   * Returns 32 bits, as a signed integer, that depend only on the key and on three signed 32-bit integers. Eight values of
   * `index` in a row share one computation. Allocates nothing.
   */
  bitsAt(a: number, b: number, index: number): number {
    const input = this.#inputWords
    const block = index >> 3
    if (input.getInt32(0, true) !== a || input.getInt32(4, true) !== b || input.getInt32(8, true) !== block) {
      input.setInt32(0, a, true)
      input.setInt32(4, b, true)
      input.setInt32(8, block, true)
      hchacha(this.#key, this.#input, this.#output)
    }
    return this.#outputWords.getInt32(4 * (index & 7), true)
  }
}
