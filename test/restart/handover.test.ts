/** The handover through the database, when the database is slow, a disk hangs, or a server is dead. In virtual time. */
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import { defineGame, int } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { hostsRig } from './hosts-rig.ts'

const RENDER = { sharesDatabase: true, hasVolume: false }
const isBack = (client) => client.stats.reconnects >= 1 && client.connection.state === 'connected'

/** `makeOptions` gets the rig, and returns the options of the first server. */
async function playing(host, makeOptions = () => ({})) {
  const rig = hostsRig(host)
  const old = rig.start(makeOptions(rig))
  const ann = await rig.join('trader-0', 'town')
  await rig.run(1_000)
  return { rig, old, ann }
}

/** Joins a new room as `join` does, which tries again after NOT_READY. Returns how long that took. */
async function newcomerMs(rig) {
  const fromMs = rig.time.now()
  for (let hasJoined = false; !hasJoined;) {
    const refusal = await rig.join('trader-4', 'cave-2').then(
      () => undefined,
      ({ code }) => code,
    )
    expect([undefined, 'NOT_READY']).toContain(refusal)
    expect(rig.time.now() - fromMs).toBeLessThan(60_000)
    hasJoined = refusal === undefined
  }
  return rig.time.now() - fromMs
}

/** A line on which each request waits for `delayOf(name, given)` ms, and its answer for `answerDelayOf(result)`. */
const slowLine = (rig, delayOf, answerDelayOf = () => 0) => ({
  line: (store) => ({
    ask: (name, given, done) =>
      rig.time.at(rig.time.now() + Math.min(1e9, delayOf(name, given)), () =>
        store.ask(name, given, (answer) =>
          rig.time.at(rig.time.now() + Math.min(1e9, answerDelayOf(answer.result)), () => done(answer)),
        ),
      ),
  }),
})

describe('with a slow database', () => {
  it('rooms arrive whole, although they take longer than one request may', { tags: ['long'] }, async () => {
    const lengthOf = (value) => JSON.stringify(value ?? '').length
    const narrow = (rig) =>
      slowLine(
        rig,
        (_, given) => lengthOf(given) / 25,
        (result) => lengthOf(result) / 25,
      )
    const { rig, old, ann } = await playing(RENDER, narrow)
    const noise = () => Array.from({ length: 2_000 }, () => rig.random.uint32().toString(36)).join('')
    const created = Array.from({ length: 80 }, noise)
    for (const [at, text] of created.entries()) old.host.runner.openRoom(`big-${at}`, { created: { text } })
    const next = rig.start(narrow(rig))
    expect(await newcomerMs(rig)).toBeGreaterThan(16_000)
    await rig.run(5_000, () => isBack(ann))
    expect(created.filter((text, at) => next.host.rooms.get(`big-${at}`)?.options.text !== text).length).toBe(0)
    expect([isBack(ann), rig.violations]).toEqual([true, []])
  })

  it('a newcomer waits under 3 s, and the server stops within 2 s, although saves hang', {
    tags: ['long'],
  }, async () => {
    let isSlow = false
    const slow = (rig) => slowLine(rig, (name) => (isSlow && name === 'save' ? 2_900 : 60))
    const { rig, ann } = await playing(RENDER, slow)
    isSlow = true
    await rig.finish(ann.request('act', { act: 1, isDurable: false }))
    const next = rig.start(slow(rig))
    expect(await newcomerMs(rig)).toBeLessThan(3_000)
    await rig.finish(ann.request('act', { act: 2, isDurable: false }))
    expect(await next.stop()).toBeLessThan(2_000)
    isSlow = false
    rig.start()
    await rig.finish(ann.request('act', { act: 3, isDurable: true }))
    expect(rig.violations).toEqual([])
  })

  it.each([
    ['answers after 1.2 s', (rig) => Object.assign(rig.database.line.weather, { delayMs: 1_200 })],
    ['stalls for 5 s', (rig) => rig.time.at(rig.time.now() + 5_000, rig.database.line.takeAway(false))],
    [
      'comes back later for the old server',
      ({ time, database: { line } }) => {
        time.at(time.now() + 1_000, line.takeAway(true))
        time.at(time.now() + 6_000, line.takeAway(false, 0))
      },
    ],
  ])('a living server keeps its matches if the database %s', { tags: ['long'] }, async (_, trouble) => {
    const { rig, ann } = await playing(RENDER)
    trouble(rig)
    rig.start()
    await rig.join('trader-1', 'cave-1').catch(() => {})
    await rig.run(15_000, () => isBack(ann))
    rig.database.line.heal()
    await newcomerMs(rig)
    await rig.run(5_000, () => isBack(ann))
    expect([isBack(ann), rig.violations, rig.messagesOf('handover-unanswered')]).toEqual([true, [], []])
  })

  it.each([1, 2, 3, 4, 5, 6])(
    'the matches move if the answer to request %i of each server is lost',
    { tags: ['long'] },
    async (lost) => {
      let isCounting = false
      const lossy = () => {
        let count = 0
        const line = (store) => ({
          ask(name, given, done) {
            const isLost = isCounting && name.endsWith('Handover') && ++count === lost
            store.ask(name, given, isLost ? () => {} : done)
          },
        })
        return { line }
      }
      const { rig, ann } = await playing(RENDER, lossy)
      isCounting = true
      rig.start(lossy())
      await newcomerMs(rig)
      await rig.run(5_000, () => isBack(ann))
      expect([isBack(ann), rig.violations]).toEqual([true, []])
      expect(rig.messagesOf('matches-stored')).toEqual([expect.stringContaining('1 of 1 matches are stored in the')])
    },
  )

  it('a stopping server that is asked while it stores its rooms does not count as dead', async () => {
    const slow = (rig) => slowLine(rig, (name) => (name === 'writeHandover' ? 2_900 : 0))
    const { rig, old, ann } = await playing(RENDER, slow)
    rig.start()
    void old.keeper.stop()
    await newcomerMs(rig)
    await rig.run(5_000, () => isBack(ann))
    expect([isBack(ann), rig.violations]).toEqual([true, []])
  })

  it('a server that is replaced while it stores its rooms logs that they are lost', async () => {
    const { rig, old } = await playing(RENDER)
    rig.start()
    void rig.enter('trader-1', 'cave-1').catch(() => {})
    await rig.run(1_000, () => old.host.rooms.size === 0)
    const heal = rig.database.line.takeAway(true, old.index)
    await newcomerMs(rig)
    heal()
    await rig.run(1_000)
    expect(rig.messagesOf('matches-stored')).toEqual([])
    expect(rig.messagesOf('handover-failed')).toEqual([expect.stringContaining('Its matches end')])
  })
})

