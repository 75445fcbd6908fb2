/** What an operator learns of a call that was undone: its log line, its metrics and its crash file. In virtual time. */
import { describe, expect, it } from 'vitest'
import { CrashReplay } from '../../server/src/dev/crash-replay.ts'
import { BAD_COMMAND, BAD_STEP, faultyMatch } from './faulty-steps.ts'

const LONG = { tags: ['long'] }
const always = (name) => (scene) => scene.bugs.always.add(name)

/** The function, its log event, and what makes it throw. */
const THROWS = [
  ['rules.messages.say', 'message-rule-failed', ({ ann }) => ann.client.send('say', { word: 7 })],
  ['rules.messages.overflow', 'message-rule-failed', ({ ann }) => ann.client.send('overflow', {})],
  ['rules.onJoin', 'join-rule-failed', (scene) => always('onJoin')(scene) && scene.enter('cid').catch(() => {})],
  ['rules.onLeave', 'hook-failed', (scene) => void (always('onLeave')(scene) && scene.ann.client.leave())],
  ['rules.onTick', 'hook-failed', always('onTick')],
  ['rules.timers.bomb', 'hook-failed', ({ ann }) => ann.client.send('plant', {})],
  ['rules.commands.deliver', 'hook-failed', ({ ann }) => ann.buy(BAD_COMMAND, 0)],
  ["the game's entities.hero.step", 'step-failed', ({ ann }) => ann.buy(BAD_STEP, 0)],
  ["the game's step", 'step-failed', always('step')],
]

it.each(THROWS)('%s gets one line %s, and a crash file that repeats its throw', async (name, event, provoke) => {
  const scene = await faultyMatch()
  const { rig, host, room, bob, files, errors, start } = scene
  const before = room()
  await provoke(scene)
  await rig.run(2_000)
  await bob.ask('ping')
  const line = {
    event,
    room: 'main',
    call: name.split(' ').at(-1),
    message: expect.stringContaining(`${name} threw an error, and was undone.`),
  }
  expect(errors()).toMatchObject([line])
  expect([room() === before, files.length, host().counts.roomFailures > 0]).toEqual([true, 1, true])

  rig.route().kill()
  rig.route().files.clear()
  const { keeper } = start('good')
  const replay = new CrashReplay(files[0], { host, database: undefined, timer: rig.timer, log() {} }, keeper)
  await rig.finish(replay.open())
  expect(await rig.finish(replay.play())).toBe('failed')
  const [first, again] = errors()
  expect(again.message).toBe(first.message)
})

it('a refusal is no failure', async () => {
  const { ann, host, files, errors } = await faultyMatch({ development: true })
  await expect(ann.ask('beg')).rejects.toMatchObject({ code: 'REQUEST_REFUSED' })
  expect([errors(), files, host().counts.roomFailures]).toEqual([[], [], 0])
})

describe('a message that throws again and again', () => {
  async function flood(options) {
    const scene = await faultyMatch(options)
    for (let n = 0; n < 20; n++) scene.ann.client.send('say', { word: n % 10 })
    scene.bob.client.send('say', { word: 0 })
    await scene.rig.run(1_000)
    return scene
  }

  it('is logged once a minute for each player, and counted each time', LONG, async () => {
    const { rig, ann, host, errors, files } = await flood()
    expect([errors().length, files.length, host().counts.roomFailures, host().stats.failing]).toEqual([2, 1, 21, 0])
    await rig.run(60_000)
    ann.client.send('say', { word: 0 })
    await rig.run(500)
    expect(errors().map(({ message }) => /left out \d+/.exec(message)?.[0])).toEqual([
      undefined,
      undefined,
      'left out 19',
    ])
  })

  it('is logged each time in development', async () => {
    expect((await flood({ development: true })).errors()).toHaveLength(21)
  })
})

it('under `tickmesh dev`, the match plays on as in production', LONG, async () => {
  const { rig, room, bugs, bob, errors } = await faultyMatch({ isEdited: true, development: true, isDeployed: true })
  const before = room()
  bugs.always.add('onTick')
  await rig.run(4_000)
  await bob.ask('ping')
  expect([room() === before, new Set(errors().map(({ event }) => event))]).toEqual([true, new Set(['hook-failed'])])
})
