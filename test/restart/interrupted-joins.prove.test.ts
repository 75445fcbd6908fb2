/** One call of `join` pays once, whatever interrupts its `async` `onJoin`. In virtual time. */
import { NetError } from 'tickmesh'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { UnfinishedJoins } from '../../server/src/room/seats/unfinished-joins.ts'
import { UNFINISHED_JOINS } from '../../server/src/room/seats/unfinished-joins-state.ts'
import { fee, game, table } from './entry-fee.ts'
import { give } from './gold-game.ts'
import { losing } from './losing-link.ts'

const FAULTS = ['disconnect', 'crash', 'deploy', 'loseMatch', 'timeout']
const codeOf = (outcome) => (typeof outcome === 'string' ? outcome : 'joined')
const leaves = ({ calls }) => calls.filter((call) => call !== 'join')

/** Interrupts Bob's first `onJoin` at its `wait`. Returns how his `join` ends. */
async function interrupt(den, fault) {
  await den.rig.join('ann', 'den', game)
  const joining = den.join()
  await den.untilWaiting()
  await den[fault]()
  return codeOf(await den.finish(joining))
}

async function payLast(room, player, wait) {
  await wait()
  return () => fee(room, player)
}

it('a fee before an await is undone, and its player is refused', async () => {
  const den = table((room, player, wait) => fee(room, player) ?? wait())
  expect(await den.finish(den.join(undefined, { retryMs: 0 }))).toBe('INTERNAL')
  expect([leaves(den), await den.gold()]).toEqual([[], 100])
})

it('a fee of an unfinished join that 0.9.0 has stored can be refunded by `onLeave`', async () => {
  const reasons = []
  function onLeave(_room, player, { code }) {
    reasons.push([player.identity, code])
    give(player, player.attributes.fee)
  }
  const den = table((_room, _player, wait) => wait(), { rules: { onLeave } })
  await den.rig.join('ann', 'den', game)
  void den.join(undefined, { retryMs: 0 })
  await den.untilWaiting()
  // In 0.9.0, an `onJoin` could pay before it waited, and the journal then got this row.
  const { forRules, seats } = den.room()
  const [bob] = seats.pendingJoins.players
  const who = { id: bob.id, firstTick: bob.snapshots.firstTick, identity: 'bob' }
  const row = UNFINISHED_JOINS.noteOf({ seat: bob.seat, who, attributes: { fee: 3 } })
  const note = vi.spyOn(UnfinishedJoins.prototype, 'note').mockImplementation((notes) => void notes.push(row))
  onTestFinished(() => note.mockRestore())
  forRules.call(() => fee(forRules, bob.forRules))
  await den.rig.finish(forRules.save())
  await den.crash()
  note.mockRestore()
  await den.rig.run(3_000)
  expect([row[0], reasons, await den.gold()]).toEqual(['paid-join', [['bob', 'ROOM_LOST']], 100])
})

it('a client that stays away while its hook waits pays nothing, and its seat is free', async () => {
  const den = table(payLast)
  void den.join(undefined, { retryMs: 0 })
  await den.untilWaiting()
  await den.disconnect()
  await den.goOn()
  await den.rig.run(16_000)
  expect([leaves(den), den.room()?.seats.free.taken ?? 0, await den.gold()]).toEqual([[], 0, 100])
})

describe('a fee in the function that the hook returns', () => {
  it.each(['disconnect', 'deploy', 'timeout'])('is paid by the retry after a %s', async (fault) => {
    const den = table(payLast)
    expect([await interrupt(den, fault), [...den.calls], await den.gold()]).toEqual(['joined', ['join', 'join'], 97])
  })

  it.each(['crash', 'loseMatch'])(
    'is not paid by the retry after a %s, which may have hidden a payment',
    async (fault) => {
      const den = table(payLast)
      expect([await interrupt(den, fault), leaves(den), await den.gold()]).toEqual(['JOIN_REFUSED', [], 100])
    },
  )

  it.each(['disconnect', 'crash', 'deploy'])('is paid once if a %s follows it at once', async (fault) => {
    const den = table(payLast)
    const joining = den.join((link) => losing(link, 'welcome'))
    await den.untilWaiting()
    den.isOffline = true
    await den.goOn()
    await den.rig.run(100)
    await den[fault]()
    den.isOffline = false
    expect([codeOf(await den.finish(joining)), [...den.calls], await den.gold()]).toEqual(['joined', ['join'], 97])
  })
})

it.each(FAULTS)('an effect in the function that the hook returns counts at most once across a %s', async (fault) => {
  const den = table((room, _player, wait) => wait().then(() => () => room.effect('deposit', 3)))
  const outcome = await interrupt(den, fault)
  await den.rig.run(300)
  const isRefused = ['crash', 'loseMatch'].includes(fault)
  expect([outcome, den.booked()]).toEqual(isRefused ? ['JOIN_REFUSED', []] : ['joined', [3]])
})

it.each(['disconnect', 'crash', 'deploy', 'timeout'])(
  'a hook that changes only the room runs again after a %s, and counts once',
  async (fault) => {
    const count = (room) => room.setAttributes({ guests: room.attributes.guests + 1 })
    const den = table((room, _player, wait) => wait().then(() => () => count(room)))
    expect(await interrupt(den, fault)).toBe('joined')
    expect([leaves(den), den.room().forRules.attributes.guests]).toEqual([[], 1])
  },
)

describe.each([
  ['a plain', (run) => run],
  [
    'an async',
    (run) =>
      async (...given) =>
      () =>
        run(...given),
  ],
])('%s onJoin that throws', (_, declare) => {
  it('has changed nothing, and its retry pays', async () => {
    let runs = 0
    const onJoin = declare((room, player) => {
      fee(room, player)
      room.effect('deposit', 3)
      room.spawn('miner', { owner: player.seat, gold: 2 })
      if (++runs === 1) throw new Error('a mistake')
    })
    const onCreate = (room) => void room.spawn('miner', { owner: 1, gold: 1 })
    const den = table(onJoin, { rules: { onCreate } })
    const miners = () => [...den.room().forRules.world.miner].map(({ gold }) => gold)
    const joining = den.join()
    await den.rig.run(1_000, () => runs > 0)
    expect([miners(), den.room().forRules.joining]).toEqual([[1], []])
    expect(codeOf(await den.finish(joining))).toBe('joined')
    await den.rig.run(300)
    expect([miners(), den.booked(), [...den.calls], await den.gold()]).toEqual([[1, 2], [3], ['join', 'join'], 97])
  })

  it('before its first change leaves the older entities of its seat', async () => {
    const onJoin = declare(() => {
      throw new NetError('JOIN_REFUSED', 'you are not invited.')
    })
    const onCreate = (room) => void room.spawn('miner', { owner: 1, gold: 1 })
    const den = table(onJoin, { rules: { onCreate } })
    expect(await den.finish(den.join())).toBe('JOIN_REFUSED')
    expect([...den.room().forRules.world.miner].map(({ gold }) => gold)).toEqual([1])
  })
})
