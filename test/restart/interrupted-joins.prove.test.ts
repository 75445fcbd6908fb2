/** One call of `join` pays once, whatever interrupts its `async` `onJoin`. In virtual time. */
import { NetError } from 'tickmesh'
import { describe, expect, it } from 'vitest'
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

async function payFirst(room, player, wait) {
  fee(room, player)
  player.setAttributes({ fee: 3 })
  await room.save()
  await wait()
}

async function payLast(room, player, wait) {
  await wait()
  fee(room, player)
}

describe('a fee that is saved before an await', () => {
  it('gets its player in after a lost connection', async () => {
    const den = table(payFirst)
    expect([await interrupt(den, 'disconnect'), [...den.calls], await den.gold()]).toEqual(['joined', ['join'], 97])
  })

  it.each(FAULTS.slice(1))('is paid once across a %s', async (fault) => {
    const den = table(payFirst)
    expect(await interrupt(den, fault)).toBe('JOIN_REFUSED')
    expect(await den.gold()).toBe(97)
    expect(leaves(den)).toEqual({ loseMatch: [], timeout: ['leave TIMED_OUT'] }[fault] ?? ['leave ROOM_LOST'])
  })

  it.each(['crash', 'deploy', 'timeout'])('can be refunded by `onLeave` after a %s', async (fault) => {
    const onLeave = (_room, player) => give(player, player.attributes.fee ?? 0)
    const den = table(payFirst, { rules: { onLeave } })
    expect([await interrupt(den, fault), await den.gold()]).toEqual(['JOIN_REFUSED', 100])
  })

  it.each([
    ['arrives', undefined],
    ['is lost', (link) => losing(link, 'refused')],
  ])('is paid once if the hook then fails, and the refusal %s', async (_, wrap) => {
    const den = table((...given) => payFirst(...given).then(() => Promise.reject(new Error('a mistake'))))
    expect(await den.finish(den.join(wrap))).toBe('JOIN_REFUSED')
    expect([leaves(den), await den.gold()]).toEqual([['leave INTERNAL'], 97])
  })

  it('is paid once by a client that has no join secret', async () => {
    const den = table(payFirst)
    const joining = den.rig.enter('bob', 'den', game).catch(({ code }) => code)
    await den.untilWaiting()
    await den.deploy()
    expect(await den.rig.finish(joining)).toBe('JOIN_REFUSED')
  })

  it('frees its seat after the grace time if the client stays away', async () => {
    const den = table(payFirst)
    void den.join(undefined, { retryMs: 0 })
    await den.untilWaiting()
    await den.disconnect()
    await den.goOn()
    await den.rig.run(16_000)
    expect([leaves(den), den.room()?.seats.free.taken ?? 0]).toEqual([['leave CONNECTION_LOST'], 0])
  })
})

describe('a fee after the last await', () => {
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
    await den[fault]()
    den.isOffline = false
    expect([codeOf(await den.finish(joining)), [...den.calls], await den.gold()]).toEqual(['joined', ['join'], 97])
  })

  it('is not charged by a hook that goes on after its client was asked to retry', async () => {
    const den = table((room, _player, wait) => wait().then(() => room.effect('deposit', 3)))
    expect(await interrupt(den, 'timeout')).toBe('joined')
    await den.rig.run(300)
    expect(den.booked()).toEqual([3])
  })
})

describe('an effect before an await', () => {
  const book = (room, _player, wait) => room.effect('deposit', 3) ?? wait()

  it('starts while the hook waits', async () => {
    const den = table(book)
    void den.join()
    await den.untilWaiting()
    await den.rig.run(300)
    expect(den.booked()).toEqual([3])
  })

  it.each(FAULTS)('counts once across a %s', async (fault) => {
    const den = table(book)
    expect(await interrupt(den, fault)).toBe(fault === 'disconnect' ? 'joined' : 'JOIN_REFUSED')
    await den.rig.run(300)
    expect(den.booked()).toEqual([3])
  })
})

describe('a hook that has changed only the room', () => {
  it.each(['disconnect', 'crash', 'deploy', 'timeout'])('gets `onLeave` after a %s, and runs again', async (fault) => {
    const count = (room, by) => room.setAttributes({ guests: (room.attributes.guests ?? 0) + by })
    const left = []
    const onLeave = (room, player) => count(room, -1) ?? left.push(player.identity)
    const den = table((room, _player, wait) => count(room, 1) ?? wait(), { rules: { onLeave } })
    expect(await interrupt(den, fault)).toBe('joined')
    expect([left, den.room().forRules.attributes.guests]).toEqual([['bob'], 1])
  })
})

describe.each([
  ['a plain', (run) => run],
  [
    'an async',
    (run) =>
      async (...given) =>
        run(...given),
  ],
])('%s onJoin that throws', (_, declare) => {
  it('has changed nothing, and its retry pays', async () => {
    const onJoin = declare((room, player) => {
      fee(room, player)
      room.effect('deposit', 3)
      room.spawn('miner', { owner: player.seat, gold: 2 })
      if (den.calls.length === 1) throw new Error('a mistake')
    })
    const onCreate = (room) => void room.spawn('miner', { owner: 1, gold: 1 })
    const den = table(onJoin, { rules: { onCreate } })
    const miners = () => [...den.room().forRules.world.miner].map(({ gold }) => gold)
    const joining = den.join()
    await den.rig.run(1_000, () => den.calls.length > 0)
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
