/**
 * Passes one HTTP answer from Node to uWebSockets.js, as fast as the client reads it. A response of uWebSockets.js
 * throws if it is used after its end, so this class never does that.
 */
import { type IncomingMessage, STATUS_CODES } from 'node:http'
import { pipeline, Writable } from 'node:stream'
import type { Refusal } from './listener.ts'
import type { UwsResponse } from './uws-module.ts'

/** Headers of Node's answer that the client does not get: uWebSockets.js writes its own. */
const NOT_COPIED = new Set(['connection', 'keep-alive', 'transfer-encoding', 'content-length', 'date'])

/** Longer HTTP answers than this, in bytes, are not sent in one piece, but streamed. */
const MAX_GATHERED_BYTES = 16_384

export function refuse(response: UwsResponse, { status, text }: Refusal): void {
  response.cork(() => {
    response.writeStatus(`${status} ${STATUS_CODES[status] ?? 'Error'}`)
    response.writeHeader('Content-Type', 'text/plain; charset=utf-8')
    response.end(`${text}\n`, true)
  })
}

export class UwsResponseWriter {
  readonly #response: UwsResponse
  readonly #isHead: boolean
  readonly #onOver: () => void
  readonly #onBuffered: (change: number) => void
  #ended = false
  /** Whether the client has got the head of a streamed answer. */
  #began = false
  #bufferedBytes = 0
  /** Sends what waits, when the client has read more. Returns whether all of it is sent. */
  #onWritable: (offset: number) => boolean = () => true

  /**
   * `onOver` is called once, when the answer is complete or was cut. `onBuffered` gets each change, in bytes, of the
   * memory that is kept for a slow reader.
   */
  constructor(response: UwsResponse, isHead: boolean, onOver: () => void, onBuffered: (change: number) => void) {
    this.#response = response
    this.#isHead = isHead
    this.#onOver = onOver
    this.#onBuffered = onBuffered
    response.onAborted(() => this.#end())
  }

  get isOver(): boolean {
    return this.#ended
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes
  }

  /** Sends the answer in one piece if it is short and complete at once. Other answers are streamed. */
  begin(incoming: IncomingMessage): void {
    if (this.#ended) return
    const { statusCode } = incoming
    const length = incoming.headers['content-length']
    const totalBytes = length === undefined ? undefined : Number(length)
    if (this.#isHead || statusCode === 204 || statusCode === 304) {
      incoming.resume()
      return this.#finish(incoming, () => this.#response.endWithoutBody(totalBytes, true))
    }
    let whole: Buffer = Buffer.alloc(0)
    const write = (bytes: Buffer, done: () => void): void => {
      const isWhole = !this.#began && incoming.readableEnded && bytes.length <= MAX_GATHERED_BYTES
      if (!isWhole) return this.#stream(incoming, bytes, totalBytes, done)
      whole = bytes
      done()
    }
    const body = new Writable({
      highWaterMark: MAX_GATHERED_BYTES,
      write: (bytes, _encoding, done) => write(bytes, done),
      writev: (chunks, done) => write(Buffer.concat(chunks.map(({ chunk }) => chunk)), done),
      final: (done) => {
        if (!this.#began) this.#finish(incoming, () => this.#response.end(whole, true))
        else if (totalBytes === undefined) this.#finish(undefined, () => this.#response.end())
        else this.fail()
        done()
      },
    })
    body.cork()
    setImmediate(() => body.uncork())
    pipeline(incoming, body, (error) => {
      if (error) this.fail()
    })
  }

  /** Cuts an answer that has begun. Otherwise the client gets an error. */
  fail(): void {
    if (this.#ended) return
    if (!this.#began) return this.refuse({ status: 502, text: 'The server failed to handle this request. Try again.' })
    this.#response.close()
    this.#end()
  }

  refuse(refusal: Refusal): void {
    if (this.#ended) return
    refuse(this.#response, refusal)
    this.#end()
  }

  /** Calls `done` when the client has read enough for the next bytes. */
  #stream(incoming: IncomingMessage, bytes: Buffer, totalBytes: number | undefined, done: () => void): void {
    if (this.#ended) return
    const response = this.#response
    if (!this.#began) {
      this.#began = true
      // A handler cannot replace itself while it runs, so there is only this handler.
      response.onWritable((offset) => this.#ended || this.#onWritable(offset))
      response.cork(() => {
        this.#writeHead(incoming)
        // For answers in one piece, uWebSockets.js writes this header itself.
        response.writeHeader('Connection', 'close')
      })
    }
    const start = response.getWriteOffset()
    /** Returns false if the client reads too slowly. uWebSockets.js keeps the rest only if the length is unknown. */
    const send = (rest: Buffer): boolean => {
      let isTaken = true
      let isComplete = false
      response.cork(() => {
        if (totalBytes === undefined) isTaken = response.write(rest)
        else [isTaken, isComplete] = response.tryEnd(rest, totalBytes)
      })
      if (isComplete) this.#end()
      return isTaken || isComplete
    }
    if (send(bytes)) return done()
    // What waits may be a small part of a buffer, but keeps the whole buffer in memory. So count all of it.
    this.#buffered(bytes.buffer.byteLength)
    this.#onWritable = (offset) => {
      if (totalBytes !== undefined && !send(bytes.subarray(offset - start))) return false
      this.#onWritable = () => true
      this.#buffered(0)
      done()
      return true
    }
  }

  #writeHead({ statusCode = 500, statusMessage, rawHeaders }: IncomingMessage): void {
    this.#response.writeStatus(`${statusCode} ${statusMessage || STATUS_CODES[statusCode] || 'Unknown'}`)
    for (let n = 0; n + 1 < rawHeaders.length; n += 2) {
      const [name = '', value = ''] = rawHeaders.slice(n, n + 2)
      if (!NOT_COPIED.has(name.toLowerCase())) this.#response.writeHeader(name, value)
    }
  }

  /** `head` has the headers, if the client has not got them yet. */
  #finish(head: IncomingMessage | undefined, end: () => void): void {
    if (this.#ended) return
    this.#response.cork(() => {
      if (head !== undefined) this.#writeHead(head)
      end()
    })
    this.#end()
  }

  #buffered(byteLength: number): void {
    const change = byteLength - this.#bufferedBytes
    this.#bufferedBytes = byteLength
    if (change !== 0) this.#onBuffered(change)
  }

  #end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#buffered(0)
    this.#onOver()
  }
}
