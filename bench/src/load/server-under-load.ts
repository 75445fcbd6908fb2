/** Starts a server of the load bench in a child process and asks it for measurements. */
import { Child } from '../child.ts'
import { buildOurs } from './build-servers.ts'
import type { ServerFigures, ServerKind, ServerOrder, ServerReport, ServerSetup, Transport } from './messages.ts'

let built: Promise<URL> | undefined

export class ServerUnderLoad {
  readonly kind: ServerKind
  readonly port: number
  private readonly child: Child<ServerOrder, ServerReport>

  private constructor(kind: ServerKind, port: number, child: Child<ServerOrder, ServerReport>) {
    this.kind = kind
    this.port = port
    this.child = child
  }

  static async start(
    kind: ServerKind,
    hz: number,
    transport: Transport,
    extraFlags: readonly string[] = [],
  ): Promise<ServerUnderLoad> {
    built ??= buildOurs()
    const script = new URL('server-process.js', await built)
    const setup: ServerSetup = { kind, hz, transport }
    const child = new Child<ServerOrder, ServerReport>('server', script, setup, false, extraFlags)
    const { port } = await child.ask('listening')
    return new ServerUnderLoad(kind, port, child)
  }

  collectGarbage(): void {
    this.child.order({ order: 'collect' })
  }

  startMeasuring(): void {
    this.child.order({ order: 'start' })
  }

  async figures(): Promise<ServerFigures> {
    return (await this.child.ask('figures', { order: 'tell' })).figures
  }

  stop(): Promise<void> {
    return this.child.stop({ order: 'stop' })
  }
}
