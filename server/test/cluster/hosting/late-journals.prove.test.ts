/** Tests what becomes of the journal of a shard that joins after the others have restarted without it. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { MATCH_HISTORY } from '../../../src/journal/file-names.ts'
import { REAL_DISK } from '../../../src/journal/file-system.ts'
import { MAX_FACTS, MatchHistory } from '../../../src/journal/match-history.ts'
import { MatchHistoryFile } from '../../../src/journal/match-history-file.ts'
import { unpackHead } from '../../../src/room/backup/keyframe-header.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { RestartedShard, RestartRig, savedMatch, type Version } from './restart-rig.ts'

const SAVED = savedMatch(60)
const MATCH = (unpackHead(SAVED.keyframe.about)?.publicSeed ?? 0) >>> 0
/** Later than the epoch of `SAVED`, and earlier than the restart. */
const CONTINUED = { id: 'main', epoch: { generation: 1, view: 4, k: 0 }, match: MATCH }

/** Three shards have restarted, and a fourth will join them with the journal of the room `main`. */
function restartWithoutOne() {
  const payouts: string[] = []
  const histories = [0, 1, 2, 3].map(() => new MatchHistory())
  const versionOf = (index: number): Version => ({
    game: makeWalkers(),
    rules: {
      ...walkerRules,
      onDispose: (room: { effect(name: string): void }) => room.effect('pay'),
      effects: { pay: ({ id }: { id: string }) => void payouts.push(id) },
    },
    rebalance: false,
    options: () => ({ seed: 100 + index }),
    hosting: () => ({ history: histories[index] }),
  })
  const rig = new RestartRig(0, [0, 1, 2].map(versionOf))
  rig.run(5_000)

  async function bootLate() {
    const late = new RestartedShard(rig, 'shard-3', 0, versionOf(3))
    late.journals.put('main', SAVED)
    for (let quarter = 0; quarter < 40; quarter++) {
      rig.run(250)
      late.rooms.list()
      await Promise.resolve()
    }
    const matches = [...rig.shards, late].flatMap(({ server }) => server.host.runner.rooms.get('main')?.match ?? [])
    return { late, running: matches.map(({ seeds }) => seeds.publicSeed >>> 0) }
  }
  return { rig, histories, payouts, bootLate }
}

it('a late journal resumes if the name of its room is free', async () => {
  const { payouts, bootLate } = restartWithoutOne()
  const { running } = await bootLate()
  expect([running, payouts]).toEqual([[MATCH], []])
})

it('a late journal whose room has a new match ends with its hooks, once, and the new match continues', async () => {
  const { rig, payouts, bootLate } = restartWithoutOne()
  rig.ask(0, 'main', [])
  rig.run(300)
  // A room that no one joins would close.
  rig.shards.find(({ rooms }) => rooms.epochOf('main') !== undefined)?.server.join()
  const { late, running } = await bootLate()
  expect(running).toEqual([expect.not.toBeOneOf([MATCH])])
  expect(payouts).toEqual([expect.stringContaining(MATCH.toString(16))])
  expect(late.notes.filter((note) => note.startsWith('room-displaced'))).toHaveLength(1)
  expect(late.journals.unused).toEqual([])
})

it.each([0, 1, 2])(
  'a late journal is deleted without a payout if shard %i knows that its match has continued',
  async (index) => {
    const { histories, payouts, bootLate } = restartWithoutOne()
    histories[index]?.add(CONTINUED)
    const { late, running } = await bootLate()
    expect([running, payouts, late.journals.found, late.journals.unused]).toEqual([[], [], [], []])
  },
)

it('a full history forgets its older half', () => {
  const history = new MatchHistory()
  for (let match = 0; match <= MAX_FACTS; match++)
    history.add({ id: 'main', epoch: { generation: 2, view: match, k: 0 }, match })
  const knows = (match: number) => history.hasContinued({ ...CONTINUED, match })
  expect([0, MAX_FACTS / 2 - 1, MAX_FACTS / 2, MAX_FACTS].map(knows)).toEqual([false, false, true, true])
})

it('the history survives restarts, even if a crash has left half a line in its file', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'history-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const facts = [1, 2, 3, 4].map((match) => ({ ...CONTINUED, match }))
  const open = () => new MatchHistoryFile(dir, REAL_DISK, (_, message) => expect.unreachable(message))
  for (const ofProcess of [facts.slice(0, 2), facts.slice(2)]) {
    const file = open()
    for (const fact of ofProcess) file.history.add(fact)
    await file.close()
    appendFileSync(join(dir, MATCH_HISTORY), '{"id":"ma')
  }
  expect([...open().history.facts]).toEqual(facts)
})
