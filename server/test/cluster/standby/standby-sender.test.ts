/** Tests what a room's owner sends to one standby, without rooms or other shards. */
import { describe, expect, it } from 'vitest'
import { ReplicationLog } from '../../../src/cluster/standby/replication-log.ts'
import type { StandbyContext } from '../../../src/cluster/standby/standby-context.ts'
import { CHUNK_BYTES, type StandbyMessage } from '../../../src/cluster/standby/standby-messages.ts'
import { STANDBY_RULES } from '../../../src/cluster/standby/standby-rules.ts'
import { StandbySender } from '../../../src/cluster/standby/standby-sender.ts'

const EPOCH = { generation: 1, view: 1, k: 1 }
const OF_STREAM = { room: 'r', epoch: EPOCH, line: 1 }

function standbyOf(keyframeBytes: number) {
  const log = new ReplicationLog(4)
  const sent: StandbyMessage[] = []
  const context: StandbyContext = {
    options: { life: 'aa', holders: 1, candidates: () => [] },
    rules: STANDBY_RULES,
    callbacks: { heldTo() {}, holdersChanged() {}, openReplica: () => undefined },
    zoneOf: () => 'unknown',
    counts: { bytesSent: 0, bytesReceived: 0, replaced: 0 },
    keyframes: new Map(),
    members: new Set(['aa', 'bb']),
    send: (_to, message) => sent.push(message),
    slackMs: () => 0,
    nextKeyframeSeq: () => 1,
  }
  const standby = new StandbySender(context, { room: 'r', epoch: EPOCH }, log, 'bb', true, 0)
  const none = new Uint8Array(0)
  standby.sendKeyframe({ tick: 4, about: none, journal: new Uint8Array(keyframeBytes), session: none }, 0)
  const got = (bytes: number) => standby.acknowledged({ t: 'got', ...OF_STREAM, bytes }, 10)
  /** What was sent since the last call: the offsets of chunks, and the numbers of ticks. */
  const news = () =>
    sent.splice(0).map((message) => {
      if (message.t === 'hold') return `chunk at ${message.offset / CHUNK_BYTES}`
      return message.t === 'records' ? `${message.records.length / 2} ticks from ${message.from}` : message.t
    })
  return { log, standby, got, news, context }
}

describe('a standby', () => {
  it('gets at most two unacknowledged chunks of the keyframe, and then the ticks after it', () => {
    const { log, standby, got, news } = standbyOf(3 * CHUNK_BYTES)
    expect(news()).toEqual(['chunk at 0', 'chunk at 1'])
    got(CHUNK_BYTES)
    expect(news()).toEqual(['chunk at 2'])
    log.append({ tick: 5, journal: new Uint8Array(9), session: new Uint8Array(1) }, 20)
    got(2 * CHUNK_BYTES)
    got(3 * CHUNK_BYTES)
    expect(news()).toEqual([])
    standby.acknowledged({ t: 'held', ...OF_STREAM, tick: 4, counts: false }, 30)
    expect(news()).toEqual(['1 ticks from 5'])
    expect([standby.tick, standby.lagMs(50)]).toEqual([4, 30])
  })

  it('gets the last chunk again if all chunks have arrived, but not the answer that the copy is complete', () => {
    const { standby, got, news } = standbyOf(2 * CHUNK_BYTES)
    got(2 * CHUNK_BYTES)
    news()
    standby.poll(1_000)
    expect(news()).toEqual(['chunk at 1'])
  })

  it('gets one chunk of an empty keyframe', () => {
    expect(standbyOf(0).news()).toEqual(['chunk at 0'])
  })

  it('is stuck if its first copy makes no progress for three seconds', () => {
    const { standby } = standbyOf(1)
    expect([standby.poll(3_000), standby.poll(3_001)]).toEqual([true, false])
  })

  it('takes a place among the keyframes that are sent to its shard until it has the keyframe', () => {
    const { standby, context } = standbyOf(1)
    expect(context.keyframes.get('bb')).toBe(1)
    standby.acknowledged({ t: 'held', ...OF_STREAM, tick: 4, counts: false }, 10)
    expect(context.keyframes.get('bb')).toBe(0)
  })
})
