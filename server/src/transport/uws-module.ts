/**
 * Loads the optional package uWebSockets.js. This file declares the types that the server needs from it, so that
 * programs compile without the package. Some packages of that name contain a slower JavaScript substitute that behaves
 * differently, so only the native module is used.
 */

import { messageOf } from '@tickmesh/shared/internal'
import type { Entry } from '../connections/connection-guard.ts'
import { MAX_HEADER_BYTES } from './listener.ts'

/** A WebSocket of uWebSockets.js. Its methods throw after the `close` callback. */
export interface UwsSocket {
  /** Returns 1 if the message was written, 0 if part of it waits, 2 if it was dropped. */
  send(message: Uint8Array, isBinary: boolean, compress: boolean): number
  ping(): number
  getBufferedAmount(): number
  /** Calls the `close` callback before it returns. */
  end(code: number, text: string): void
  close(): void
  cork(run: () => void): unknown
  /** What the server has passed to `upgrade`. */
  getUserData(): { readonly entry: Entry }
}

/** An HTTP request of uWebSockets.js. It is only valid until its callback returns. */
export interface UwsRequest {
  getHeader(name: string): string
  getUrl(): string
  getQuery(): string | undefined
  getCaseSensitiveMethod(): string
  forEach(each: (name: string, value: string) => void): void
}

/** An HTTP response of uWebSockets.js. It must not be used after it has ended or `onAborted` was called. */
export interface UwsResponse {
  writeStatus(status: string): UwsResponse
  writeHeader(name: string, value: string): UwsResponse
  write(chunk: Uint8Array): boolean
  end(body?: string | Uint8Array, closeConnection?: boolean): UwsResponse
  endWithoutBody(reportedLength?: number, closeConnection?: boolean): UwsResponse
  /** Returns whether the whole chunk was accepted, and whether the response is complete. */
  tryEnd(chunk: Uint8Array, totalBytes: number): [boolean, boolean]
  getWriteOffset(): number
  onWritable(handler: (offset: number) => boolean): UwsResponse
  onAborted(handler: () => void): UwsResponse
  onData(handler: (chunk: ArrayBuffer, isLast: boolean) => void): UwsResponse
  cork(run: () => void): UwsResponse
  close(): UwsResponse
  getRemoteAddress(): ArrayBuffer

  upgrade(userData: unknown, key: string, protocol: string, extensions: string, context: unknown): void
}

export interface UwsBehaviour {
  readonly compression: number
  readonly maxPayloadLength: number
  readonly maxBackpressure: number
  readonly idleTimeout: number
  readonly sendPingsAutomatically: boolean
  upgrade(response: UwsResponse, request: UwsRequest, context: unknown): void
  open(socket: UwsSocket): void
  message(socket: UwsSocket, message: ArrayBuffer, isBinary: boolean): void
  pong(socket: UwsSocket): void
  close(socket: UwsSocket, code: number, text: ArrayBuffer): void
}

export interface UwsApp {
  ws(pattern: string, behaviour: UwsBehaviour): UwsApp
  any(pattern: string, handler: (response: UwsResponse, request: UwsRequest) => void): UwsApp
  listen(host: string, port: number, options: number, listening: (token: unknown) => void): UwsApp
  listen(port: number, options: number, listening: (token: unknown) => void): UwsApp
}

export interface UwsModule {
  readonly DISABLED: number
  App(): UwsApp
  SSLApp(options: { readonly cert_file_name: string; readonly key_file_name: string }): UwsApp
  us_listen_socket_close(token: unknown): void
  us_socket_local_port(token: unknown): number
}

export type FoundUws =
  { readonly found: true; readonly uws: UwsModule } | { readonly found: false; readonly problem: string }

/**
 * Finds the module, or says why it cannot be used. It needs glibc: on a Linux without it, such as Alpine, the module may
 * load with a compatibility layer, but then crashes when the first player connects.
 */
export async function findUws(
  load: () => Promise<unknown> = loadUws,
  hasLibrary: () => boolean = hasGlibc,
): Promise<FoundUws> {
  if (!hasLibrary()) return { found: false, problem: 'uWebSockets.js needs glibc, which this Linux does not have' }
  let module: unknown
  try {
    module = await load()
  } catch (error) {
    if (isMissing(error)) return { found: false, problem: 'uWebSockets.js is not installed' }
    const problem = messageOf(error)
    return { found: false, problem: `uWebSockets.js cannot be loaded: ${problem.replace(/\s+/g, ' ')}` }
  }
  if (isNative(module)) return { found: true, uws: module }
  const { platform, arch, version } = process
  const problem = `the installed uWebSockets.js has no native code for Node ${version} on ${platform} ${arch}`
  return { found: false, problem }
}

/** uWebSockets.js reads this variable when it is loaded. By default it accepts only 4 kB of headers. */
const HEADER_VARIABLE = 'UWS_HTTP_MAX_HEADERS_SIZE'

async function loadUws(): Promise<unknown> {
  process.env[HEADER_VARIABLE] ??= String(MAX_HEADER_BYTES)
  try {
    // With `import`, release 20.71 fails. Bundlers do not follow this `require`.
    return process.getBuiltinModule('node:module').createRequire(import.meta.url)('uWebSockets.js')
  } catch (error) {
    // In a bundle, `import.meta.url` may be missing or name another folder, so only `import` finds the package.
    if (import.meta.url && !isMissing(error)) throw error
  }
  // The package is optional. The comment tells that to webpack and Turbopack, and the `catch` to esbuild.
  const module = await import(/* webpackIgnore: true */ 'uWebSockets.js').catch((error: unknown) =>
    Promise.reject(error),
  )
  return module.default
}

/** The error's code would not do: it is the same if a file within the package is missing. */
function isMissing(error: unknown): boolean {
  return /^Cannot find (package|module) 'uWebSockets\.js'/.test(messageOf(error))
}

function hasGlibc(): boolean {
  if (process.platform !== 'linux') return true
  // By default, Node looks up a host name for each open connection, and stands still meanwhile.
  const excludeNetwork: unknown = Reflect.get(process.report, 'excludeNetwork')
  Reflect.set(process.report, 'excludeNetwork', true)
  const report: object = process.report.getReport()
  Reflect.set(process.report, 'excludeNetwork', excludeNetwork)
  const header = 'header' in report ? report.header : undefined
  return typeof header === 'object' && header !== null && 'glibcVersionRuntime' in header
}

function isNative(module: unknown): module is UwsModule {
  if (typeof module !== 'object' || module === null || !('App' in module)) return false
  return typeof module.App === 'function' && String(module.App).includes('[native code]')
}
