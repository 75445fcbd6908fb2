/** Explains what answers at the public URL if that is not this server, or if no WebSocket opens at that URL. */
import { type Finding, ok, problem, warning } from './finding.ts'
import type { HttpAnswer, HttpClient } from './network-queries.ts'
import type { ReceivedProbe } from './request-echo-route.ts'

/** The server to which a public URL should lead. */
export interface PublicServer {
  /** The path at which clients connect. */
  readonly path: string
  readonly port: number
  /** What a shard does with players whose room is elsewhere. Undefined if the server runs alone. */
  readonly ingress: 'redirect' | 'proxy' | undefined
  /** False if a small server stands in for it during the checks. */
  readonly isRunning: boolean
  /** Why the server takes no new players, as it says itself. Empty if it takes some; undefined if it does not say. */
  readonly notReady?: string | undefined
  /** What is wrong although it takes new players, as it says itself. */
  readonly trouble?: string | undefined
  /** How a marked request arrived. Undefined if it did not. Rejects if the server does not say. */
  arrived(mark: string): Promise<ReceivedProbe | undefined>
}

export const NOBODY = 'Players cannot connect through this URL.'

/** Whether a proxy answered that it has no server to which it could pass a request. */
export function isProxyWithoutServer(answer: HttpAnswer): boolean {
  return [502, 503, 504].includes(answer.status) && !isTooBusy(answer)
}

function isTooBusy({ status, body }: HttpAnswer): boolean {
  return status === 429 || (status === 503 && body.startsWith('TOO_'))
}

/** Only other servers answered. `count` is their number. */
export function leadsElsewhere(url: URL, count: number, server: PublicServer): Finding {
  const { ingress, isRunning, port, notReady } = server
  const others = count === 1 ? 'another Tickmesh server' : `${count} other Tickmesh servers`
  if (notReady)
    return warning(
      'PUBLIC_URL_UNSURE',
      `${url} leads to ${others}. That is right while this server takes no new players: ${notReady}.`,
      'None, if it leads here, too, as soon as this server is ready.',
      'Fix the problem that NOT_READY reports, and run this again.',
    )
  const remedies = {
    alone: 'Otherwise correct --public-url, or the address in the configuration of the proxy.',
    redirect:
      'Give each shard a --public-url of its own, or set --ingress proxy on all and add this one to the load balancer.',
    proxy: `Add this shard to the load balancer. If it is there, ${healthCheck(port)}`,
  }
  const first = `If this server runs already, then at another port than ${port}: give this the same --port or PORT. `
  return problem(
    'PUBLIC_URL_ELSEWHERE',
    `${url} leads to ${others}, and no request reached this one.`,
    'Players who should come here end up there, and do not find their rooms.',
    `${isRunning ? '' : first}${remedies[ingress ?? 'alone']}`,
  )
}

/** The answer to a marked request did not come from a Tickmesh server. */
export async function notTickmesh(
  url: URL,
  answer: HttpAnswer,
  server: PublicServer,
  ask: HttpClient,
): Promise<Finding> {
  const { status, headers, failure } = answer
  if (failure !== undefined) {
    const remedy = `Look whether a program listens at port ${url.port || (url.protocol === 'wss:' ? 443 : 80)}, and ${REACHABLE}`
    return problem('PUBLIC_URL_CLOSED', `${url.host} does not answer: ${failure}.`, NOBODY, remedy)
  }
  if (status >= 300 && status < 400) {
    const message = `${url} answers with a redirect to ${String(headers.location)}.`
    const effect = 'Browsers follow no redirects when they open a WebSocket, so players cannot connect.'
    const remedy = `Set --public-url to the address at the end, or let the proxy pass on ${url.pathname} without a redirect.`
    return problem('PUBLIC_URL_REDIRECT', message, effect, remedy)
  }
  if (isTooBusy(answer)) {
    const message = `${url} was too busy for this check: ${answer.body.trim()}`
    const remedy = 'Try again in a moment. If this stays so, look at the refusals in the log.'
    return warning('PUBLIC_URL_UNSURE', message, 'Players may be refused, too.', remedy)
  }
  if (isProxyWithoutServer(answer)) {
    const { port, notReady } = server
    const message = `The proxy at ${url.host} passes nothing on to this server: it answers ${status}.`
    const remedy = notReady
      ? `Proxies do that while a server takes no new players. Fix the problem that NOT_READY reports, and run this again.`
      : `Compare the server's address in the proxy's configuration with this machine and port ${port}. If they agree, ${healthCheck(port)} The proxy's log says more.`
    return problem('PUBLIC_URL_NO_SERVER', message, NOBODY, remedy)
  }
  if ((await openWebSocket(url, ask)).status === 101) {
    const message = `A server takes WebSockets at ${url}, but it cannot be checked whether it is this one: POST ${url.pathname}/visit is answered with ${status}.`
    const effect = 'Players who are refused do not see why, and WebRTC connections fail.'
    const remedy = `Let the proxy pass on everything that begins with ${url.pathname}. WebRTC and error messages need that, too.`
    return warning('PUBLIC_URL_UNSURE', message, effect, remedy)
  }
  const remedy = `Compare the path with the server's --path, and look to which server the proxy passes on ${url.pathname}.`
  return problem('PUBLIC_URL_OTHER', `Another program answers at ${url}, with status ${status}.`, NOBODY, remedy)
}

