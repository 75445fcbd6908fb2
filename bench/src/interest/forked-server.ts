/** Starts the server of the interest bench in a child process and asks it for measurements. */
import { Child } from '../child.ts'
import { buildInterestServer } from '../load/build-servers.ts'
import type { ServerFigures, ServerOrder, ServerPlan, ServerReport, Truth } from './messages.ts'

/** The server runs as compiled JavaScript, like a game in production. Under tsx, typed arrays are slower. */
let built: Promise<URL> | undefined

export class ForkedServer {
  readonly port: number
  private readonly child: Child<ServerOrder, ServerReport>

  private constructor(port: number, child: Child<ServerOrder, ServerReport>) {
    this.port = port
    this.child = child
  }

  static async start(plan: ServerPlan, extraFlags: readonly string[] = []): Promise<ForkedServer> {
    built ??= buildInterestServer()
    const script = new URL('server-process.js', await built)
    const child = new Child<ServerOrder, ServerReport>('server', script, plan, false, extraFlags)
    const { port } = await child.ask('listening')
    return new ForkedServer(port, child)
  }

  startMeasuring(): void {
    this.child.order('start')
  }

  async figures(): Promise<ServerFigures> {
    return (await this.child.ask('figures', 'tell')).figures
  }

  async truth(): Promise<Truth> {
    return (await this.child.ask('truth', 'truth')).truth
  }

  stop(): Promise<void> {
    return this.child.stop('stop')
  }
}
