/** Throws that are undone in place still hold a new release for its rollback, if they point to it. In virtual time. */
import { describe, expect, it } from 'vitest'
import { BAD_STEP, faultyMatch } from './faulty-steps.ts'
import { bag } from './gold-game.ts'

const LONG = { tags: ['long'] }
const times = (count, run) => Array.from({ length: count }, run)
const dig = ({ held }) => Object.assign(held, { dig: true })

const OF_THE_RELEASE = {
  onTick: ({ bugs }) => bugs.always.add('onTick'),
  "the game's step": ({ bugs }) => bugs.always.add('step'),
  'ten timers': ({ room }) => room().call(() => times(10, () => room().schedule('bomb', 300))),
  'the steps of ten monsters': ({ room }) =>
    room().call(() => times(10, () => room().spawn('monster', { breaksAt: 1 }))),
  'the steps of most players': ({ ann, bob }) => [ann, bob].map(dig),
}
const OF_ONE = {
  'its messages': ({ ann }) => times(50, () => ann.client.send('say', { word: 1 })),
  'a timer that its message has started': ({ ann }) => ann.client.send('plant', {}),
  'its held button': ({ ann }) => dig(ann),
}

describe('in one room', () => {
  const rows = Object.entries(OF_THE_RELEASE)

  async function expectHold(_, provoke) {
    const scene = await faultyMatch({ isDeployed: true })
    const { rig, host, bugs, deploy, ann, bob } = scene
    provoke(scene)
    await rig.run(5_000, () => host().stats.held === 1)
    expect(host().stats.held).toBe(1)
    bugs.isFixed = true
    await deploy('good')
    await bob.ask('ping')
    expect([ann.closed, host().stats.held]).toEqual([undefined, 0])
  }

  const HELD = 'a release that keeps throwing in %s is held, and its rollback plays on'
  it.each(rows.slice(0, 1))(HELD, expectHold)
  it.each(rows.slice(1))(HELD, LONG, expectHold)

  it.each(rows)('an old bug in %s holds nothing, neither before a deploy nor after it', LONG, async (_, provoke) => {
    const scene = await faultyMatch()
    provoke(scene)
    await scene.rig.run(5_000)
    await scene.deploy('next')
    await scene.rig.run(25_000)
    await scene.bob.ask('ping')
    expect(scene.rig.events()).not.toContain('room-held')
  })

  it('a release that makes a rare old bug constant is held', LONG, async () => {
    const { rig, host, bugs, deploy, errors } = await faultyMatch()
    bugs.always.add('onTick')
    await rig.run(1_000, () => errors().length > 0)
    bugs.always.clear()
    await deploy('bad')
    bugs.always.add('onTick')
    await rig.run(5_000, () => host().stats.held === 1)
    expect(host().stats.held).toBe(1)
  })

  it.each(Object.entries(OF_ONE))('one player holds nothing by %s', LONG, async (_, provoke) => {
    const scene = await faultyMatch({ isDeployed: true })
    provoke(scene)
    await scene.rig.run(70_000)
    expect([scene.errors().length > 0, scene.rig.events().includes('room-held')]).toEqual([true, false])
  })

  it('a new player ends the hold for good, and the match plays on', LONG, async () => {
    const { rig, host, bugs, enter, bob } = await faultyMatch({ isDeployed: true })
    bugs.always.add('onTick')
    await rig.run(5_000, () => host().stats.held === 1)
    await expect(enter('cid')).rejects.toMatchObject({ code: 'NOT_READY' })
    await rig.run(15_000)
    await (await enter('cid')).ask('ping')
    await bob.ask('ping')
    expect(rig.events().filter((event) => event === 'room-held')).toHaveLength(1)
  })
})

describe('in several rooms', { tags: ['long'] }, () => {
  const slip = ({ client }) => client.press('buy', { item: BAD_STEP })

  async function throwIn({ rig, enter, host }, ids, provoke = slip) {
    const players = []
    for (const id of ids) players.push(await enter(id, id))
    await rig.run(500)
    for (const player of players) {
      provoke(player)
      await rig.run(1_000)
    }
    return { last: players.at(-1), held: host().stats.held }
  }

  it.each([
    [true, 'ab', 0],
    [true, 'abcd', 2],
    [false, 'abcd', 0],
  ])('after a deploy (%s), of the rooms %s whose step throws once, %i are held', async (isDeployed, ids, count) => {
    expect((await throwIn(await faultyMatch({ isDeployed }), ids)).held).toBe(count)
  })

  it('bad messages hold no room, and do not count against the release', async () => {
    const scene = await faultyMatch({ isDeployed: true })
    const { held } = await throwIn(scene, 'abcd', ({ client }) => times(20, () => client.send('say', { word: 1 })))
    expect([held, scene.host().runner.recovery.release.failure]).toEqual([0, undefined])
  })

  it.each([
    ['that the last release had holds no room', false, ['next'], 0],
    ['that a rollback still has holds no room', true, ['good'], 0],
    ['that was old holds no room after a rollback', false, ['next', 'good'], 0],
    ['that only this release has had still holds rooms after a restart', true, ['bad'], 2],
  ])('a bug %s', async (_, isDeployed, codes, count) => {
    const scene = await faultyMatch({ isDeployed })
    await throwIn(scene, 'abc')
    for (const codeHash of codes) {
      await scene.deploy(codeHash)
      await scene.rig.run(3_000)
    }
    expect((await throwIn(scene, 'def')).held).toBe(count)
  })

  it('a room that has waited in vain plays on', async () => {
    const scene = await faultyMatch({ isDeployed: true })
    const { last, held } = await throwIn(scene, 'abc')
    await scene.rig.run(200_000, () => scene.rig.events().includes('hold-ended'))
    await last.ask('ping')
    expect([held, scene.host().stats.held, last.closed]).toEqual([1, 0, undefined])
  })

  it('a held room whose character is needed elsewhere plays on', async () => {
    const scene = await faultyMatch({ isDeployed: true, rules: { character: bag } })
    const { last, held } = await throwIn(scene, 'abc')
    const room = () => scene.host().rooms.get('c')
    const { tick } = room()
    await scene.enter('c', 'a')
    expect([held, scene.host().stats.held, last.closed, room().tick > tick]).toEqual([1, 0, 'REPLACED', true])
  })

  it('a held world stays held, although another server has once asked for it', async () => {
    const scene = await faultyMatch({ isDeployed: true, rules: { lasting: true } })
    const key = scene.host().runner.roomNamed('main').saves.run.world.key
    await scene.rig.ask('take', { run: await scene.rig.ask('openRun', null), key })
    scene.bugs.always.add('onTick')
    await scene.rig.run(8_000)
    expect([scene.host().stats.held, scene.rig.events().includes('hold-ended')]).toEqual([1, false])
  })

  it('a release counts as failing even if its rooms cannot be held', async () => {
    const { rig, host, bugs, enter } = await faultyMatch({ isDeployed: true, restartMs: undefined })
    await enter('cid', 'other')
    bugs.always.add('onTick')
    await rig.run(5_000)
    expect([host().stats.held, host().runner.recovery.release.failure]).toEqual([0, expect.stringContaining('2 of 2')])
  })
})
