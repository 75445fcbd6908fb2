/** Stands in for the sidecar of Agones, as its documents describe the REST interface. */
import { EventEmitter, once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

const STATES: Readonly<Record<string, string>> = {
  '/ready': 'Ready',
  '/allocate': 'Allocated',
  '/shutdown': 'Shutdown',
}

export type Fault = 'hangs' | 'refuses' | 'hangs up' | 'talks nonsense'

export class StandInSidecar {
  state = 'Scheduled'
  fault: Fault | undefined
  port = 0
  /** The paths of all requests, also of those that met a fault. */
  readonly paths: string[] = []
  /** The states that the server has asked for. */
  readonly states: string[] = []
  private readonly events = new EventEmitter()
  private readonly http = createServer((request, response) => void this.answer(request, response))

  /** Listens until the test ends: at any free port, or at the same one as before. */
  async listen(): Promise<this> {
    await once(this.http.listen(this.port, '127.0.0.1'), 'listening')
    this.port = (this.http.address() as AddressInfo).port
    onTestFinished(() => this.close())
    return this
  }

  close(): void {
    this.http.close()
    this.http.closeAllConnections()
  }

  async reaches(state: string): Promise<void> {
    while (this.state !== state) await once(this.events, 'request')
  }

  /** Resolves after this many more reports of health. */
  async pings(count: number): Promise<void> {
    const pings = (): number => this.paths.filter((path) => path === '/health').length
    for (const wanted = pings() + count; pings() < wanted;) await once(this.events, 'request')
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url: path = '' } = request
    const body = await text(request).catch(() => '')
    this.paths.push(path)
    const state = STATES[path]
    if (this.fault !== undefined) misbehave(this.fault, response)
    else if (method === 'GET' && path === '/gameserver')
      response.end(JSON.stringify({ object_meta: { name: 'boats-1', annotations: {} }, status: { state: this.state } }))
    else if (method === 'POST' && body === '{}' && (state !== undefined || path === '/health')) {
      if (state !== undefined) this.states.push(state)
      this.state = state ?? this.state
      response.end('{}')
    } else response.writeHead(404).end()
    this.events.emit('request')
  }
}

function misbehave(fault: Fault, response: ServerResponse): void {
  if (fault === 'refuses') response.writeHead(503).end()
  else if (fault === 'hangs up') response.write('{', () => response.destroy())
  else if (fault === 'talks nonsense') response.end('null')
}
