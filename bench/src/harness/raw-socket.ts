/**
 * A minimal WebSocket client for loopback connections. It needs much less CPU time than a full client, so that players
 * on one core can keep one core of the server busy.
 */
import { randomBytes } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { FrameScanner, type ScannerHost } from './frame-scanner.ts'

/** All sockets read into this buffer. Received bytes must be handled before the next read overwrites them. */
const readingBuffer = Buffer.allocUnsafeSlow(64 * 1024)
const HEADER_BYTES = 6
const MASK = [0x5a, 0x13, 0xc4, 0x77] as const
const scratch = Buffer.allocUnsafeSlow(256)
const HEADERS_END = '\r\n\r\n'

export class RawSocket {
  private readonly socket: Socket
  private readonly scanner: FrameScanner
  private headers: string | undefined = ''
  private readonly onOpen: () => void
  private readonly host: ScannerHost
  private ended = false

  /** `onOpen` is called once, before the first message. With the `certificate` of `localhost`, the socket uses TLS. */
  constructor(port: number, path: string, host: ScannerHost, onOpen: () => void, certificate?: string) {
    this.host = host
    this.onOpen = onOpen
    this.scanner = new FrameScanner(host)
    const onread = {
      buffer: readingBuffer,
      callback: (length: number, buffer: Uint8Array) => {
        this.read(buffer.subarray(0, length))
        return true
      },
    }
    const address = { port, host: '127.0.0.1', onread }
    const name = certificate === undefined ? address.host : 'localhost'
    this.socket =
      certificate === undefined ? connect(address) : connectTls({ ...address, servername: name, ca: certificate })
    this.socket.setNoDelay()
    this.socket.on('error', (error) => this.end(error.message))
    this.socket.on('close', () => this.end('the connection closed without a reason. Look at the output of the server.'))
    const key = randomBytes(16).toString('base64')
    this.socket.write(
      `GET ${path} HTTP/1.1\r\nHost: ${name}:${port}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: ${key}\r\nSec-WebSocket-Version: 13${HEADERS_END}`,
    )
  }

  private read(bytes: Uint8Array): void {
    if (this.headers === undefined) return this.scanner.read(bytes)
    this.headers += Buffer.from(bytes).toString('latin1')
    const end = this.headers.indexOf(HEADERS_END)
    if (end < 0) return
    if (!this.headers.startsWith('HTTP/1.1 101')) return this.end(this.headers.slice(0, 40))
    const rest = Buffer.from(this.headers.slice(end + HEADERS_END.length), 'latin1')
    this.headers = undefined
    this.onOpen()
    if (rest.length > 0) this.scanner.read(rest)
  }

  /** Sends a message of at most 125 bytes. */
  private sendShort(bytes: Uint8Array, length: number): void {
    scratch[0] = 0x82
    scratch[1] = 0x80 | length
    for (let i = 0; i < 4; i++) scratch[2 + i] = MASK[i] ?? 0
    for (let i = 0; i < length; i++) scratch[HEADER_BYTES + i] = (bytes[i] ?? 0) ^ (MASK[i & 3] ?? 0)
    // Writes a string, because it is cheaper than the object that `scratch.subarray()` would create for each message.
    this.socket.write(scratch.toString('latin1', 0, HEADER_BYTES + length), 'latin1')
  }

  /** Sends a message of any length below 64 KiB. */
  send(bytes: Uint8Array, length = bytes.length): void {
    if (length < 126) return this.sendShort(bytes, length)
    const frame = Buffer.alloc(8 + length)
    frame[0] = 0x82
    frame[1] = 0x80 | 126
    frame.writeUInt16BE(length, 2)
    frame.set(MASK, 4)
    for (let i = 0; i < length; i++) frame[8 + i] = (bytes[i] ?? 0) ^ (MASK[i & 3] ?? 0)
    this.socket.write(frame)
  }

  /** Ends the connection without calling `onEnd`. */
  destroy(): void {
    this.ended = true
    this.socket.destroy()
  }

  private end(why: string): void {
    if (this.ended) return
    this.destroy()
    this.host.onEnd(why)
  }
}
