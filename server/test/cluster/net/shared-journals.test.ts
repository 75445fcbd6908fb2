/** On a shared disk, a journal proves that its match exists, or has unfinished work. So none may reappear, or vanish early. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { REAL_DISK } from '../../../src/journal/file-system.ts'
import { RestartJournals } from '../../../src/journal/restart-journals.ts'
import { StoredRoomRecovery } from '../../../src/journal/stored-room-recovery.ts'
import { packHead } from '../../../src/room/backup/keyframe-header.ts'
import { packNotes } from '../../../src/room/backup/state-change-codec.ts'
import { EFFECTS } from '../../../src/room/effects/replicated-side-effects.ts'
import { CLOSING } from '../../../src/room/lifecycle/closing-state.ts'

const SIZES = { schema: 1, tickRate: 60, worldInts: 9, historyTicks: 5, publicSeed: 4 }
const about = packHead({ game: 'dens', created: {}, ...SIZES })
const EPOCH = { generation: 1, view: 1, k: 1 }
const RUNNING = { tick: 20, about, journal: Uint8Array.of(20, 0, 0, 0, 0, 0), session: packNotes([]) }
const ENDED = { ...RUNNING, session: packNotes([CLOSING.noteOf({ message: 'over', stage: 'ended' })]) }
const roomOf = (keyframe = RUNNING) => ({ id: 'den', epoch: EPOCH, journal: { keyframe, records: [] } })

function twoShards(syncsAll = true) {
  const root = mkdtempSync(join(tmpdir(), 'journals-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  function open(name: string) {
    const [dir, note, state] = [join(root, name), vi.fn(), { id: name, hasLease: true }]
    const disk = { ...REAL_DISK, every: () => () => {} }
    const shard = { id: () => state.id, hasLease: () => state.hasLease }
    const store = new RestartJournals(dir, note, { disk, shard, syncsAll })
    const recovery = new StoredRoomRecovery({ store, note, log: note, nowMs: () => 0, host: { openReplica: vi.fn() } })
    return { dir, note, state, disk, store, recovery }
  }
  const [owner, sibling] = [open('shard-1'), open('shard-2')]
  function takeOver(): void {
    owner.state.hasLease = false
    sibling.store.files.siblingLeft(owner.dir)
    sibling.store.adopt('den')
  }
  return { owner, sibling, takeOver }
}

it.each(['before a write', 'in a rename', 'and has rejoined'])(
  'a shard that stalls %s does not bring back the journal that a sibling has taken',
  async (when) => {
    const { owner, sibling, takeOver } = twoShards()
    const journal = owner.store.began('den', EPOCH, () => RUNNING)
    await journal.file.last
    if (when !== 'in a rename') takeOver()
    else
      owner.disk.rename = (from, to) => {
        takeOver()
        return REAL_DISK.rename(from, to)
      }
    if (when === 'and has rejoined') Object.assign(owner.state, { id: 'another', hasLease: true })
    await owner.store.shelved('den', RUNNING)
    expect([readdirSync(owner.dir), readdirSync(sibling.dir)]).toEqual([[], ['den.journal']])
    expect(owner.note).not.toHaveBeenCalled()
  },
)

it('a journal is created only once the lease is back, and output waits for that', async () => {
  const { state, store, dir, disk } = twoShards().owner
  state.hasLease = false
  expect(store.receive(roomOf())).toBe(false)
  const journal = store.began('den', EPOCH, () => RUNNING)
  const synced = journal.sync()?.then(() => readdirSync(dir))
  await journal.file.last
  expect(readdirSync(dir)).toEqual([])
  state.hasLease = true
  store.flush(disk.clock.now() + 2_000)
  expect(await synced).toEqual(['den.journal'])
  await store.close()
})

it('a lease that returns just after it has stopped a write is no disk fault', async () => {
  const { state, store, dir, disk, note } = twoShards().owner
  state.hasLease = false
  disk.rm = (path, options) => {
    state.hasLease = true
    return REAL_DISK.rm(path, options)
  }
  const journal = store.began('den', EPOCH, () => RUNNING)
  const synced = journal.sync()?.then(() => readdirSync(dir))
  while (journal.file.jobs > 0) await journal.file.last
  expect([state.hasLease, journal.health]).toEqual([true, 'failed'])
  store.flush(disk.clock.now() + 2_000)
  expect(await synced).toEqual(['den.journal'])
  await store.close()
  expect(note).not.toHaveBeenCalled()
})

it('a returning shard reports a match as ownerless only while its journal is in its folder', () => {
  const { owner, takeOver } = twoShards()
  const claim = { id: 'den', epoch: EPOCH, tick: 20, mayBeStale: true }
  owner.store.receive(roomOf())
  expect(owner.recovery.claims(1)).toEqual([{ ...claim, isOwnerless: true }])
  takeOver()
  expect(owner.recovery.claims(1)).toEqual([claim])
})

it.each([
  ['owner', true, 1],
  ['sibling', true, 1],
  ['owner', false, 0],
] as const)('the %s finishes an outdated end only if the journal has committed it: %s', (who, syncsAll, count) => {
  const shards = twoShards(syncsAll)
  const { store, recovery } = shards[who]
  shards.owner.store.receive(roomOf(ENDED))
  shards.sibling.store.files.siblingLeft(shards.owner.dir)
  recovery.claims(1)
  recovery.outdated('den', EPOCH)
  expect([[...store.files.ended.take()].length, shards.owner.store.files.has('den')]).toEqual([count, false])
})

it('the end of a later match leaves the unfinished work of an earlier one on disk', () => {
  const { owner, sibling } = twoShards()
  owner.store.receive(roomOf(ENDED))
  sibling.store.files.siblingJoined(owner.dir)
  sibling.store.files.dropEarlier('den', { ...EPOCH, k: 2 })
  expect(readdirSync(owner.dir)).toEqual(['den.journal'])
})

it('a shard with standbys logs the effects of a stale journal', () => {
  const { store, recovery, note } = twoShards(false).owner
  store.receive(
    roomOf({ ...RUNNING, session: packNotes([EFFECTS.noteOf({ id: 'den/7', tick: 20, name: 'pay', data: 5 })]) }),
  )
  recovery.claims(1)
  recovery.outdated('den', EPOCH)
  expect(note.mock.calls).toMatchObject([
    [{ event: 'effects-stale', message: expect.stringMatching(/pay \(den\/7\).*: 5$/) }],
  ])
})