/** Completes advice to look at a port. */
export const REACHABLE =
  'whether a firewall or router lets connections through. Some routers let no machine reach itself by its public address: then run this from outside.'

function healthCheck(port: number): string {
  return `look at the proxy's health check: it must get the status 200 from /readyz at port ${port}. After a start, some wait for a minute.`
}

/** Returns the URL of another path on the same server. A path that begins with two slashes would name another server. */
export function atPath(url: URL, path: string): URL {
  const to = new URL(`${url.protocol}//${url.host}`)
  to.pathname = path
  return to
}

/** The origin of pages that were loaded from the host of a URL. */
export function pageOf({ protocol, host }: URL): string {
  return `${['wss:', 'https:'].includes(protocol) ? 'https' : 'http'}://${host}`
}

/** Asks for a WebSocket, as a page from the public host does. */
function openWebSocket(url: URL, ask: HttpClient): Promise<HttpAnswer> {
  const headers = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': 'dGhlIGRvY3RvciBpcyBpbg==',
    Origin: pageOf(url),
  }
  return ask(url, { headers })
}

/** Checks that a page can open a WebSocket. `visit` is how another request by this URL arrived at the server. */
export async function checkUpgrade(url: URL, visit: ReceivedProbe | undefined, ask: HttpClient): Promise<Finding> {
  const { status, body, failure } = await openWebSocket(url, ask)
  if (status === 101) return ok('PUBLIC_URL', `${url} leads to this server, and takes WebSockets.`)
  if (failure !== undefined) {
    const message = `${url} ends the connection when a WebSocket is opened: ${failure}.`
    const remedy = 'Let the proxy pass on the headers Upgrade and Connection, and speak HTTP/1.1 to the server.'
    return problem('PUBLIC_URL_NO_UPGRADE', message, NOBODY, remedy)
  }
  if (status === 403) {
    const page = pageOf(url)
    const arrivedAt = visit?.host ?? '(none)'
    const host = arrivedAt === url.host ? '' : ` The proxy sends the host name ${arrivedAt} instead of ${url.host}.`
    const remedy = `Let the proxy pass on the header Host, or set --origins ${page}.`
    const effect = 'Players who open the game there cannot connect.'
    return problem('ORIGIN_REFUSED', `The server refuses pages from ${page}.${host}`, effect, remedy)
  }
  if (status === 429 || status === 503) {
    const message = `The server refuses new players: ${body.trim().slice(0, 300)}`
    const remedy = 'Do what the message says, or wait until there is room.'
    return problem('PUBLIC_URL_REFUSED', message, 'Players who come now cannot connect.', remedy)
  }
  const message = `The proxy at ${url.host} does not pass on the upgrade to WebSocket: the answer has status ${status} instead of 101.`
  const remedy =
    'nginx: proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection "upgrade". Others have a switch for WebSockets.'
  return problem('PUBLIC_URL_NO_UPGRADE', message, NOBODY, remedy)
}
