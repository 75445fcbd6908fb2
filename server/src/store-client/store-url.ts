/**
 * Parses the URL of an authority: `scheme://user:password@host:port,host:port/path?name=value`. `URL` cannot, because of
 * the list of hosts. Errors never quote the URL: in a wrong URL, any part may be the password.
 */
import { NetError } from '@tickmesh/shared'

export interface StoreHost {
  /** An IPv6 address has no brackets here. */
  readonly host: string
  readonly port: number
}

/** All parts are decoded. */
export interface StoreUrl {
  readonly scheme: string
  readonly user: string | undefined
  readonly password: string | undefined
  readonly hosts: readonly [StoreHost, ...StoreHost[]]
  /** Without slashes at its ends. It may be empty. */
  readonly path: string
  readonly parameters: URLSearchParams
  /** The URL without user, password and parameters, for `Authority.name`. */
  readonly name: string
}

/** What the URLs of one kind of store look like. */
export interface StoreUrlForm {
  /** A right URL, which errors show. */
  readonly example: string
  readonly defaultPort: number
  /** Other parameters are refused, so that a misspelt `tls` does not send a password in the clear. */
  readonly parameters: readonly string[]
  /** Whether the host may be empty, or an escaped path, which then names the folder of a Unix socket. */
  readonly hasSockets?: boolean
}

const PARTS = /^([a-z]+):\/\/(?:([^/?#]*)@)?([^/?#@]*)(\/[^?#@]*)?(?:\?([^#@]*))?$/i
const SOCKET = /^(%2F[^:]*|)(?::(\d{1,5}))?$/i
const HOST = /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}))?$/i

/** Throws BAD_ARGUMENT. */
export function parseStoreUrl(url: string, form: StoreUrlForm): StoreUrl {
  const [, scheme, login, hostList = '', rawPath = '', query] = PARTS.exec(url) ?? []
  if (scheme === undefined) throw badStoreUrl('cannot be read', form)
  const [first = '', ...others] = hostList.split(',')
  const hosts = [parseHost(first, form), ...others.map((text) => parseHost(text, form))] as const
  const parameters = new URLSearchParams(query)
  if ([...parameters.keys()].some((name) => !form.parameters.includes(name)))
    throw badStoreUrl(`has a parameter that is none of ${form.parameters.join(', ')}`, form)
  const [user, ...password] = login?.split(':') ?? []
  const path = decode(rawPath, form).replace(/^\/+|\/+$/g, '')
  return {
    scheme: scheme.toLowerCase(),
    user: user === undefined ? undefined : decode(user, form),
    password: password.length === 0 ? undefined : decode(password.join(':'), form),
    hosts,
    path,
    parameters,
    name: `${scheme.toLowerCase()}://${hosts.map(formatHost).join(',')}/${path}`,
  }
}

/** `problem` continues the sentence "The authority's URL …". */
export function badStoreUrl(problem: string, form: Pick<StoreUrlForm, 'example'>): NetError {
  return new NetError(
    'BAD_ARGUMENT',
    `The authority's URL ${problem}.`,
    `Write it like ${form.example}. Within a password or another part, write @ / ? # % as %40 %2F %3F %23 %25.`,
  )
}

export function formatHost({ host, port }: StoreHost): string {
  return /^[^/].*:|^:/.test(host) ? `[${host}]:${port}` : `${host}:${port}`
}

function parseHost(text: string, form: StoreUrlForm): StoreHost {
  const [, folder, socketDigits] = (form.hasSockets && SOCKET.exec(text)) || []
  const [, ipv6, name, digits = socketDigits] = HOST.exec(text) ?? []
  const host = folder === undefined ? (ipv6 ?? name) : decode(folder, form)
  const port = digits === undefined ? form.defaultPort : Number(digits)
  if (host === undefined || port < 1 || port > 65_535) throw badStoreUrl('has no valid host and port', form)
  return { host, port }
}

function decode(text: string, form: StoreUrlForm): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw badStoreUrl('has a % that starts no valid escape', form)
  }
}
