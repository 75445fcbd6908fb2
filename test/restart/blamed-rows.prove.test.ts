/** Saved data that crashes the process is blamed beyond its match. In virtual time. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { expect, it } from 'vitest'
import { culpritOf, refusalMsOf, strikesIn } from '../../server/src/store/row-blame.ts'
import { hostsRig } from './hosts-rig.ts'

const MINUTE_MS = 60_000
const gameOf = (fields, step) =>
  defineGame({
    id: 'farm',
    tickRate: 10,
    input: {},
    entities: { crop: { fields: { isBad: int(0, 1), ...fields }, step } },
    messages: { toServer: { plant: request({}), ping: request({}) } },
  })

/** Ann has planted something bad in the room, and left. From then on, the code of `place` exits the process when it meets that. */
async function planted(place, room = 'town') {
  const rig = hostsRig()
  const state = { crashes: 0, isBuggy: false, server: undefined }
  const meets = (where, isBad) => {
    if (where !== place || !isBad || !state.isBuggy || !state.server.isAlive) return
    state.crashes++
    state.server.exit()
  }
  const step = (crop) => meets(crop.owner === 0 ? 'a step' : "a player's step", crop.isBad)
  const migrate = (own) => meets('a migration', own.isBad) ?? own
  const boards = (own) => meets('boards', own.isBad) ?? { name: 'farmer', scores: {} }
  const rulesOf = (migrations) => {
    const bag = defineCharacter({ initial: { isBad: 0 }, migrations, boards })
    const hasBadCrop = ({ world }) => [...world.crop].some((crop) => crop.isBad && crop.owner === 0)
    return {
      character: bag,
      lasting: (id) => id === 'town',
      onJoin(at, player) {
        meets('onJoin', bag.of(player).isBad)
        meets("onJoin, for the world's data", hasBadCrop(at))
        if (place === "a player's step") at.spawn('crop', { isBad: bag.of(player).isBad, owner: player.seat })
      },
      onLeave: (_, player) => meets('onLeave', bag.of(player).isBad),
      onTick: (at) => meets('onTick', hasBadCrop(at)),
      onRestore: (at) => meets('onRestore', hasBadCrop(at)),
      messages: {
        ping: (_, player) => meets('a handler', bag.of(player).isBad),
        plant(at, player) {
          bag.change(player, (own) => {
            own.isBad = 1
          })
          at.spawn('crop', { isBad: 1 })
          at.scheduleEvery('harvest', 500)
          at.effect('buy', null, place === "a character's answer" ? { player } : {})
        },
      },
      timers: { harvest: () => meets('a timer', true) },
      effects: { buy: () => (state.isBuggy ? 1 : Promise.reject(new Error('away'))) },
      answers: { buy: (_, { player }) => meets(player ? "a character's answer" : 'an answer', true) },
      upgrade: { entities: { crop: () => meets('an upgrade', true) ?? { size: 1 } } },
    }
  }
  let release = { game: gameOf({}, step), rules: rulesOf([]), codeHash: 'good' }
  const start = () => Object.assign(state, { server: rig.start({ ...release, wallMs: () => rig.time.now() }) })
  const deploy = async (changes) => {
    await state.server.stop()
    release = { ...release, ...changes }
    start()
  }
  /** Runs the host, which restarts each process that has exited. */
  async function run(ms, isDone = () => false) {
    for (const untilMs = rig.time.now() + ms; rig.time.now() < untilMs && !isDone();) {
      await rig.run(250)
      if (!state.server.isAlive) start()
    }
  }
  /** Joins, and stays for a moment. Returns the error's text, if the server refuses for good. */
  async function visit(name, id = room) {
    const outcome = {}
    rig.enter(name, id, release.game).then(
      (client) => Object.assign(outcome, { client }),
      (error) => Object.assign(outcome, { error }),
    )
    await run(30_000, () => outcome.client ?? outcome.error)
    if (outcome.error?.code === 'JOIN_REFUSED') return outcome.error.text
    outcome.client?.request('ping', {}).catch(() => {})
    await run(6_000)
    void outcome.client?.leave()
    await run(3_000)
    // The match that has crashed is still ending.
    return outcome.error?.code === 'NOT_READY' ? visit(name, id) : undefined
  }
  /** Returns the refusal. */
  async function visitUntilRefused() {
    for (let visits = 0; visits < 20; visits++) {
      const refusal = await visit('ann')
      if (refusal !== undefined) return refusal
    }
    return 'never refused'
  }
  start()
  const ann = await rig.join('ann', room, release.game)
  await rig.finish(ann.request('plant', {}))
  await rig.finish(ann.leave())
  await run(MINUTE_MS, () => state.server.host.runner.rooms.size === 0)
  await deploy({
    codeHash: 'bad',
    ...(place === 'a migration' && { rules: rulesOf([migrate]) }),
    ...(place === 'an upgrade' && { game: gameOf({ size: int(0, 9) }, step) }),
  })
  // Within three minutes of a deploy, a blamed match would wait for a rollback.
  await run(4 * MINUTE_MS)
  state.isBuggy = true
  return { rig, state, run, deploy, visit, visitUntilRefused }
}

