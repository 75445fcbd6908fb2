/** Turns the failure of a connection to a store into an error that says what to do. */
import { NetError } from '@tickmesh/shared'
import { formatHost, type StoreHost } from './store-url.ts'

export function connectionError(at: StoreHost, error: unknown, signal: AbortSignal, remedy?: string): NetError {
  const where = formatHost(at)
  if (signal.aborted)
    return new NetError('TIMED_OUT', `${where} did not answer in time.`, 'Check the store and the network.')
  if (error instanceof NetError) return error
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  // If a name has several addresses and all fail, Node's error has a code and no message.
  const cause = (error instanceof Error ? error.message.trim() : String(error)) || code
  return new NetError('CONNECT_FAILED', `The connection to ${where} failed: ${cause}.`, remedy ?? remedyFor(code))
}

function remedyFor(code: string): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return "Use a host name that the store's certificate contains."
  if (/^ERR_(SSL|OSSL)|^EPROTO$/.test(code))
    return 'Check that the store speaks TLS on this port, and the files `cert` and `key` if it wants a client certificate.'
  if (/CERT|SIGNATURE/.test(code)) return "Check the store's certificate, and name its issuer's with ?ca=FILE."
  return 'Check that the store runs at this address, and add ?tls if it expects TLS.'
}
