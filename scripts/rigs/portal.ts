/**
 * A stand-in for a portal such as itch.io: a page of one site that shows a game of another site in an iframe. Chromium
 * needs `PORTAL_HOSTS` to find these sites on this machine.
 */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { extname, join } from 'node:path'
import type { Duplex } from 'node:stream'
import type { Frame, Page } from 'playwright-core'

/** Not `localhost`, whose pages every server accepts, and which browsers trust as if it had https. */
export const PORTAL_HOSTS = '--host-resolver-rules=MAP *.test 127.0.0.1'

/**
 * `sandboxed`: the iframe may only run scripts. Its origin is "null", and Chromium itself refuses storage and forms.
 * `blocked`: the iframe has its origin, and storage throws as in a browser that blocks the data of other sites.
 */
export type FrameKind = 'sandboxed' | 'blocked'

const UPLOAD_PATH = '/html/7/'
const TYPES: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' }
const OWN_HOST_ONLY = "default-src 'self' data: blob: 'unsafe-inline' 'unsafe-eval'"

export class Portal {
  #folder = ''
  #serverPort = 0
  readonly #server = createServer((asked, response) => void this.#answer(asked, response))

  static async start(): Promise<Portal> {
    const portal = new Portal()
    portal.#server.on('upgrade', (asked, socket) => portal.#passSocket(asked, socket))
    await once(portal.#server.listen(0, '127.0.0.1'), 'listening')
    return portal
  }

  /** The origin of the page around the game. */
  get origin(): string {
    return `http://portal.test:${this.port}`
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Serves a built page under a path of a subdomain of `files.test`, and returns its address. */
  upload(folder: string): string {
    this.#folder = folder
    return `http://game.files.test:${this.port}${UPLOAD_PATH}index.html`
  }

  /** Passes `activity.test` on to a server, as Discord does, and returns that address. The page may reach no other host. */
  proxy(serverPort: number): string {
    this.#serverPort = serverPort
    return `http://activity.test:${this.port}/?instance_id=i-7`
  }

  /** Opens the portal with the game in an iframe that has no permissions, and not the focus. */
  async show(page: Page, game: string, kind: FrameKind): Promise<Frame> {
    if (kind === 'blocked') await page.addInitScript(BLOCK_STORAGE)
    await page.goto(`${this.origin}/?${new URLSearchParams({ game, kind })}`, { timeout: 120_000 })
    const [frame] = page.mainFrame().childFrames()
    if (frame === undefined) throw new Error('The portal has no iframe.')
    return frame
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }

  async #answer(asked: IncomingMessage, response: ServerResponse): Promise<void> {
    const { hostname, pathname, searchParams } = new URL(asked.url ?? '/', `http://${asked.headers.host}`)
    if (hostname === 'activity.test') return this.#pass(asked, response)
    if (hostname === 'portal.test') {
      return void response.writeHead(200, { 'Content-Type': 'text/html' }).end(portalPage(searchParams))
    }
    const path = join(this.#folder, pathname.slice(UPLOAD_PATH.length))
    const file = pathname.startsWith(UPLOAD_PATH) ? await readFile(path).catch(() => undefined) : undefined
    // A sandboxed page loads its own modules as those of another origin.
    const headers = { 'Content-Type': TYPES[extname(path)] ?? 'text/plain', 'Access-Control-Allow-Origin': '*' }
    response.writeHead(file === undefined ? 404 : 200, headers).end(file)
  }

  #pass(asked: IncomingMessage, response: ServerResponse): void {
    const headers = { ...asked.headers, host: 'game.test' }
    const options = { host: '127.0.0.1', port: this.#serverPort, path: asked.url, method: asked.method, headers }
    const passed = request(options, (answer) => {
      const policies = [answer.headers['content-security-policy'] ?? [], OWN_HOST_ONLY].flat().join()
      answer.pipe(
        response.writeHead(answer.statusCode ?? 502, { ...answer.headers, 'content-security-policy': policies }),
      )
    })
    asked.pipe(passed.on('error', () => response.destroy()))
  }

  #passSocket(asked: IncomingMessage, socket: Duplex): void {
    const headers = Object.entries({ ...asked.headers, host: 'game.test' }).map(([name, value]) => `${name}: ${value}`)
    const server = connect(this.#serverPort, '127.0.0.1')
    server.write([`GET ${asked.url} HTTP/1.1`, ...headers, '', ''].join('\r\n'))
    for (const end of [socket, server]) end.on('error', () => [socket.destroy(), server.destroy()])
    socket.pipe(server).pipe(socket)
  }
}

const BLOCK_STORAGE = `if (top !== self) for (const name of ['localStorage', 'sessionStorage', 'indexedDB'])
  Object.defineProperty(window, name, { get() { throw new DOMException('Access is denied.', 'SecurityError') } })`

function portalPage(asked: URLSearchParams): string {
  const sandbox = asked.get('kind') === 'sandboxed' ? 'sandbox="allow-scripts"' : ''
  return `<!doctype html><meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<style>body { margin: 0 } iframe { display: block; border: 0; width: 100vw; height: 90vh }</style>
<iframe src="${encodeURI(asked.get('game') ?? '')}" ${sandbox} allow="gamepad 'none'"></iframe>
<input aria-label="Comment" autofocus>`
}
