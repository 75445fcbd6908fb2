/**
 * Restricts pages for operators. With a token, every request must show it. Without one, the pages are closed, unless the
 * server trusts loopback. A request from loopback proves nothing by itself, because a tunnel's requests come from there.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { NetError } from '@tickmesh/shared'
import { processVariable } from '../env/normalize-setting.ts'
import { isDirectRequest } from './detect-proxy.ts'

export const MIN_TOKEN_LENGTH = 16
/** HAProxy uses OPTIONS for health checks, unless its configuration names another method. */
const READS: ReadonlySet<string | undefined> = new Set(['GET', 'HEAD', 'OPTIONS'])

/** Why a request is refused: the token is missing or wrong, or there is none and the request is not trusted. */
export type Refusal = 'token' | 'machine'

export interface LoopbackOptions {
  readonly development?: boolean
  readonly ops?: { readonly trustLoopback?: boolean }
}

/** Whether programs on this machine need no token: in development, or if the author declares it. */
export function trustsLoopback({ ops, development }: LoopbackOptions): boolean {
  return ops?.trustLoopback ?? development ?? processVariable('NODE_ENV') !== 'production'
}

export class ProtectedRoute {
  private readonly token: Buffer | undefined
  private readonly trustsLoopback: boolean

  /** `option` names the token in error messages. Throws BAD_ARGUMENT if the token is too short. */
  constructor(option: string, token: string | undefined, trustsLoopback: boolean) {
    if (token !== undefined && token.length < MIN_TOKEN_LENGTH) {
      const remedy = `Use at least ${MIN_TOKEN_LENGTH} random characters.`
      throw new NetError('BAD_ARGUMENT', `${option} has ${token.length} characters.`, remedy)
    }
    this.token = token === undefined ? undefined : digest(token)
    this.trustsLoopback = trustsLoopback
  }

  /** If false, any program on this machine may get an answer, so the answer must contain no secret. */
  get needsToken(): boolean {
    return this.token !== undefined
  }

  refusal(request: IncomingMessage): Refusal | undefined {
    if (this.token !== undefined) return hasToken(request, this.token) ? undefined : 'token'
    return this.isTrusted(request) ? undefined : 'machine'
  }

  /** Whether the request comes from trusted loopback, whatever token it shows. */
  isTrusted(request: IncomingMessage): boolean {
    return this.trustsLoopback && isDirectRequest(request)
  }

  /** Answers a request that is refused, with the text for its reason. Returns false if the request may read the page. */
  refuses(request: IncomingMessage, response: ServerResponse, texts: Readonly<Record<Refusal, string>>): boolean {
    const refusal = this.refusal(request)
    if (refusal === 'token') answerPlainly(request, response, 401, texts.token, { 'WWW-Authenticate': 'Bearer' })
    else if (refusal === 'machine') answerPlainly(request, response, 403, texts.machine)
    return refusal !== undefined
  }
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}

/** Compares hashes of equal length, so that the time does not reveal how much of a wrong token is right. */
function hasToken(request: IncomingMessage, token: Buffer): boolean {
  return timingSafeEqual(digest(bearerOf(request) ?? ''), token)
}

/** The token that a request shows. */
export function bearerOf({ headers }: IncomingMessage): string | undefined {
  return /^bearer +(.+)$/i.exec(headers.authorization ?? '')?.[1]
}

/** Answers requests that change nothing with one line of text, and others with 405. */
export function answerPlainly(
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
  text: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  const isRead = READS.has(request.method)
  const body = isRead ? `${text}\n` : 'Use GET.\n'
  response.writeHead(isRead ? status : 405, {
    'Content-Type': 'text/plain; charset=utf-8',
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    ...(isRead ? {} : { Allow: 'GET, HEAD' }),
    ...headers,
  })
  response.end(request.method === 'HEAD' ? undefined : body)
}
