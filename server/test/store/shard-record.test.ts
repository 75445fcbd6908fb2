import { expect, it } from 'vitest'
import { recordOf, type ShardReport, withReport } from '../../src/store/shard-record.ts'

const shard = (name: string, life: string, more = {}) => ({
  cluster: 'eu',
  name,
  life,
  generation: 2,
  since: 1,
  ...more,
})
const SELF = shard('a', 'a1')

function after(listed: ReturnType<typeof shard>[], report: Partial<ShardReport> = {}, oldestMs: number | null = 900) {
  const answer = { record: recordOf(listed).record, newestMs: 1_000, oldestMs }
  const list = withReport(answer, { self: SELF, number: 5, lives: ['a1'], journals: 'settled', ...report })
  return list.map(({ life, untilMs }) => (untilMs === undefined ? life : `${life} until ${untilMs}`))
}

it('a shard lists itself, and stays listed until it stops without a journal', () => {
  expect([after([]), after([SELF]), after([SELF], { journals: 'none' })]).toEqual([['a1'], ['a1'], []])
})

it('a shard that is no longer a member is absent, also after a restart of all', () => {
  const listed = [shard('b', 'b1'), shard('c', 'c1', { generation: 1, since: 9 }), shard('d', 'd1', { untilMs: 950 })]
  expect(after(listed)).toEqual(['b1 until 16000', 'c1 until 16000', 'd1 until 950', 'a1'])
})

it("a shard says nothing about a later membership, or another region's cluster", () => {
  expect(after([shard('b', 'b1', { since: 6 }), shard('a', 'x1', { cluster: 'us' })])).toEqual(['b1', 'x1', 'a1'])
})

it('a shard that is back stays absent until its journals have resumed or ended', () => {
  const listed = [shard('a', 'a0', { untilMs: 950 })]
  expect([after(listed, { journals: 'stored' }), after(listed)]).toEqual([['a0 until 950', 'a1'], ['a1']])
})

it('an absent shard is forgotten once no match can be on its disk alone', () => {
  const listed = [SELF, shard('b', 'b1', { untilMs: 950 })]
  expect([after(listed, {}, 951), after(listed, {}, null)]).toEqual([['a1'], ['a1']])
})
