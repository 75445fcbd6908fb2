/** A player with a real WebSocket, which decodes and acknowledges every frame. */
import { type CompiledGame, type Link, type LinkReceiver, SNAPSHOT, TAGGED_SNAPSHOT } from '@tickmesh/shared/internal'
import { WebSocket } from 'ws'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { RawClient } from '../../../server/test/raw-client.ts'

/** How many ticks the player's inputs are ahead of the newest snapshot. */
const LEAD_TICKS = 8

export class Player {
  readonly client: RawClient
  /** The first error, for example from a frame that cannot be decoded. */
  problem: unknown
  private readonly ws: WebSocket

  private constructor(game: CompiledGame, ws: WebSocket) {
    this.ws = ws
    let handler: LinkReceiver | undefined
    const link: Link = {
      ordered: true,
      bufferedBytes: 0,
      send: (_, bytes) => ws.readyState === WebSocket.OPEN && ws.send(bytes),
      attach(to) {
        handler = to
      },
      close: () => ws.close(),
    }
    this.client = new RawClient(game, link)
    ws.on('error', () => {})
    ws.on('message', (data: Buffer) => {
      try {
        handler?.onMessage('reliable', new Uint8Array(data))
        if (data[0] === SNAPSHOT || data[0] === TAGGED_SNAPSHOT) this.client.input(this.client.newest + LEAD_TICKS, [0])
      } catch (error) {
        this.problem ??= error
      }
    })
  }

  /** Joins a room, and resolves once frames arrive. */
  static async join(game: CompiledGame, url: string, hello: object): Promise<Player> {
    const player = await Player.dial(game, url, hello)
    await eventually('frames', () => player.frames > 3)
    return player
  }

  static async dial(game: CompiledGame, url: string, hello: object): Promise<Player> {
    const ws = new WebSocket(url)
    const player = new Player(game, ws)
    await eventually('a connection', () => ws.readyState === WebSocket.OPEN)
    player.client.hello(hello)
    return player
  }

  get frames(): number {
    return this.client.heads.length
  }

  get isClosed(): boolean {
    return this.ws.readyState === WebSocket.CLOSED
  }

  heard(kind: string): boolean {
    return this.client.of('notice').some((notice) => notice.kind === kind)
  }

  get refused(): string | undefined {
    return this.client.of('refused')[0]?.code
  }
}
