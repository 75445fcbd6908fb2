/** What a browser runs. The test passes the tape as JSON, with its bytes in base64. */
import { physicsReady } from 'tickmesh'
import { recompute } from './recompute.ts'

await physicsReady()

const bytesOf = (base64: string) => Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0))

export function recomputeTape(dimensions: 2 | 3, json: string, variant = {}): string {
  const { head, keyframe, records } = JSON.parse(json)
  const tape = { head, keyframe: bytesOf(keyframe), records: records.map(bytesOf) }
  const { whole, rolledBack } = recompute(dimensions, tape, undefined, variant)
  return JSON.stringify({ whole, rolledBack })
}

globalThis.recomputeTape = recomputeTape