it.each([
  ['a timer', 'town', 'saved world'],
  ['a step', 'town', 'saved world'],
  ['an answer', 'town', 'saved world'],
  ['onTick', 'town', 'saved world'],
  ['onRestore', 'town', 'saved world'],
  ['an upgrade', 'town', 'saved world'],
  ['onJoin', 'town', 'your saved data'],
  ['onJoin', 'arena', 'your saved data'],
  ["a player's step", 'arena', 'your saved data'],
  ["a character's answer", 'arena', 'your saved data'],
  ['a handler', 'town', 'your saved data'],
  ['onLeave', 'arena', 'your saved data'],
  ['boards', 'arena', 'your saved data'],
  ['a migration', 'arena', 'your saved data'],
])('data that crashes %s in the %s is refused after two loads, until a fix', async (place, room, blamed) => {
  const { rig, state, deploy, visit, visitUntilRefused } = await planted(place, room)
  expect(await visitUntilRefused()).toContain(blamed)
  const { crashes } = state
  // A blamed match ends with its hooks once.
  expect([crashes, rig.events().includes('row-blamed')]).toEqual([place === 'onLeave' ? 4 : 2, true])
  expect(await visit('bob', blamed === 'saved world' ? 'lounge' : room)).toBeUndefined()
  // A clean restart forgets the crash note.
  await deploy({})
  expect([await visit('ann'), state.crashes]).toEqual([expect.stringContaining(blamed), crashes])
  state.isBuggy = false
  await deploy({ codeHash: 'fixed' })
  expect([await visit('ann'), rig.violations]).toEqual([undefined, []])
})

it('strikes add up although the crashes are far apart, and the refusal doubles', async () => {
  const { state, run, visit } = await planted('a timer')
  for (const minutes of [30, 0]) {
    await visit('ann')
    await run(minutes * MINUTE_MS)
  }
  expect([await visit('ann'), state.crashes]).toEqual([expect.stringContaining('10 min'), 2])
  await run(10 * MINUTE_MS)
  await visit('ann')
  expect([await visit('ann'), state.crashes]).toEqual([expect.stringContaining('20 min'), 3])
})

it('a world that crashes each join is refused in the end, whoever comes', async () => {
  const { state, visit } = await planted("onJoin, for the world's data")
  const refusals = []
  for (let at = 0; at < 10; at++) refusals.push(await visit(`player-${at}`))
  expect([refusals.at(-1), state.crashes]).toEqual([expect.stringContaining('saved world'), 6])
})

it('a world that was deleted begins anew at once', async () => {
  const { rig, state, visit, visitUntilRefused } = await planted('a timer')
  await visitUntilRefused()
  await rig.finish(state.server.host.sleeping.delete('town'))
  expect([await visit('ann'), await visit('ann'), state.crashes]).toEqual([undefined, undefined, 2])
})

it('a crash note carries any key, and a strike of another day does not count', () => {
  const strike = { key: 'player:main:a b,c/d%2F:7?\n', hold: 12, isShared: true }
  expect(culpritOf(strike)).toMatch(/^[^\s,/]+$/)
  expect(strikesIn([culpritOf(strike), 'town/0000abcd', '@%:1'])).toEqual([strike])
  const text = '86400000 2 - 3;1 1 - 3;'
  expect([86_400_000, 86_400_002].map((nowMs) => refusalMsOf({ text, nowMs }, undefined))).toEqual([600_000, 0])
})