describe('after a crash without a volume', () => {
  it('the first client joins at its first attempt within 3 s, and the log says that matches are lost', async () => {
    const { rig, old } = await playing(RENDER)
    old.kill()
    rig.start()
    const fromMs = rig.time.now()
    await rig.join('trader-1', 'cave-1')
    expect(rig.time.now() - fromMs).toBeLessThan(3_000)
    expect(rig.events()).toContain('handover-unanswered')
  })

  it('a server that still waits for the dead one stops at once', async () => {
    const { rig, old } = await playing(RENDER)
    old.kill()
    const next = rig.start()
    await rig.run(400)
    expect(await next.stop()).toBeLessThan(500)
  })
})

describe('the journals that a crash has left on a volume', () => {
  it.each(['stop', 'kill'])(
    'are deleted if a server on another volume came in between, until its %s',
    { tags: ['long'] },
    async (end) => {
      const { rig, old, ann } = await playing(RENDER)
      old.kill()
      void ann.leave()
      const between = rig.start()
      await newcomerMs(rig)
      await between[end]()
      expect(old.files.has('town')).toBe(true)
      const back = rig.start({ volumeOf: old })
      await newcomerMs(rig)
      expect([old.files.has('town'), back.host.rooms.has('town')]).toEqual([false, false])
    },
  )

  it('resume, and the rooms of the handover before the crash do not arrive again', async () => {
    const { rig } = await playing(RENDER)
    const next = rig.start()
    const bob = await rig.join('trader-1', 'cave-1')
    await rig.run(500)
    next.kill()
    rig.start({ volumeOf: next })
    await rig.run(5_000, () => isBack(bob))
    expect([isBack(bob), rig.violations]).toEqual([true, []])
  })
})

it('rooms that fill several parts arrive whole, and their parts stay in the database until the rooms have run for a while', async () => {
  const rig = hostsRig(RENDER)
  const written = []
  const line = (store) => ({
    ask(name, given, done) {
      if (name === 'writeHandover') written.push({ ...given, store })
      store.ask(name, given, done)
    },
  })
  const old = rig.start({ line })
  await rig.join('trader-0', 'town')
  const noise = () => Array.from({ length: 2_000 }, () => rig.random.uint32().toString(36)).join('')
  const created = Array.from({ length: 8 }, noise)
  for (const [at, text] of created.entries()) old.host.runner.openRoom(`big-${at}`, { created: { text } })
  const next = rig.start()
  await newcomerMs(rig)
  expect(created.filter((text, at) => next.host.rooms.get(`big-${at}`)?.options.text !== text).length).toBe(0)
  const read = ({ name, part, store }) => new Promise((done) => store.ask('readHandover', { name, part }, done))
  const areLeft = async () => (await rig.finish(Promise.all(written.map(read)))).map(({ result }) => result !== '')
  expect(await areLeft()).toEqual([true, true])
  await rig.run(6_000)
  expect(await areLeft()).toEqual([false, false])
})

it('an older server does not take the rooms from a newer one that stalls', async () => {
  const { rig, old, ann } = await playing(RENDER)
  const next = rig.start()
  await newcomerMs(rig)
  await rig.run(2_000)
  rig.time.at(rig.time.now() + 4_000, rig.database.line.takeAway(false, next.index))
  rig.route = () => old
  await expect(rig.join('trader-1', 'town')).rejects.toMatchObject({ code: 'NOT_READY' })
  await rig.run(10_000)
  expect([next.host.rooms.has('town'), isBack(ann), rig.violations]).toEqual([true, true, []])
})

