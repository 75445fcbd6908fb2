/** Serves the console: its page, which everybody may load, its actions, and the state of the cluster. */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import type { HttpRoute } from '../../connections/http-route.ts'
import { VERSION } from '../../platform/version.ts'
import { answerPlainly, bearerOf } from '../protected-route.ts'
import { type AdminActionRunner, argsOf, boundedJson } from './admin-action-runner.ts'
import { type ConsoleAuth, refuseOtherSites } from './console-auth.ts'
import type { DashboardState } from './dashboard-state.ts'
import { redactSecrets } from './redact-secrets.ts'

const STATE_PATH = '/dashboard/state.json'
const ACTIONS_PATH = '/dashboard/api/'

/** All other errors of actions have the status 400. */
const STATUSES: Partial<Record<NetErrorCode, number>> = {
  UNAUTHENTICATED: 401,
  ORIGIN_REFUSED: 403,
  REQUEST_REFUSED: 403,
  ROOM_NOT_FOUND: 404,
  TOO_FAST: 429,
  INTERNAL: 500,
  NOT_READY: 503,
}

/** The page may load only its own files, and no other page may embed it. */
const PAGE_HEADERS = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  // The game shares the console's origin. A game page with other policies gets no handle on a console that it opens.
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Embedder-Policy': 'require-corp',
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cache-Control': 'no-cache',
}
const TYPES: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
}

const REFUSALS = {
  token: 'The dashboard token is missing or wrong. Enter the one that the shard got by --dashboard-token.',
  machine:
    'The cluster tab needs a token. Give the shard --dashboard-token, or cluster.dashboard.token in its code. If no proxy or tunnel runs on its machine, --trust-loopback opens the tab there, at localhost with the port of the shard.',
}

interface PageFile {
  readonly type: string
  readonly bytes: Buffer
}

export interface ConsoleSource {
  readonly hasCluster: boolean
  readonly hasDatabase: boolean
  runner(): Promise<AdminActionRunner>
  /** Undefined while the shard is not in a cluster. */
  state(): DashboardState | undefined
}

export function dashboardRoute(door: ConsoleAuth, source: ConsoleSource): HttpRoute {
  const labelKey = randomBytes(32)
  let files: ReadonlyMap<string, PageFile> | undefined

  async function act(request: IncomingMessage, response: ServerResponse, name: string): Promise<void> {
    refuseOtherSites(request)
    const operator = await door.admit(request)
    if (operator === undefined) throw stranger(door, request)
    const { hasCluster, hasDatabase } = source
    if (name === 'session')
      return sendJson(response, 200, {
        name: operator.name,
        rights: operator.rights,
        hasCluster,
        hasDatabase,
        version: VERSION,
      })
    // The front has bounded the body.
    const args = argsOf(await textOf(request))
    sendJson(response, 200, await (await source.runner()).run({ name, args, operator }))
  }

  async function sendState(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const isOperator = (await door.admit(request))?.rights.includes('read') === true
    if (!isOperator && door.tables === undefined) throw stranger(door, request)
    if (!isOperator && door.tables?.refuses(request, response, REFUSALS)) return
    if (request.method !== 'GET') return answerPlainly(request, response, 405, '')
    const state = source.state()
    if (state === undefined) {
      const text = 'This shard is not in the cluster at the moment. Try again in a few seconds.'
      return answerPlainly(request, response, 503, text)
    }
    sendJson(response, 200, isOperator || door.tables?.needsToken ? state : redactSecrets(state, labelKey))
  }

  function serve(request: IncomingMessage, response: ServerResponse, path: string): void {
    files ??= pageFiles()
    const file = files.get(path)
    if (file === undefined)
      return answerPlainly(request, response, 404, 'There is no such page. The dashboard is at /dashboard.')
    if (request.method !== 'GET' && request.method !== 'HEAD') return answerPlainly(request, response, 405, '')
    response.writeHead(200, { ...PAGE_HEADERS, 'Content-Type': file.type, 'Content-Length': file.bytes.length })
    response.end(request.method === 'HEAD' ? undefined : file.bytes)
  }

  return (request, response, path) => {
    const fail = (error: unknown): void => {
      if (error instanceof NetError) sendJson(response, STATUSES[error.code] ?? 400, error.reason)
      // `guardedHandler` logs the error, and answers.
      else response.emit('error', error)
    }
    if (path === STATE_PATH && source.hasCluster) sendState(request, response).catch(fail)
    else if (path.startsWith(ACTIONS_PATH)) act(request, response, path.slice(ACTIONS_PATH.length)).catch(fail)
    else if (path === '/dashboard' || path.startsWith('/dashboard/')) serve(request, response, path)
    else return false
    return true
  }
}

function stranger({ hasOperators }: ConsoleAuth, request: IncomingMessage): NetError {
  const remedy = hasOperators
    ? 'Enter one of --console-read-tokens or --console-change-tokens.'
    : 'To see rooms and players, start the server with --console-change-tokens NAME:TOKEN.'
  const problem = bearerOf(request) === undefined ? 'the console needs a token.' : 'the token is wrong.'
  return new NetError('UNAUTHENTICATED', problem, remedy)
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  const json = boundedJson(body)
  // The front has refused a body that became too long.
  if (response.headersSent) return
  response.req.resume()
  response.writeHead(status, {
    'Content-Type': 'application/json',
    'Content-Length': Buffer.byteLength(json),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    ...(status === 401 && { 'WWW-Authenticate': 'Bearer' }),
  })
  response.end(json)
}

/** Reads the page's files, by URL path. Called at the first request. */
function pageFiles(): ReadonlyMap<string, PageFile> {
  // The path is right both in `src` and in `dist`. Bundlers would take `new URL(path, import.meta.url)` for an import.
  const folder = join(dirname(fileURLToPath(import.meta.url)), '../../../dashboard')
  const uplot = dirname(createRequire(import.meta.url).resolve('uplot/package.json'))
  const names = readdirSync(folder).filter((name) => /\.(js|css|svg)$/.test(name))
  const files = new Map(names.map((name) => [`/dashboard/${name}`, read(folder, name)]))
  files.set('/dashboard', read(folder, 'dashboard.html'))
  // In Node, the package resolves to its folder `node`.
  files.set(
    '/dashboard/lit-html.js',
    read(dirname(createRequire(import.meta.url).resolve('lit-html')), '../lit-html.js'),
  )
  files.set('/dashboard/uplot.js', read(uplot, 'dist/uPlot.esm.js'))
  files.set('/dashboard/uplot.css', read(uplot, 'dist/uPlot.min.css'))
  return files
}

function read(from: string, name: string): PageFile {
  return { type: TYPES[name.split('.').at(-1) ?? ''] ?? 'text/plain', bytes: readFileSync(join(from, name)) }
}
