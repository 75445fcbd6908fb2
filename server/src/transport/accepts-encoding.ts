import type { IncomingHttpHeaders } from 'node:http'

/** True if a request's Accept-Encoding names the encoding, and does not refuse it with `q=0`. */
export function acceptsEncoding(headers: IncomingHttpHeaders, encoding: 'br' | 'gzip'): boolean {
  const entries = String(headers['accept-encoding'] ?? '').toLowerCase()
  return entries.split(',').some((entry) => {
    const [name, weight = ''] = entry.split(';').map((part) => part.trim())
    return name === encoding && !/^q=0(?:\.0*)?$/.test(weight)
  })
}
