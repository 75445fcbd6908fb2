/**
 * Shows the problems of the game's server in its pages, and those of the pages in the terminal: authors look at only
 * one of the two.
 */
import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import type { LogLine } from '@tickmesh/server'
import type { ErrorPayload, HtmlTagDescriptor, ViteDevServer } from 'vite'
import { NONCE } from './dev-headers.ts'
import { type ExplainedError, ownPlaces } from './explain-error.ts'
import { projectFolder } from './project-folder.ts'
import { isProblem } from './server-log.ts'

const LOG = 'tickmesh:log'
const FIXED = 'tickmesh:fixed'
const OPENED = 'tickmesh:opened'
/** How Vite begins the lines that it prints for a page. */
const FROM_PAGE = /\[(?:Unhandled |console\.)/
/** With more different problems, all count as new again. */
const MAX_KNOWN = 200

export class BrowserLogBridge {
  readonly #vite: ViteDevServer
  readonly #failure: () => Promise<ExplainedError | undefined>
  /** What was shown since a page last opened. An error may come in every tick or frame, and is shown once. */
  readonly #known = new Set<string>()
  /** The first error that the running code threw, for pages that open later. Others often follow from it. */
  #thrown: ExplainedError | undefined
  #servers = 0

  /** `failure` waits for a server that is starting, and returns why the newest code does not run. */
  constructor(vite: ViteDevServer, failure: () => Promise<ExplainedError | undefined>) {
    this.#vite = vite
    this.#failure = failure
    vite.ws.on(OPENED, async (_data, page) => {
      this.#known.clear()
      const error = (await failure()) ?? this.#thrown
      if (error !== undefined) page.send(this.#overlayOf(error))
    })
    const { logger } = vite.config
    for (const level of ['warn', 'error'] as const) {
      const print = logger[level].bind(logger)
      logger[level] = (text, options) => {
        if (!FROM_PAGE.test(text)) print(text, options)
        else if (this.isNew(text)) print(`In the page: ${text}`, options)
      }
    }
  }

  /** Takes each line of the server's log. */
  log(line: LogLine): void {
    const { level, event, message, stack, heldBack } = line
    if (!isProblem(line)) return
    this.#vite.ws.send(LOG, { level, message })
    if (level !== 'error' || heldBack !== undefined) return
    const places = ownPlaces(stack, projectFolder(this.#vite.config))
    const error = { message, stack: places.map((place) => `    at ${place}`).join('\n') }
    // Errors without a stack, such as that of a missing database, may pass without an edit.
    if (stack !== undefined) this.#thrown ??= error
    if (!this.isNew(`${event} ${places[0]}`)) return
    const servers = this.#servers
    // The server that has thrown may be replaced during this wait.
    void this.#failure().then((failure) => failure === undefined && servers === this.#servers && this.show(error))
  }

  /** Opens the overlay of the pages that are open. Without any, Vite would keep the error, even after it is mended. */
  show(error: ExplainedError): void {
    if (this.#vite.ws.clients.size > 0) this.#vite.ws.send(this.#overlayOf(error))
  }

  /** Closes the overlay of pages that do not reload. */
  hide(): void {
    this.#vite.ws.send(FIXED)
  }

  /** Call this when code has changed. An error that is not mended will come again. */
  forget(): void {
    this.#thrown = undefined
    this.#known.clear()
  }

  /** Call this when the old server has stopped. It may have logged errors on the way. */
  serverReplaced(): void {
    this.#servers++
    this.forget()
  }

  /** False if this text came before, since a page last opened or code changed. */
  isNew(text: string): boolean {
    if (this.#known.size >= MAX_KNOWN) this.#known.clear()
    return this.#known.size < this.#known.add(text).size
  }

  /** Adds the code around the nearest place. The overlay links whole paths to the editor. */
  #overlayOf({ message, stack }: ExplainedError): ErrorPayload {
    const root = projectFolder(this.#vite.config)
    const whole = stack.replaceAll(/^ {4}at /gm, () => `    at ${root}/`)
    const err = { message, stack: whole, plugin: 'tickmesh server' }
    const [, name, line, column] = /^ {4}at (.+):(\d+):(\d+)/.exec(stack) ?? []
    const file = name && posix.join(root, name)
    if (!file || !existsSync(file)) return { type: 'error', err }
    const loc = { file, line: Number(line), column: Number(column) }
    const numbered = readFileSync(file, 'utf8')
      .split('\n')
      .map((text, at) => `${at + 1 === loc.line ? '>' : ' '} ${String(at + 1).padStart(4)} | ${text}\n`)
    // Vite trims the frame, which would move its first line.
    const frame = `${name}\n${numbered.slice(Math.max(0, loc.line - 3), loc.line + 2).join('')}`
    return { type: 'error', err: { ...err, loc, frame } }
  }
}

/**
 * The script with which a page takes part. `base` is the URL path of the project. It is no module, so it gets the console's
 * functions before Vite replaces them by those that send each line back to the terminal.
 */
export function consoleScript(base: string): HtmlTagDescriptor {
  const children = `{
const print = { warn: console.warn, error: console.error }
import('${base}@vite/client').then(({ createHotContext }) => {
  const hot = createHotContext('/tickmesh-log')
  hot.on('${LOG}', ({ level, message }) => print[level]('[tickmesh server] ' + message))
  hot.on('${FIXED}', () => document.querySelector('vite-error-overlay')?.close())
  const ask = () => hot.send('${OPENED}')
  document.body ? ask() : addEventListener('DOMContentLoaded', ask)
  const style = new CSSStyleSheet()
  style.insertRule('body:has(vite-error-overlay) tickmesh-status { display: none !important }')
  document.adoptedStyleSheets.push(style)
})
}`
  return { tag: 'script', attrs: { nonce: NONCE }, children, injectTo: 'head' }
}