it('the old server gets upgraded rooms back only after their players have had time to reload', async () => {
  const versionOf = (raft) => ({
    game: defineGame({ id: 'rafts', tickRate: 10, snapshotRate: 10, input: {}, entities: { raft: { fields: raft } } }),
    rules: { upgrade: true },
  })
  const [before, after] = [versionOf({ logs: int(0, 9) }), versionOf({ logs: int(0, 9), sails: int(0, 9) })]
  const rig = hostsRig(RENDER)
  const old = rig.start(before)
  await rig.join('ann', 'den', before.game)
  const next = rig.start(after)
  await rig.finish(next.keeper.ready())
  rig.route = () => old
  await rig.run(3_000, () => old.host.rooms.size > 0)
  await rig.finish(old.keeper.ready()?.catch(() => {}) ?? Promise.resolve())
  expect([old.host.rooms.size, next.host.rooms.size]).toEqual([0, 1])
  await rig.run(1_500)
  await rig.join('bob', 'den', before.game)
  expect([next.host.rooms.size, rig.violations]).toEqual([0, []])
})

describe('a hung disk', () => {
  const hang = ({ journals }) => Object.assign(journals, { shelved: () => new Promise(() => {}) })

  it('delays neither the handover nor the exit', async () => {
    const { rig, old, ann } = await playing(RENDER)
    hang(old)
    const next = rig.start()
    hang(next)
    expect(await newcomerMs(rig)).toBeLessThan(1_500)
    await rig.run(2_000)
    expect([isBack(ann), (await next.stop()) < 2_000]).toEqual([true, true])
  })

  it('without PostgreSQL is logged, and the server exits within 2 s if its host gives no more', async () => {
    const { rig, old } = await playing()
    hang(old)
    expect(await old.stop(0)).toBeLessThan(2_000)
    expect(rig.messagesOf('matches-stored')).toEqual([expect.stringMatching(/^0 of 1 .* hangs/)])
  })

  it('is not assumed while a slow disk finishes journal after journal', async () => {
    const { rig, old } = await playing()
    await rig.join('trader-1', 'cave-1')
    await rig.join('trader-2', 'cave-2')
    const [shelved, delays] = [old.journals.shelved.bind(old.journals), [500, 1_000, 1_500]]
    old.journals.shelved = (...given) => rig.sleep(delays.pop()).then(() => shelved(...given))
    await old.stop(0)
    expect(rig.messagesOf('matches-stored')).toEqual([expect.stringMatching(/^3 of 3 /)])
  })
})

describe('damage in the database', () => {
  const damaging = (damage) => () => ({
    line: (store) => ({
      ask: (name, given, done) =>
        store.ask(name, name === 'writeHandover' ? { ...given, text: damage(given.text) } : given, done),
    }),
  })

  it('to one room ends that match with a reason, and the others resume', async () => {
    const damageLastRoom = (text) => {
      const bytes = brotliDecompressSync(Buffer.from(text, 'base64'))
      return brotliCompressSync(bytes.fill(0, bytes.length - 20)).toString('base64')
    }
    const { rig, ann } = await playing(RENDER, damaging(damageLastRoom))
    const bob = await rig.join('trader-1', 'cave-1')
    const closed = []
    bob.onClose((reason) => closed.push(reason))
    await rig.run(500)
    rig.start()
    await newcomerMs(rig)
    await rig.run(2_000)
    expect(isBack(ann)).toBe(true)
    expect(closed).toMatchObject([
      { code: 'RESUME_REFUSED', message: expect.stringContaining('could not be restored') },
    ])
    expect(rig.lines.filter(({ event }) => event === 'match-not-resumed')).toMatchObject([{ room: 'cave-1' }])
  })

  it('to all rooms is logged, and newcomers get in', async () => {
    const { rig } = await playing(
      RENDER,
      damaging((text) => text.slice(0, 40)),
    )
    rig.start()
    expect(await newcomerMs(rig)).toBeLessThan(3_000)
    expect(rig.messagesOf('handover-failed')).toEqual([expect.stringContaining('damaged')])
  })
})

describe('deleteWorld before the first client', () => {
  it.each([{}, { sharesDatabase: true }])('ends the stored match of that world, on the host %j', async (host) => {
    const rig = hostsRig(host)
    const old = rig.start()
    await rig.join('trader-0', 'town')
    await rig.run(1_000)
    rig.route = () => old
    await old.stop()
    const next = rig.start()
    await rig.finish(next.host.sleeping.delete('town'))
    expect([await rig.finish(next.host.sleeping.has('town')), next.host.rooms.size]).toEqual([false, 0])
  })

  it('takes no rooms from a server that still gets the clients', async () => {
    const { rig, old, ann } = await playing(RENDER)
    const next = rig.start()
    rig.route = () => old
    await expect(rig.finish(next.host.sleeping.delete('town'))).rejects.toThrow('another server runs the room')
    expect([old.host.rooms.size, ann.stats.reconnects]).toEqual([1, 0])
  })
})
