/** Reads a certificate and its key, and checks them. uWebSockets.js would fail to listen and not say why. */

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import type { TlsFiles, TlsPair } from './listener.ts'

/** Throws if a text is empty or cut off, or if the key belongs to another certificate. */
export function checkTlsPair({ cert, key }: TlsPair): void {
  createSecureContext({ cert, key })
  // OpenSSL accepts a key of another algorithm, and then fails each handshake.
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    throw new Error('the key belongs to another certificate')
}

/** Returns `known` itself if the files still have it. Throws BAD_ARGUMENT, with the reason, if they cannot be used. */
export async function readTlsFiles({ certFile, keyFile }: TlsFiles, known?: TlsPair): Promise<TlsPair> {
  try {
    const [cert, key] = await Promise.all([readFile(certFile, 'utf8'), readFile(keyFile, 'utf8')])
    if (cert === known?.cert && key === known.key) return known
    checkTlsPair({ cert, key })
    return { cert, key }
  } catch (error) {
    const problem = `the TLS certificate "${certFile}" with the key "${keyFile}" cannot be used: ${messageOf(error)}.`
    throw new NetError('BAD_ARGUMENT', problem, 'Set tls.certFile to a PEM certificate, and tls.keyFile to its key.')
  }
}
