/**
 * Answers with one file of a page. The package `send` does ranges and streaming; it has no compression or memory.
 * sirv ends the process with ENOENT if a build has deleted a file, and answers `bytes=-3` with the first four bytes.
 */
import { createReadStream } from 'node:fs'
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http'
import { basename, dirname } from 'node:path'
import { pipeline } from 'node:stream'
import { createGzip } from 'node:zlib'
import { acceptsEncoding } from '@tickmesh/server/internal'
import { digestOf, type PageFile, stampOf } from './page-files.ts'

/** Compressing takes CPU time from the matches. While this many files are compressed, others are sent as they are. */
const MAX_ZIPPING = 2
let zipping = 0

/**
 * `policy` stands for the page's headers. It is part of the ETag, because after a 304 a browser keeps headers that the
 * server no longer sends. Returns false, without an answer, if the file is gone.
 */
export function sendFile(request: IncomingMessage, response: ServerResponse, file: PageFile, policy: string): boolean {
  const stamp = stampOf(file.path)
  const hasChanged = stamp !== file.stamp && !file.isHashed
  const isOnDisk = stamp !== undefined && !(hasChanged && file.isCode && file.kept !== undefined)
  const isReplaced = isOnDisk && hasChanged
  const wantsPart = isOnDisk && request.headers.range !== undefined
  const kept = isReplaced || wantsPart ? undefined : file.kept
  if (kept === undefined && !isOnDisk) return false

  const brotli = !isReplaced && !wantsPart && acceptsEncoding(request.headers, 'br') ? file.brotli : undefined
  const canZip = file.compresses && !wantsPart && (kept !== undefined || zipping < MAX_ZIPPING)
  const isZipped = canZip && acceptsEncoding(request.headers, 'gzip')
  const encoding = brotli === undefined ? isZipped && 'gzip' : 'br'
  const version = digestOf([policy, isReplaced ? stamp : file.digest])
  response.setHeader('ETag', `"${version}${encoding ? `-${encoding}` : ''}"`)
  response.setHeader('Cache-Control', file.isHashed ? 'public, max-age=31536000, immutable' : 'no-cache')
  response.setHeader('Accept-Ranges', 'bytes')
  if (file.compresses) response.appendHeader('Vary', 'Accept-Encoding')
  // Proxies that compress make the ETag weak, or add to it.
  if (request.headers['if-none-match']?.includes(version) === true || request.headers['if-none-match'] === '*') {
    response.writeHead(304).end()
    return true
  }
  response.setHeader('Content-Type', file.type)
  if (encoding) response.setHeader('Content-Encoding', encoding)
  const answer = (body: Buffer) =>
    response.writeHead(200, { 'Content-Length': body.length }).end(request.method === 'HEAD' ? undefined : body)
  if (brotli !== undefined) answer(brotli)
  else if (kept !== undefined && isZipped)
    kept
      .zipped()
      .then(answer)
      .catch(() => response.destroy())
  else if (kept !== undefined) answer(kept.plain)
  else if (isZipped) streamZipped(request, response, file.path)
  else stream(request, response, file.path).catch(() => response.destroy())
  return true
}

async function stream(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
  const { default: send } = await import('send')
  // Dates are no proof of a version: builds and images may give all files the same.
  const options = { root: dirname(path), etag: false, lastModified: false, cacheControl: false }
  send(request, `/${encodeURIComponent(basename(path))}`, options)
    .on('error', ({ status = 500 }: { status?: number }) => {
      if (response.headersSent) response.destroy()
      else sendText(response, status, `${STATUS_CODES[status]}\n`)
    })
    .pipe(response)
}

function streamZipped(request: IncomingMessage, response: ServerResponse, path: string): void {
  if (request.method === 'HEAD') return void response.end()
  zipping++
  // After an error, `pipeline` has closed the connection.
  pipeline(createReadStream(path), createGzip({ level: 1 }), response, () => zipping--)
}

export function sendText(response: ServerResponse, status: number, text: string): void {
  // Some caches keep a 404 for minutes, while the file may exist soon.
  response.setHeader('Cache-Control', 'no-store')
  response.removeHeader('ETag')
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', 'Content-Length': Buffer.byteLength(text) })
  response.end(response.req.method === 'HEAD' ? undefined : text)
}
