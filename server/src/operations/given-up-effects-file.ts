/** Keeps the effects that a server gives up in a private file, whole. The log removes whatever looks like a secret. */
import { appendFileSync, mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { messageOf } from '@tickmesh/shared/internal'
import type { Log } from '../log/log-line.ts'
import { lostEffectOf } from '../room/effects/side-effect-errors.ts'

/** A full file takes no more. Deleting its oldest lines would lose what no one has applied yet. */
const MAX_BYTES = 268_435_456

/** Writes synchronously, because the process often exits next. The shards of a machine may share the file. */
export function keepingGivenUpEffects(log: Log, file: string): Log {
  const path = resolve(file)
  return (line) => {
    const effect = lostEffectOf(line)
    if (effect === undefined) return log(line)
    let where = `It is kept whole in ${path}.`
    try {
      append(path, JSON.stringify({ time: new Date().toISOString(), event: line.event, room: line.room, ...effect }))
    } catch (error) {
      where = `It cannot be kept in ${path}: ${messageOf(error)}.`
    }
    log({ ...line, message: line.message.replace(' Its data: ', () => ` ${where} Its data: `) })
  }
}

function append(path: string, json: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) >= MAX_BYTES)
    throw new Error(`the file has ${MAX_BYTES / 2 ** 20} MiB. Apply its effects, and delete it`)
  appendFileSync(path, `${json}\n`, { mode: 0o600 })
}
