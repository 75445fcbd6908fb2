/** What the doctor asks the system and other machines. */

import { lookup } from 'node:dns/promises'
import { type RequestOptions, request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import { setTimeout as pause } from 'node:timers/promises'
import { messageOf } from '@tickmesh/shared/internal'
import { ownAddresses } from '../transport/rtc-reachability.ts'
import { inspectCertificate } from './certificate.ts'

export interface HttpQuery {
  readonly method?: 'GET' | 'POST'
  readonly headers?: Readonly<Record<string, string>>
}

export interface HttpAnswer {
  /** 101 if the other side accepted an upgrade to WebSocket. 0 if there was no answer. */
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  /** At most 64 kB of it. */
  readonly body: string
  /** Why there was no answer. */
  readonly failure?: string
  /** This machine's time before and after the question. */
  readonly askedMs: number
  readonly answeredMs: number
}

export type HttpClient = (url: URL, question?: HttpQuery) => Promise<HttpAnswer>

/** Tests pass their own. */
export type Network = typeof NETWORK

export const NETWORK = {
  ask: askByHttp,
  /** Returns all addresses of a host. Rejects if there are none. An address stays as it is. */
  lookUp: async (host: string): Promise<readonly string[]> =>
    (await lookup(host, { all: true })).map(({ address }) => address),
  seeCertificate: inspectCertificate,
  /** Whether an IP address is one of this machine. */
  isHere: (address: string) => address.startsWith('127.') || ownAddresses(true).includes(address),
  pause: (ms: number): Promise<unknown> => pause(ms),
}

const TIMEOUT_MS = 5_000
const MAX_BODY_BYTES = 65_536

/** Returns the address at which programs on this machine reach a server that listens at `host`. */
export function localHost(host: string): string {
  return host === '0.0.0.0' ? '127.0.0.1' : host === '::' ? '::1' : host
}

/** Sends one HTTP request. Never rejects, follows no redirects, and accepts any certificate: checks judge it. */
export function askByHttp(url: URL, { method = 'GET', headers = {} }: HttpQuery = {}): Promise<HttpAnswer> {
  return new Promise((resolve) => {
    const isEncrypted = url.protocol === 'https:' || url.protocol === 'wss:'
    const options: RequestOptions & { readonly rejectUnauthorized: boolean } = {
      host: url.hostname.replace(/^\[|\]$/g, ''),
      port: url.port === '' ? (isEncrypted ? 443 : 80) : Number(url.port),
      path: `${url.pathname}${url.search}`,
      method,
      headers: { Host: url.host, ...(method === 'POST' ? { 'Content-Length': '0' } : {}), ...headers },
      agent: false,
      rejectUnauthorized: false,
    }
    const askedMs = Date.now()
    const request = (isEncrypted ? requestHttps : requestHttp)(options)
    const end = (answer: Partial<HttpAnswer>): void => {
      clearTimeout(deadline)
      resolve({ status: 0, headers: {}, body: '', askedMs, answeredMs: Date.now(), ...answer })
      request.destroy()
    }
    const deadline = setTimeout(() => end({ failure: `no answer within ${TIMEOUT_MS / 1000} s` }), TIMEOUT_MS)
    request.on('error', (error: NodeJS.ErrnoException) => {
      const { code = '' } = error
      // OpenSSL describes its errors by places in its source.
      end({ failure: code.startsWith('ERR_SSL') ? `the TLS connection failed (${code})` : messageOf(error) })
    })
    request.on('upgrade', ({ headers }, socket) => {
      socket.on('error', () => {})
      socket.destroy()
      end({ status: 101, headers })
    })
    request.on('response', (response) => {
      const { statusCode: status = 0, headers } = response
      let body = Buffer.alloc(0)
      const done = (): void => end({ status, headers, body: body.toString('utf8', 0, MAX_BODY_BYTES) })
      response.on('data', (chunk: Buffer) => {
        body = Buffer.concat([body, chunk])
        if (body.length >= MAX_BODY_BYTES) done()
      })
      response.on('end', done)
      response.on('error', (error) => end({ failure: messageOf(error) }))
    })
    request.end()
  })
}
