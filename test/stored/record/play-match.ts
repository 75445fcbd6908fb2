/** Plays a match of three players in virtual time. It uses only what every release since 0.2.0 has. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { cos, SeededRandom, type Shape, sin } from 'tickmesh'
import type { Lab } from 'tickmesh/testing/advanced'
import type { MatchFacts } from '../match-facts.ts'
import { target } from './archive.ts'

/** The first has late presses, and the second loses datagrams. */
const PATHS = [
  { rttMs: 100, jitterMs: 30, loss: 0.04 },
  { rttMs: 70, jitterMs: 30, loss: 0.1, ordered: false },
  { rttMs: 40 },
]
const TURN_MS = 50

/** `record` is the option of a lab. A room that resumes after a throw is not recorded again. */
export function recorder() {
  const parts: Buffer[] = []
  const sink = { write: (bytes: Uint8Array) => void parts.push(Buffer.from(bytes)), end() {} }
  return {
    record: () => (parts.length === 0 ? { sink, startedAt: '' } : undefined),
    recorded: () => Buffer.concat(parts),
  }
}

/** Returns the clients, which stay in the room. */
export async function play(lab: Lab<Shape>, ms: number) {
  const random = new SeededRandom(7)
  const clients = []
  for (const [at, path] of PATHS.entries()) {
    const heading = () => Math.floor(lab.scheduler.now() / 700) * (2 + at)
    const sample = () => ({ move: { x: cos(heading()), y: sin(heading()) } })
    clients.push(await lab.join({ path, sample }))
  }
  for (let playedMs = 0; playedMs < ms; playedMs += TURN_MS) {
    for (const client of clients) {
      if (random.next() < 0.12) client.press('act' as never)
      if (random.next() < 0.12) client.press('jump' as never)
    }
    await lab.run(TURN_MS)
  }
  return clients
}

export function storeMatch(name: string, files: Iterable<[string, Uint8Array]>, facts: MatchFacts): void {
  const folder = join(target, 'matches', name)
  mkdirSync(folder, { recursive: true })
  for (const [file, bytes] of files) {
    // A crash file is compressed already.
    if (file.endsWith('.crash')) writeFileSync(join(folder, file), bytes)
    else writeFileSync(join(folder, `${file}.gz`), gzipSync(bytes))
  }
  writeFileSync(join(folder, 'facts.json.gz'), gzipSync(JSON.stringify(facts)))
}
