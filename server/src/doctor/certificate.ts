/** Checks the certificate with which players reach the server. */
import { isIP } from 'node:net'
import { connect, type DetailedPeerCertificate } from 'node:tls'
import { type Finding, ok, problem, warning } from './finding.ts'

export interface CertificateInfo {
  /** Whom the certificate is for, such as `DNS:game.example, DNS:*.game.example`. */
  readonly names: string
  readonly validFromMs: number
  readonly validUntilMs: number
  /** Who signed the last of the certificates that were sent. */
  readonly authority?: string | undefined
  /** Why browsers do not accept it: a code of OpenSSL or Node. Undefined if they do. */
  readonly fault: string | undefined
}

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const SOON_MS = 14 * DAY_MS
/** Tools renew certificates when a third of their time is left. Some are good for only a few days or hours. */
const SOON_SHARE = 0.25
const TIMEOUT_MS = 5_000
const REFUSED = 'Browsers refuse to connect, so players cannot join.'
/** Only the server's own certificate was sent. */
const NO_CHAIN = 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'
/** A chain was sent, but whoever signed its last certificate is unknown here. */
const UNKNOWN_AUTHORITY = [
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
]

/** Rejects if there is no TLS connection. */
export function inspectCertificate(host: string, port: number): Promise<CertificateInfo> {
  return new Promise((resolve, reject) => {
    const bare = host.replace(/^\[|\]$/g, '')
    const name = isIP(bare) === 0 ? { servername: bare } : {}
    const socket = connect({ host: bare, port, ...name, rejectUnauthorized: false, timeout: TIMEOUT_MS })
    socket.on('secureConnect', () => {
      const certificate = socket.getPeerCertificate(true)
      const { subjectaltname = '', subject, valid_from: validFrom, valid_to: validTo } = certificate
      // Node's types say that this is an error. It is the error's code, or its text.
      const reason: unknown = socket.authorizationError
      const { code } = (reason ?? {}) as { readonly code?: string }
      const fault = socket.authorized ? undefined : (code ?? String(reason))
      resolve({
        names: subjectaltname || `${subject?.CN ?? 'nobody'}`,
        validFromMs: Date.parse(validFrom),
        validUntilMs: Date.parse(validTo),
        authority: authorityOf(certificate),
        fault,
      })
      socket.destroy()
    })
    socket.on('timeout', () => socket.destroy(new Error(`no TLS answer within ${TIMEOUT_MS / 1000} s`)))
    socket.on('error', reject)
  })
}

function authorityOf(certificate: DetailedPeerCertificate): string | undefined {
  const seen = new Set<DetailedPeerCertificate>()
  let last = certificate
  // A root certificate names itself as its issuer.
  while (last.issuerCertificate !== undefined && !seen.has(last)) {
    seen.add(last)
    last = last.issuerCertificate
  }
  const { CN, O } = last.issuer ?? {}
  return (CN ?? O)?.toString()
}

export function checkCertificate(
  host: string,
  { names, validFromMs, validUntilMs, authority = 'an unnamed one', fault }: CertificateInfo,
  nowMs: number,
): Finding {
  const leftMs = validUntilMs - nowMs
  const day = new Date(validUntilMs).toISOString().slice(0, 10)
  const renew = 'Renew it, and let the program that serves it load the new one.'
  if (validUntilMs <= nowMs)
    return problem('CERTIFICATE_EXPIRED', `The certificate of ${host} expired on ${day}.`, REFUSED, renew)
  if (fault === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return problem(
      'CERTIFICATE_NAME',
      `The certificate that ${host} shows is for other names: ${names}.`,
      REFUSED,
      `Get a certificate for ${host}, or set --public-url to a name that the certificate has.`,
    )
  if (fault === NO_CHAIN)
    return problem(
      'CERTIFICATE_CHAIN',
      `${host} sends only its own certificate, and none that links it to a known authority. It was signed by ${authority}.`,
      'Some browsers and all other programs refuse to connect.',
      'Serve the whole chain. Many tools call that file fullchain.pem.',
    )
  if (fault !== undefined && UNKNOWN_AUTHORITY.includes(fault))
    return problem(
      'CERTIFICATE_AUTHORITY',
      `The certificate of ${host} comes from an authority that this machine does not know: ${authority}.`,
      'Browsers refuse to connect, except on devices where somebody has installed this authority.',
      'Get one from a public authority, as Caddy and certbot do by themselves for public names. If all players have this authority, name its file for this check: NODE_EXTRA_CA_CERTS=root.crt.',
    )
  if (fault !== undefined)
    return problem(
      'CERTIFICATE_REFUSED',
      `The certificate of ${host} ${fault === 'DEPTH_ZERO_SELF_SIGNED_CERT' ? 'is self-signed' : `is not accepted (${fault})`}.`,
      REFUSED,
      'Get one from a public authority, as Caddy and certbot do by themselves.',
    )
  if (leftMs < Math.min(SOON_MS, (validUntilMs - validFromMs) * SOON_SHARE))
    return warning(
      'CERTIFICATE_EXPIRES',
      `The certificate of ${host} expires in ${timeIn(leftMs)}, on ${day}.`,
      'After that, browsers refuse to connect.',
      `${renew} If a tool should do that by itself, look why it does not.`,
    )
  return ok('CERTIFICATE', `The certificate of ${host} is good until ${day}.`)
}

function timeIn(ms: number): string {
  const [count, unit] = ms < 2 * DAY_MS ? [Math.ceil(ms / HOUR_MS), 'hour'] : [Math.floor(ms / DAY_MS), 'day']
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}
