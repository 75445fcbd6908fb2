/** Sends each message as one line of JSON, with the same `send` and `message` as Node's channel between processes. */
import { EventEmitter } from 'node:events'
import type { Duplex } from 'node:stream'
import { isRecord, parseJson } from '@tickmesh/shared/internal'

export class LineChannel extends EventEmitter {
  readonly #stream: Duplex

  /** Destroys the stream if it fails, or if a line is no object with a type `t`. */
  constructor(stream: Duplex) {
    super()
    this.#stream = stream.on('error', () => stream.destroy())
    let begun = ''
    stream.setEncoding('utf8').on('data', (text: string) => {
      const lines = text.split('\n')
      lines[0] = begun + lines[0]
      begun = lines.pop() ?? ''
      for (const message of lines.map(parseJson)) {
        if (!isRecord(message) || typeof message.t !== 'string') return void stream.destroy()
        this.emit('message', message)
      }
    })
  }

  send(message: object, sent: (error: Error | null) => void): void {
    this.#stream.write(`${JSON.stringify(message)}\n`, (error) => sent(error ?? null))
  }
}
