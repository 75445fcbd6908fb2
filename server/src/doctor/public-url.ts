/** Checks that the public URL leads back to this server, as players need it. */

import { messageOf } from '@tickmesh/shared/internal'
import { PRIVATE_ADDRESSES, parseAddress } from '../connections/ip-range-set.ts'
import { publicUrl } from '../shard/public-url.ts'
import { checkCertificate } from './certificate.ts'
import type { ClockReading } from './clock-skew.ts'
import { type Finding, type Findings, problem, problemOf, warning } from './finding.ts'
import { NETWORK, type Network } from './network-queries.ts'
import type { ReceivedProbe } from './request-echo-route.ts'
import { atPath, checkUpgrade, NOBODY, type PublicServer, REACHABLE } from './url-diagnosis.ts'
import { probeBy, sendProbe } from './url-probes.ts'

/** Returns how a request by the public URL arrived; undefined if none did. Adds the clocks of other machines to `clocks`. */
export async function* checkPublicUrl(
  given: string,
  server: PublicServer,
  clocks: ClockReading[],
  network: Network = NETWORK,
): Findings<ReceivedProbe | undefined> {
  let url: URL
  try {
    url = new URL(publicUrl(given, server.path))
  } catch (error) {
    yield problemOf('PUBLIC_URL', error, NOBODY)
    return undefined
  }
  const { hostname, protocol } = url
  const name = hostname.replace(/^\[|\]$/g, '')
  let address: string
  try {
    address = (await network.lookUp(name))[0] ?? ''
  } catch (error) {
    const remedy = `Create a DNS record for ${name} with the address of this machine or its load balancer, or correct --public-url.`
    yield problem('PUBLIC_URL_DNS', `The name ${name} cannot be looked up: ${messageOf(error)}.`, NOBODY, remedy)
    return undefined
  }
  if (protocol === 'wss:') {
    try {
      const certificate = await network.seeCertificate(hostname, Number(url.port || 443))
      yield checkCertificate(hostname, certificate, Date.now())
    } catch (error) {
      yield noTls(given, url, error)
      return undefined
    }
  } else if (name !== 'localhost' && !PRIVATE_ADDRESSES.has(parseAddress(address) ?? []))
    yield warning(
      'PUBLIC_URL_UNENCRYPTED',
      `The public URL ${url} has no TLS.`,
      'Browsers block the connection from an https page, and anyone on the network path can read and change the game traffic.',
      'Put a proxy with a certificate in front, or set --tls-cert-file and --tls-key-file. Then begin --public-url with wss://.',
    )
  // This machine's own clock says nothing about itself.
  const { finding, visit } = await probeBy(url, server, network.isHere(address) ? [] : clocks, network)
  if (finding === undefined) yield await checkUpgrade(url, visit, network.ask)
  else yield (await findMistake(given, url, finding, server, network)) ?? finding
  return visit
}

/** Looks whether the operator only wrote the URL wrong. Returns undefined if not. */
async function findMistake(
  given: string,
  url: URL,
  { code }: Finding,
  { path }: PublicServer,
  { ask, seeCertificate }: Network,
): Promise<Finding | undefined> {
  if (url.protocol === 'ws:' && ['PUBLIC_URL_OTHER', 'PUBLIC_URL_CLOSED'].includes(code)) {
    const certificate = await seeCertificate(url.hostname, Number(url.port || 80)).catch(() => undefined)
    if (certificate !== undefined) {
      const message = `The program at ${url.host} speaks TLS, but the public URL begins with http:// or ws://.`
      const right = given.replace(/^(http|ws):/i, '$1s:')
      return problem('PUBLIC_URL_TLS', message, NOBODY, `Set --public-url ${right}.`)
    }
  }
  if (code !== 'PUBLIC_URL_OTHER') return undefined
  for (const prefix of new Set(['', url.pathname.replace(/\/+$/, '')])) {
    const right = atPath(url, `${prefix}${path.replace(/^\/*/, '/')}`)
    if ((await sendProbe(right, ask)).visited === undefined) continue
    const message = `Players connect at ${right}, not at ${url}: the server's --path is ${path}.`
    return problem('PUBLIC_URL_PATH', message, NOBODY, `Set --public-url ${right}.`)
  }
  return undefined
}

function noTls(given: string, url: URL, error: unknown): Finding {
  const { code = '' } = error as NodeJS.ErrnoException
  const port = url.port || 443
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH|HTTP_REQUEST/.test(code)) {
    const right = given.replace(/^(http|ws)s:/i, '$1:')
    const remedy = `Set --public-url ${right}, or let the program at port ${port} use a certificate.`
    return problem('PUBLIC_URL_TLS', `The program at ${url.host} does not speak TLS.`, NOBODY, remedy)
  }
  if (/ALERT|UNRECOGNIZED_NAME/.test(code)) {
    const message = `The program at ${url.host} ends the TLS connection: it probably has no certificate for ${url.hostname}.`
    const remedy = `Add ${url.hostname} to its configuration. If it is there, its log says why it got no certificate.`
    return problem('PUBLIC_URL_TLS', message, NOBODY, remedy)
  }
  const reason = /SSL|EPROTO/.test(code) ? code : messageOf(error)
  const remedy = `Look whether a program with a certificate listens at port ${port}, and ${REACHABLE}`
  return problem('PUBLIC_URL_TLS', `There is no TLS connection to ${url.host}: ${reason}.`, NOBODY, remedy)
}
