/** The REST interface of Agones' sidecar, which runs in the same pod: https://agones.dev/site/docs/guides/client-sdks/rest/ */
import { request } from 'node:http'
import type { DesiredState, GameServer } from './allocation.ts'

const TIMEOUT_MS = 1_500
/** Kubernetes allows 256 kB of annotations, which are most of an answer. */
const MAX_ANSWER_LENGTH = 1_000_000

interface GameServerJson {
  readonly object_meta?: { readonly annotations?: Readonly<Record<string, string>> }
  readonly status?: { readonly state?: unknown }
}

/** Each call rejects if the sidecar refuses, does not answer in time, or `signal` aborts. */
export class Sidecar {
  readonly port: number

  constructor(port: number) {
    this.port = port
  }

  async tell(what: DesiredState | 'health' | 'shutdown', signal?: AbortSignal): Promise<void> {
    await this.ask('POST', `/${what}`, signal)
  }

  async gameServer(signal: AbortSignal): Promise<GameServer> {
    const json: GameServerJson | null = JSON.parse(await this.ask('GET', '/gameserver', signal))
    const state = json?.status?.state
    if (typeof state !== 'string') throw new Error('the answer to /gameserver has no state')
    return { state, lastAllocated: json?.object_meta?.annotations?.['agones.dev/last-allocated'] }
  }

  /** Does not use `fetch`, whose first call loads so much code that ticks would be late. */
  private ask(method: 'GET' | 'POST', path: string, signal: AbortSignal | undefined): Promise<string> {
    return new Promise((resolve, reject) => {
      const headers = { 'Content-Type': 'application/json' }
      const asking = request({ host: '127.0.0.1', port: this.port, method, path, headers, signal, agent: false })
      const fail = (error: Error): void => {
        reject(error)
        asking.destroy()
      }
      const timer = setTimeout(() => fail(new Error(`${path} got no answer within ${TIMEOUT_MS} ms`)), TIMEOUT_MS)
      asking.on('close', () => clearTimeout(timer)).on('error', fail)
      asking.on('response', (answer) => {
        let text = ''
        answer.setEncoding('utf8').on('error', fail)
        answer.on('data', (part: string) => {
          text += part
          if (text.length > MAX_ANSWER_LENGTH) fail(new Error(`the answer to ${path} is too long`))
        })
        answer.on('end', () => {
          if (answer.statusCode === 200) resolve(text)
          else fail(new Error(`${path} got the status ${answer.statusCode}`))
        })
      })
      asking.end(method === 'POST' ? '{}' : undefined)
    })
  }
}
