/** A throw is undone in place, any other error is a crash of one room, and a bad release destroys no journal. In virtual time. */
import { gunzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { packCrash } from '../../server/src/journal/crash-file.ts'
import { ALWAYS } from './gold-game.ts'
import { ALL_PAID, annPlays } from './gold-rig.ts'
import { HOSTS } from './hosts-rig.ts'

const LONG = { tags: ['long'] }

const SETTINGS = {
  'with a journal': {},
  'without a journal': { host: { keepsMatches: false } },
  'in a persistent world': { rules: { lasting: true } },
}

it.each([
  ['timer', 'with a journal'],
  ['onTick', 'without a journal'],
  ['step', 'in a persistent world'],
  ...Object.keys(SETTINGS).map((setting) => ['tick', setting]),
])('after an error in %s %s, a sale in the same tick has happened once', async (place, setting) => {
  const { rig, first, ann, bugs, calls, booked } = await annPlays(SETTINGS[setting])
  const den = first.host.rooms.get('den')
  den.call(() => den.scheduleEvery('bell', 100))
  await ann.ask('sell')
  bugs.afterSale = { [place]: 1 }
  await ann.ask('sell')
  await rig.run(1_000)
  const { tick, world } = first.host.rooms.get('den')
  expect([bugs[place] <= 0, world.clock.at(0).time]).toEqual([true, place === 'step' ? tick - 1 : tick])
  expect([await ann.ask('look'), booked(), calls]).toEqual([
    { gold: 80 },
    [10, 10],
    place === 'tick' ? ['onRestore'] : [],
  ])
})

it.each([
  ['with a journal', { tick: ALWAYS }],
  ['without a journal', { tick: ALWAYS }],
  ['without a journal', { tick: 1, onRestore: ALWAYS }],
  ['in a persistent world', { tick: 1, onRestore: ALWAYS }],
])('a room that keeps failing %s ends with its saves and payouts: %o', async (setting, mistakes) => {
  const { rig, ann, bugs, booked, saved } = await annPlays(SETTINGS[setting])
  await ann.ask('sell')
  Object.assign(bugs, mistakes)
  await rig.run(20_000, () => booked().length === 3 && ann.closed)
  Object.assign(bugs, { tick: 0, onRestore: 0 })
  expect([ann.closed, booked(), await saved()]).toEqual(['INTERNAL', ALL_PAID, 0])
})

it('a room that fails now and then plays on, and its journal follows it', LONG, async () => {
  const { rig, first, start, ann, bugs } = await annPlays()
  for (let round = 0; round < 4; round++) {
    await rig.run(12_000)
    bugs.afterSale = { tick: 2 }
    await ann.ask('sell')
  }
  first.kill()
  start()
  expect(await ann.ask('look')).toEqual({ gold: 60 })
})

it('a stop right after a failure saves the answered sale, in case the match cannot resume', async () => {
  const { rig, first, ann, bugs } = await annPlays()
  await ann.ask('sell')
  bugs.tick = 1
  await rig.run(1_000, () => rig.events().includes('room-failed'))
  await first.stop()
  expect(rig.database.rows.map(({ data }) => data).join()).toContain('"gold":90')
})

it('a crash file has no ticket of a player who has travelled on', async () => {
  const files = []
  const { rig, first, ann, bugs } = await annPlays({
    tickets: { audience: 'market', keys: [{ id: 'k', secret: 'k'.repeat(32) }] },
    crashFolder: { keep: (_room, _cause, report) => files.push(gunzipSync(packCrash(report()))) },
  })
  const { seats, forRules } = first.host.runner.roomNamed('den')
  // Only a player who came by ticket travels with one. To verify a real ticket would take real time.
  seats.players[0].who.ticketId = 'used'
  forRules.call(() => forRules.travel(forRules.players.get(1), { room: 'bank' }))
  await rig.run(500)
  bugs.onTick = 1
  await rig.run(1_000, () => files.length > 0)
  const { ticket, back } = ann.client.destination
  expect([ticket, back]).toEqual([expect.any(String), expect.any(String)])
  expect(files.map((file) => file.includes(ticket) || file.includes(back))).toEqual([false])
})

it.each([
  [undefined, ['ann']],
  [
    ['role', 'claims.name'],
    ['ann', 'healer', 'Annie'],
  ],
])(
  'with crashIdentity %j, a crash file has only %j of what `authenticate` has returned',
  async (crashIdentity, kept) => {
    const files = []
    const { rig, bugs } = await annPlays({
      crashIdentity,
      authenticate: ({ auth }) => ({ id: auth, role: 'healer', k: 'bearer', claims: { name: 'Annie', mail: 'a@b.c' } }),
      crashFolder: { keep: (_room, _cause, report) => files.push(gunzipSync(packCrash(report()))) },
    })
    bugs.step = 1
    await rig.run(1_000, () => files.length > 0)
    expect(['ann', 'healer', 'Annie', 'bearer', 'a@b.c'].filter((text) => files[0].includes(text))).toEqual(kept)
  },
)

/** Deploys a release whose ticks begin to fail after `afterMs`. */
async function failing({ afterMs = 5_000, codeHash = 'bad', ...setting } = {}) {
  const gold = await annPlays({ codeHash: 'good', ...setting })
  const { rig, first, start, ann, bugs } = gold
  await ann.ask('sell')
  await first.stop()
  const bad = start({ codeHash })
  await rig.run(afterMs)
  bugs.tick = ALWAYS
  await rig.run(8_000)
  bugs.tick = 0
  return { ...gold, bad }
}

describe('a room that keeps failing after a deploy', () => {
  it.each([...Object.keys(HOSTS).map((name) => [name, 'stop']), ['a volume', 'kill']])(
    'is suspended, and plays on after the rollback, with %s and a %s',
    LONG,
    async (name, how) => {
      const { rig, bad, start, ann, calls } = await failing({ host: HOSTS[name] })
      expect(rig.events()).toContain('room-held')
      await bad[how]()
      start()
      await ann.ask('sell')
      expect(await ann.ask('look')).toEqual({ gold: 80 })
      expect(calls).not.toContain('onLeave')
    },
  )

  it.each([
    ['bad', true],
    ['good', false],
  ])(
    'is suspended although no match has come through the handover, if the code is %s: %s',
    LONG,
    async (codeHash, isSuspended) => {
      const { rig, first, start, ann, enter, bugs } = await annPlays({
        codeHash: 'good',
        host: HOSTS['PostgreSQL alone'],
      })
      ann.client.send('win', {})
      await rig.run(500)
      await first.stop()
      start({ codeHash })
      await enter('bob')
      await rig.run(500)
      bugs.onTick = ALWAYS
      await rig.run(8_000)
      expect([rig.events().includes('matches-resumed'), rig.events().includes('room-held')]).toEqual([
        false,
        isSuspended,
      ])
    },
  )

  it('gets back in the rollback what the upgrade has dropped, if it has completed no tick', async () => {
    // On a volume, the rollback would also find the old version's journal.
    const host = HOSTS['PostgreSQL alone']
    const { rig, first, start, version, bugs } = await annPlays({ codeHash: 'good', host })
    await first.stop()
    bugs.onRestore = ALWAYS
    const bad = start({ codeHash: 'bad', game: version({ entities: {} }) })
    await rig.finish(bad.keeper.ready())
    await rig.run(20_000, () => rig.events().includes('room-held'))
    expect(bad.host.stats.held).toBe(1)
    await bad.stop()
    bugs.onRestore = 0
    const rolledBack = start()
    await rig.finish(rolledBack.keeper.ready())
    expect(rolledBack.host.rooms.get('den').world.clock.at(0).time).toBeGreaterThan(10)
  })

  it('sends a newcomer on who can take another room', async () => {
    const { rig, enter, ann } = await failing()
    await expect(enter('bob', 'den', undefined, { overflow: true })).rejects.toMatchObject({ code: 'ROOM_FULL' })
    await rig.run(3_000)
    expect(ann.closed).toBeUndefined()
  })

  it('ends for a newcomer who needs that very room', LONG, async () => {
    const { rig, enter, booked } = await failing()
    await expect(enter('bob')).rejects.toMatchObject({ code: 'NOT_READY' })
    await rig.run(2_500)
    expect([await (await enter('bob')).ask('look'), booked()]).toEqual([{ gold: 100 }, ALL_PAID])
  })

  it('ends when one of its players needs the character elsewhere', async () => {
    const { saved, booked } = await failing()
    expect([await saved(), booked()]).toEqual([0, ALL_PAID])
  })

  it('ends with its saves and payouts if no rollback comes, and frees its id', LONG, async () => {
    const { rig, ann, enter, booked } = await failing()
    const closed = new Promise((resolve) => ann.client.onClose(resolve))
    expect(await rig.run(200_000, () => ann.closed)).toBeGreaterThan(170_000)
    expect((await closed).message).toContain('the game has an error')
    expect([await (await enter('ann')).ask('look'), booked()]).toEqual([{ gold: 0 }, ALL_PAID])
  })

  it.each([
    ['the code is the same', { codeHash: 'good' }],
    ['the code is the same, and fails at once', { codeHash: 'good', afterMs: 0 }],
    ['the deploy was over three minutes ago', { afterMs: 185_000 }],
  ])('is not suspended if %s', LONG, async (_, setting) => {
    const { ann, booked } = await failing(setting)
    expect([ann.closed, booked()]).toEqual(['INTERNAL', ALL_PAID])
  })
})

describe('a process that keeps crashing', () => {
  async function crashing(codeHash, times) {
    const gold = await annPlays({ codeHash: 'good' })
    await gold.ann.ask('sell')
    await gold.first.stop()
    for (let crash = 0; crash < times; crash++) {
      const server = gold.start({ codeHash })
      await gold.rig.run(3_000)
      server.kill()
    }
    return gold
  }

  it('loses no match before its release is rolled back', LONG, async () => {
    const { start, ann } = await crashing('bad', 12)
    start()
    expect(await ann.ask('look')).toEqual({ gold: 90 })
  })

  it('still counts as new if each crash begins a cluster with another time', LONG, async () => {
    const { rig, start, ann } = await crashing('bad', 4)
    const later = { codeHash: 'bad', wallMs: () => rig.time.now(), clusterMs: () => rig.time.now() - 3_600_000 }
    for (let crash = 0; crash < 2; crash++) {
      const server = start(later)
      await rig.run(3_000)
      server.kill()
    }
    expect([ann.closed, rig.events().includes('room-failed')]).toEqual([undefined, false])
  })

  it('ends its matches with their saves and payouts if there was no deploy', async () => {
    const { rig, start, booked, saved } = await crashing('good', 5)
    start()
    await rig.run(5_000)
    expect([booked(), await saved()]).toEqual([ALL_PAID, 0])
  })

  it('suspends the room that is to blame, which the rollback then resumes', async () => {
    const { rig, first, start, ann, calls } = await crashing('bad', 1)
    first.volume.note = { crashes: 1, room: 'den', code: 'bad' }
    calls.length = 0
    const suspending = start({ codeHash: 'bad' })
    await rig.run(5_000)
    expect([rig.events().includes('room-held'), calls]).toEqual([true, []])
    suspending.kill()
    first.volume.note = { crashes: 2, room: 'den', code: 'bad' }
    start()
    expect(await ann.ask('look')).toEqual({ gold: 90 })
  })
})
