import { expect, it } from 'vitest'
import type { Answer } from '../../../src/lobby/matchmaking/peer-rpc.ts'
import { A, B, Rig } from './match-rig.ts'

/** Shard B calls shard A, which counts the calls that it carries out. */
function start() {
  const rig = new Rig()
  const counts = { served: 0 }
  const answers: Answer[] = []
  rig.calls.get(A)?.handle('count', (_body, _from, _nowMs, answer) => answer({ ok: true, body: ++counts.served }))
  const ask = (times = 1): void => {
    for (let n = 0; n < times; n++) rig.calls.get(B)?.ask(A, 'count', 0, rig.nowMs, (answer) => answers.push(answer))
  }
  /** A call of a shard that still waits for its very first one. */
  const askUnsettled = (from: string, id: number): void =>
    rig.calls.get(A)?.receive(from, { k: 'call', id, method: 'count', body: 0, oldest: 0, waitMs: 5_000 }, rig.nowMs)
  return { rig, counts, answers, ask, askUnsettled }
}

it('a shard answers 5,000 calls a second of one other shard, for longer than it could remember them all', {
  tags: ['long'],
}, () => {
  const { rig, counts, answers, ask } = start()
  for (let step = 0; step < 210; step++) {
    ask(500)
    rig.settle()
    rig.wait(100)
  }
  expect([counts.served, answers.filter(({ ok }) => ok).length]).toEqual([105_000, 105_000])
})

it('a late copy of a call is not carried out again after its answer was forgotten', () => {
  const { rig, counts, ask } = start()
  ask()
  const late = [...rig.network]
  rig.settle()
  ask()
  rig.settle()
  for (let seconds = 0; seconds < 25; seconds++) {
    rig.wait(1_000)
    rig.network.push(...late)
    rig.settle()
  }
  expect(counts.served).toBe(2)
})

it('a call whose reply was lost gets the same reply, although later calls were answered meanwhile', () => {
  const { rig, answers, ask } = start()
  ask()
  rig.deliver()
  rig.network.length = 0
  ask(2)
  rig.settle()
  rig.wait(1_500)
  rig.settle()
  expect(answers.map((answer) => answer.ok && answer.body)).toEqual([2, 3, 1])
})

it('a shard needs no timer once all calls are forgotten', () => {
  const { rig, ask } = start()
  ask(3)
  rig.settle()
  rig.wait(31_000)
  expect([...rig.calls.values()].map(({ nextMs }) => nextMs)).toEqual([Infinity, Infinity])
})

it('a caller that settles no call gets 100,000 answers in 30 s, then a time to retry, and blocks no other', {
  tags: ['long'],
}, () => {
  const { rig, counts, askUnsettled } = start()
  for (let id = 0; id <= 100_000; id++) askUnsettled(B, id)
  expect(rig.network.at(-1)?.message).toMatchObject({ id: 100_000, code: 'NOT_READY', retryAfterMs: 2_000 })
  askUnsettled(B, 7)
  expect(rig.network.at(-1)?.message).toMatchObject({ id: 7, body: 8 })
  askUnsettled('cccccccccccccccc', 1)
  expect(counts.served).toBe(100_001)
  rig.wait(31_000)
  askUnsettled(B, 100_001)
  expect(counts.served).toBe(100_002)
})
