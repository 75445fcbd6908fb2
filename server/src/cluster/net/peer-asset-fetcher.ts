/**
 * Gets files of the game's page from other shards. While a cluster gets a new version, a proxy may take `index.html` from
 * a shard with one build, and ask a shard with another build for the scripts that it names.
 *
 * Files that never change are kept in memory, because many pages load in the same moment. The oldest are dropped first.
 */
import { once } from 'node:events'
import { type IncomingMessage, request, type ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Member } from '../../core/membership.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { acceptsEncoding } from '../../transport/accepts-encoding.ts'
import { answerPlainly } from '../../transport/listener.ts'

/** The most shards that are asked for one file. */
const MAX_ASKED = 4
/** The most files that this shard looks for at a time. Requests for further ones get 503. */
const MAX_SEARCHES = 256
/** The most bytes of files that are kept. No larger file is passed on. */
const MAX_KEPT_BYTES = 67_108_864
const ANSWER_MS = 5_000
const NOT_STORED = { 'Cache-Control': 'no-store' }
const PASSED_ON = new Set([
  'access-control-allow-origin',
  'cache-control',
  'content-encoding',
  'content-type',
  'etag',
  'vary',
])
/** A page keeps all its headers except the ones listed here, so that its security policy still applies. */
const OF_CONNECTION = new Set(['connection', 'content-length', 'date', 'keep-alive', 'transfer-encoding'])

interface Wanted {
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  passesOn(header: string): boolean
}

interface PageFile {
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

export interface PeerAssetFetcherOptions {
  readonly others: () => readonly Pick<Member, 'address' | 'since' | 'draining'>[]
  /** Connects to a shard's cluster port, or rejects. */
  readonly open: (address: ClusterAddress) => Promise<Duplex>
}

export class PeerAssetFetcher {
  readonly #options: PeerAssetFetcherOptions
  /** Downloads in progress, by URL and encoding. Further requests for the same file share the download. */
  readonly #coming = new Map<string, Promise<PageFile | undefined>>()
  readonly #kept = new Map<string, PageFile>()
  #keptBytes = 0

  constructor(options: PeerAssetFetcherOptions) {
    this.#options = options
  }

  /** Answers with the file of another shard, or with 404 if none has it. */
  async answer({ method, url = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    const isFile = method === 'GET' || method === 'HEAD'
    const encoding = encodingOf(headers)
    const key = `${encoding} ${url}`
    const passesOn = (header: string) => PASSED_ON.has(header)
    const wanted = { path: url, headers: { host: 'shard', 'accept-encoding': encoding }, passesOn }
    const kept = this.#kept.get(key)
    if (kept === undefined && !this.#coming.has(key) && this.#coming.size >= MAX_SEARCHES)
      return answerPlainly(response, { status: 503, text: 'The server is busy. Try again in a second.' }, NOT_STORED)
    const file = kept ?? (isFile ? await this.#fetched(key, wanted, this.#options.others()) : undefined)
    if (file === undefined) return answerPlainly(response, { status: 404, text: 'Not found' }, NOT_STORED)
    response.writeHead(200, { ...file.headers, 'Content-Length': file.body.length })
    response.end(method === 'HEAD' ? undefined : file.body)
  }

  /**
   * If the request is for an HTML page, answers with that of one of `shards` that does not drain. Returns whether it has
   * answered.
   */
  async sendPage(
    { method, url = '', headers }: IncomingMessage,
    response: ServerResponse,
    shards = this.#options.others(),
  ): Promise<boolean> {
    const { host = 'shard', accept = '' } = headers
    const isPage = accept.includes('text/html') || /^[^?]*(\/|\.html)(\?|$)/.test(url)
    if (method !== 'GET' || !isPage || this.#coming.size >= MAX_SEARCHES) return false
    const asked = { host, accept: 'text/html', 'accept-encoding': encodingOf(headers) }
    const wanted = { path: url, headers: asked, passesOn: (header: string) => !OF_CONNECTION.has(header) }
    const staying = shards.filter(({ draining }) => !draining)
    const page = await this.#fetched(JSON.stringify([url, asked]), wanted, staying)
    if (page === undefined) return false
    response.writeHead(200, { ...page.headers, 'Content-Length': page.body.length }).end(page.body)
    return true
  }

  #fetched(
    key: string,
    wanted: Wanted,
    shards: ReturnType<PeerAssetFetcherOptions['others']>,
  ): Promise<PageFile | undefined> {
    const coming = this.#coming.get(key)
    if (coming !== undefined) return coming
    const asked = likely(shards).map(({ address }) => this.#ask(address, wanted))
    const file = Promise.any(asked)
      .catch(() => undefined)
      .then((found) => {
        this.#coming.delete(key)
        if (found?.headers['cache-control']?.includes('immutable') === true && !this.#kept.has(key))
          this.#keep(key, found)
        return found
      })
    this.#coming.set(key, file)
    return file
  }

  #keep(key: string, file: PageFile): void {
    this.#kept.set(key, file)
    this.#keptBytes += file.body.length
    for (const [oldest, { body }] of this.#kept) {
      if (this.#keptBytes <= MAX_KEPT_BYTES) break
      this.#kept.delete(oldest)
      this.#keptBytes -= body.length
    }
  }

  /** Rejects if that shard does not have the file. */
  async #ask(address: ClusterAddress, { path, headers, passesOn }: Wanted): Promise<PageFile> {
    const stream = await this.#options.open(address)
    try {
      const asking = request({
        createConnection: () => stream,
        path,
        headers,
        signal: AbortSignal.timeout(ANSWER_MS),
      })
      // `once` hears only errors before the answer begins. Later ones also end the answer itself.
      asking.on('error', () => {}).end()
      const [answer]: IncomingMessage[] = await once(asking, 'response')
      if (answer?.statusCode !== 200) throw new Error(`the shard answered ${answer?.statusCode}`)
      return await read(answer, passesOn)
    } finally {
      stream.destroy()
    }
  }
}

/** The other shard chooses among these. It may have no copy in Brotli. */
function encodingOf(headers: IncomingMessage['headers']): string {
  return (['br', 'gzip'] as const).filter((name) => acceptsEncoding(headers, name)).join(', ') || 'identity'
}

async function read(answer: IncomingMessage, passesOn: Wanted['passesOn']): Promise<PageFile> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of answer) {
    chunks.push(chunk)
    length += chunk.length
    if (length > MAX_KEPT_BYTES) throw new Error(`the file has more than ${MAX_KEPT_BYTES} bytes`)
  }
  const headers = Object.entries(answer.headers).flatMap(([name, value]) =>
    passesOn(name) ? [[name, String(value)]] : [],
  )
  return { headers: Object.fromEntries(headers), body: Buffer.concat(chunks) }
}

/**
 * Returns the shards to ask: the oldest, which have the old build, and the newest, which have the new one.
 */
function likely(others: ReturnType<PeerAssetFetcherOptions['others']>): ReturnType<PeerAssetFetcherOptions['others']> {
  const byAge = [...others].sort((a, b) => a.since - b.since)
  return byAge.length <= MAX_ASKED ? byAge : [...byAge.slice(0, MAX_ASKED / 2), ...byAge.slice(-MAX_ASKED / 2)]
}
