/** What a character may contain, and its size as JSON. Data that would not come back the same from JSON is refused. */
import { NetError } from '@tickmesh/shared'
import { utf8Length } from '@tickmesh/shared/internal'
import type { DataFormat } from '../../room/drafts/data-format.ts'
import { MAX_BYTES } from './saved-fields.ts'

export const CHARACTER_FORMAT: DataFormat = {
  name: 'character',
  measure: {
    leaf: (value) => (typeof value === 'string' ? utf8Length(JSON.stringify(value)) : String(value).length),
    key: (key) => utf8Length(JSON.stringify(key)) + ':'.length,
    // Two brackets, and the commas between the items.
    frame: (count) => 2 + Math.max(0, count - 1),
  },
  isSent: false,
  maxBytes: MAX_BYTES,
  maxValues: Number.POSITIVE_INFINITY,
  tooLarge: (problem) => new NetError('TOO_LARGE', problem, `Save at most ${MAX_BYTES} bytes of JSON.`),
}

/** A stored character may be this many times as large as a change may make it. It must fit a message of 264 kB to a standby. */
export const LOADING_SLACK = 4
