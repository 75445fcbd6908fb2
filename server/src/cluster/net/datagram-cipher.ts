/**
 * Encrypts datagrams between shards with AES-256-GCM, and refuses repeated ones. The format, with the length of each
 * field in bytes:
 *
 *     'T'  01  sender 8  counter 6 (big-endian)  ciphertext  tag 16
 *
 * Each process draws a random sender id when it starts, and derives its own key from the cluster's key and this id. So
 * the counter can be the nonce: no pair of key and nonce is used twice. The first 16 bytes are authenticated.
 *
 * Bytes from the network never make this code throw. A sender is remembered only after it has proved that it has the
 * key.
 */

import { createCipheriv, randomBytes } from 'node:crypto'
import { assert } from '@tickmesh/shared/internal'
import { setBounded } from '../../core/bounded-map.ts'
import { AntiReplayWindow } from './anti-replay-window.ts'
import { PEER_DATAGRAM } from './cluster-port.ts'
import { decrypt, type Keyring, TAG_BYTES } from './keyring.ts'

const VERSION = 1
const HEAD_BYTES = 16
export const SEAL_BYTES = HEAD_BYTES + TAG_BYTES
/** The most senders that are remembered. The sender that was silent for the longest time is forgotten first. */
const MAX_SENDERS = 1024
/**
 * The most datagrams per second from unknown senders that are decrypted. Each of them needs new keys, which is slow, so
 * a flood of them would delay the known senders. A new shard repeats its first messages until one is accepted.
 */
const MAX_DERIVED_PER_S = 1_000

/** All calls share this memory. A new small buffer is slow, because V8 must copy it before native code can read it. */
const head = Buffer.alloc(HEAD_BYTES)
const counter = head.subarray(10)
const nonce = Buffer.alloc(12)

interface Sender {
  key: Buffer
  readonly window: AntiReplayWindow
}

export class DatagramCipher {
  readonly #keyring: Keyring
  readonly #self = randomBytes(8)
  #counter = 0
  #sealing: Buffer
  /** Version of the keyring from which the present keys were derived. */
  #version: number
  readonly #senders = new Map<string, Sender>()
  readonly #nowMs: () => number
  #derived = 0
  #derivedSinceMs = Number.NEGATIVE_INFINITY

  constructor(keyring: Keyring, nowMs: () => number = () => performance.now()) {
    this.#keyring = keyring
    this.#nowMs = nowMs
    this.#version = keyring.version
    this.#sealing = this.#sealingKey()
  }

  seal(plain: Uint8Array): Uint8Array {
    this.#followKeyring()
    head[0] = PEER_DATAGRAM
    head[1] = VERSION
    head.set(this.#self, 2)
    head.writeUIntBE(this.#counter++, 10, 6)
    const cipher = createCipheriv('aes-256-gcm', this.#sealing, nonceOfHead()).setAAD(head)
    return Buffer.concat([head, cipher.update(plain), cipher.final(), cipher.getAuthTag()])
  }

  /** Like `seal`, for code that may have interrupted `seal` or `open`. That call must not continue with this one's nonce. */
  sealInInterrupt(plain: Uint8Array): Uint8Array {
    const [headBefore, nonceBefore] = [Buffer.from(head), Buffer.from(nonce)]
    const sealed = this.seal(plain)
    head.set(headBefore)
    nonce.set(nonceBefore)
    return sealed
  }

  open(bytes: Uint8Array): Uint8Array | 'undecryptable' | 'replayed' {
    if (bytes.length < SEAL_BYTES || bytes[0] !== PEER_DATAGRAM || bytes[1] !== VERSION) return 'undecryptable'
    this.#followKeyring()
    head.set(bytes.subarray(0, HEAD_BYTES))
    const id = head.toString('hex', 2, 10)
    const known = this.#senders.get(id)
    let opened = known === undefined ? undefined : tryKeys([known.key], bytes)
    if (opened === undefined && this.#mayDerive()) opened = tryKeys(this.#keysOf(id), bytes)
    if (opened === undefined) return 'undecryptable'
    const sender = known ?? { key: opened.key, window: new AntiReplayWindow() }
    sender.key = opened.key
    setBounded(this.#senders, id, sender, MAX_SENDERS)
    return sender.window.take(head.readUIntBE(10, 6)) ? opened.plain : 'replayed'
  }

  #mayDerive(): boolean {
    const nowMs = this.#nowMs()
    if (nowMs - this.#derivedSinceMs >= 1_000) {
      this.#derivedSinceMs = nowMs
      this.#derived = 0
    }
    return ++this.#derived <= MAX_DERIVED_PER_S
  }

  /** Derives the keys again if the keyring has changed. After that, removed keys no longer decrypt anything. */
  #followKeyring(): void {
    if (this.#version === this.#keyring.version) return
    this.#version = this.#keyring.version
    this.#sealing = this.#sealingKey()
    for (const [id, sender] of this.#senders) {
      const keys = this.#keysOf(id)
      if (!keys.some((key) => key.equals(sender.key))) sender.key = keys[0] ?? sender.key
    }
  }

  #sealingKey(): Buffer {
    const [key] = this.#keysOf(this.#self.toString('hex'))
    assert(key !== undefined, 'a keyring derives at least one key')
    return key
  }

  #keysOf(sender: string): readonly Buffer[] {
    return this.#keyring.derive('peer datagrams', sender)
  }
}

/** The nonce of a datagram: six zero bytes, then the counter. */
function nonceOfHead(): Buffer {
  nonce.set(counter, 6)
  return nonce
}

/** Decrypts a datagram with the first key that fits. Copy the datagram's head into `head` before the call. */
function tryKeys(keys: readonly Buffer[], bytes: Uint8Array): { plain: Uint8Array; key: Buffer } | undefined {
  for (const key of keys) {
    const plain = decrypt(key, nonceOfHead(), head, bytes, HEAD_BYTES)
    if (plain !== undefined) return { plain, key }
  }
  return undefined
}
