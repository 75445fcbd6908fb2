/** Decides which URLs of an app's server belong to a game that is attached to it. The app keeps all others. */
import { asksFor, baseOf, USUAL_PATH } from '../connections/websocket-paths.ts'
import { withoutOrigin } from './listener.ts'

/** The requests of clients and of the doctor, below the game's path. */
const CLIENT_REQUEST = /\/(rtc|origin|visit)$/
/** On a port of its own, the server has these pages at the top. Here they are below the game's path. */
const OPERATOR_PAGE = /^\/(healthz|readyz|metrics|dashboard((\/api)?\/[^/]+)?)(\?|$)/

export class EmbeddedUrlMatcher {
  /** The option `path`, with a slash only at its start. */
  readonly base: string

  constructor(path: string) {
    this.base = baseOf(path)
  }

  /** Returns 0 if the URL is not the game's. If it fits several games, the game with the greatest number gets it. */
  fit(event: 'request' | 'upgrade', given: string): number {
    const url = withoutOrigin(given)
    const [path = ''] = url.split('?', 1)
    if (event === 'upgrade') return this.#fitOfFolder(path.replace(/\/$/, ''))
    if (this.operatorPage(url) !== undefined) return Number.POSITIVE_INFINITY
    const [end, name = ''] = CLIENT_REQUEST.exec(path) ?? []
    if (end === undefined || !asksFor(name, this.base, { url })) return 0
    // The query `tickmesh` tells the request of a client from a request for the app, wherever a proxy has moved it.
    return Math.max(this.#fitOfFolder(path.slice(0, -end.length)), /[?&]tickmesh(&|$)/.test(url) ? 1 : 0)
  }

  /** Returns `/metrics` for `/tickmesh/metrics`; undefined if the URL is no page for operators. */
  operatorPage(given: string): string | undefined {
    const url = withoutOrigin(given)
    const base = this.base || USUAL_PATH
    const rest = url.slice(base.length)
    return url.startsWith(base) && OPERATOR_PAGE.test(rest) ? rest : undefined
  }

  /**
   * A page at `/boats/room/final` that joins at `tickmesh` asks with its own folder in front. Other names are taken only
   * at the exact path, because the app may have an `/api/game` beside the game's `/game`.
   */
  #fitOfFolder(asked: string): number {
    const { base } = this
    if (asked === base) return Number.POSITIVE_INFINITY
    if (!base.endsWith(USUAL_PATH) || !asked.endsWith(USUAL_PATH)) return 0
    const folder = base.slice(0, -USUAL_PATH.length)
    return asked.startsWith(`${folder}/`) ? 2 + folder.length : 0
  }
}
