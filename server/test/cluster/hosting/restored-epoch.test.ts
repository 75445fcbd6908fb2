import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { REAL_DISK } from '../../../src/journal/file-system.ts'
import { RestartJournals } from '../../../src/journal/restart-journals.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { RestartRig, savedMatch } from './restart-rig.ts'

it("a restored room's file has its new epoch before the room acts", () => {
  const dir = mkdtempSync(join(tmpdir(), 'journals-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  // No later write arrives, as if the shard died.
  const disk = { ...REAL_DISK, every: () => () => {}, open: () => new Promise<never>(() => {}) }
  const open = () => new RestartJournals(dir, () => {}, { disk })
  const journal = savedMatch(20)
  open().receive({ id: 'main', epoch: { generation: 1, view: 3, k: 1 }, journal })
  const rig = new RestartRig(0, [{ game: makeWalkers(), rules: walkerRules, hosting: () => ({ store: open() }) }])
  const epoch = () => rig.shards[0]?.rooms.epochOf('main')
  rig.until(() => epoch() !== undefined)
  expect(open().found).toEqual([{ id: 'main', epoch: epoch(), tick: journal.records.at(-1)?.tick }])
})
