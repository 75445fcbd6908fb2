/** A test client over a real WebSocket. It keeps all control messages, and counts frames. */
import {
  CONTROL,
  type CompiledGame,
  decodeControl,
  PROTOCOL_VERSION,
  packControl,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { WebSocket } from 'ws'

type Message = Readonly<Record<string, unknown>>

export class SocketPeer {
  readonly messages: Message[] = []
  readonly ws: WebSocket
  readonly closed: Promise<{ code: number; text: string }>
  private frameCount = 0
  private readonly waiting = new Set<() => void>()

  private constructor(ws: WebSocket) {
    this.ws = ws
    this.closed = new Promise((resolve) => {
      ws.on('close', (code, text) => resolve({ code, text: text.toString() }))
    })
    ws.on('error', () => {})
    ws.on('message', (data: Buffer) => this.take(data))
  }

  static connect(url: string, headers: Record<string, string> = {}): Promise<SocketPeer> {
    const ws = new WebSocket(url, { headers })
    const peer = new SocketPeer(ws)
    return new Promise((resolve, reject) => {
      ws.once('open', () => resolve(peer))
      ws.once('error', reject)
    })
  }

  /** Connects and sends a hello. Resolves when the server has welcomed or refused the client. */
  static async join(url: string, game: CompiledGame, more: object = {}): Promise<SocketPeer> {
    const peer = await SocketPeer.connect(url)
    peer.say({
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: game.id,
      schema: game.schemaHash,
      ...more,
    })
    await peer.until(() => peer.messages.some(({ t }) => t === 'welcome' || t === 'refused'))
    return peer
  }

  say(message: object): void {
    this.ws.send(packControl(message))
  }

  sendRaw(bytes: Uint8Array): void {
    this.ws.send(bytes)
  }

  /** Resolves with the first control message of this type (and kind). If it has arrived already, resolves at once. */
  async next(t: string, kind?: string): Promise<Message> {
    const isIt = (message: Message): boolean => message.t === t && (kind === undefined || message.kind === kind)
    await this.until(() => this.messages.some(isIt))
    return this.messages.find(isIt) ?? {}
  }

  /** Resolves when this many more frames have arrived. */
  frames(count: number): Promise<void> {
    const wanted = this.frameCount + count
    return this.until(() => this.frameCount >= wanted)
  }

  /** Resolves when the condition holds, or when the connection ends. */
  private until(isSo: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (!isSo() && this.ws.readyState <= WebSocket.OPEN) return
        this.waiting.delete(look)
        resolve()
      }
      this.waiting.add(look)
      this.ws.once('close', look)
      look()
    })
  }

  private take(data: Buffer): void {
    if (data[0] === SNAPSHOT) this.frameCount++
    else if (data[0] === CONTROL) {
      const decoded = decodeControl(new Uint8Array(data.subarray(1)))
      if (decoded.ok) this.messages.push(decoded.value as Message)
    }
    for (const look of [...this.waiting]) look()
  }
}
