/** Reads a certificate and its key, and checks them. uWebSockets.js would fail to listen and not say why. */

import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import type { TlsFiles } from './listener.ts'

/** Throws BAD_ARGUMENT, with the reason, if the files cannot be used. */
export async function readTlsFiles({ certFile, keyFile }: TlsFiles): Promise<{ cert: Buffer; key: Buffer }> {
  try {
    const [cert, key] = await Promise.all([readFile(certFile), readFile(keyFile)])
    createSecureContext({ cert, key })
    return { cert, key }
  } catch (error) {
    const problem = `the TLS certificate "${certFile}" with the key "${keyFile}" cannot be used: ${messageOf(error)}.`
    throw new NetError('BAD_ARGUMENT', problem, 'Set tls.certFile to a PEM certificate, and tls.keyFile to its key.')
  }
}
