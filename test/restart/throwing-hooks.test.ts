/** What a hook that throws leaves of its effects, and of its changes to characters. In virtual time. */
import { NetError } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { goldRig, KINDS } from './gold-rig.ts'

const deposit = (room) => room.effect('deposit', 10)
const keyed = (room) => room.effect('deposit', 10, { key: 'ann' })
const pay = (_room, player, bag) => bag.change(player, (own) => void Object.assign(own, { gold: own.gold - 10 }))
const stash = (room) => room.setAttributes({ chest: 10 })
const overflow = (room) => room.setAttributes({ chest: 'x'.repeat(20_000) })
function fail() {
  throw new Error('a mistake')
}
const refuse = (_room, player, bag) =>
  bag.change(player, () => {
    throw new NetError('REQUEST_REFUSED', 'Too dear.')
  })

/** Ann makes `calls` run in the hook that `install` sets. Returns her gold and the bank's. */
async function outcome(calls, install, { kind = 'characters' } = {}) {
  const { rig, rules, start, enter, bagOf, banked } = goldRig({ rules: { ...KINDS[kind], onLeave() {} } })
  const act = install(rules, (room, player) => {
    for (const call of calls) call(room, player, rules.character)
  })
  start()
  const ann = await enter('ann')
  await (act ?? (() => ann.ask('sell').catch(() => {})))(ann.client, enter)
  await rig.run(500)
  void ann.client.leave()
  await rig.run(500)
  return [await bagOf('ann'), banked()]
}

const inRequest = ({ messages }, hook) => void Object.assign(messages, { sell: hook })
const inAsyncRequest = (rules, hook) => inRequest(rules, async (...given) => hook(...given))
function inTimer(rules, hook) {
  rules.timers = { later: (room) => hook(room, room.players.get(1)) }
  inRequest(rules, (room) => void room.schedule('later', 0))
}
function inMessage({ messages }, hook) {
  messages.win = hook
  return (client) => client.send('win', {})
}
function inOnLeave(rules, hook) {
  rules.onLeave = (room, player) => room.id === 'den' && hook(room, player)
  return () => {}
}
function inAnswer(rules, hook) {
  rules.effects.ask = () => 1
  rules.answers = { ask: (room) => hook(room, room.players.get(1)) }
  inRequest(rules, (room) => room.effect('ask', null))
}
const UNDONE = [100, 0]

describe('a handler that throws loses its effects and character changes', () => {
  it.each([
    ['a request, before its price', [deposit, fail, pay], inRequest],
    ['a request whose change refuses', [deposit, refuse], inRequest],
    ['a request, between two prices', [pay, (room) => room.random(), pay, fail, deposit], inRequest],
    ['a request with a keyed effect', [keyed, refuse], inRequest],
    ['a message', [deposit, fail, pay], inMessage],
    ['an async request, before its price', [deposit, fail, pay], inAsyncRequest],
    ['an async request, before its effect', [pay, pay, fail, deposit], inAsyncRequest],
    ['a request that reaches a limit', [deposit, overflow, pay], inRequest],
  ])('%s', async (_, calls, install) => {
    expect(await outcome(calls, install)).toEqual(UNDONE)
  })

  it('an onJoin that refuses', async () => {
    function install(rules, hook) {
      rules.onJoin = (room, player) => player.identity === 'bob' && hook(room, player)
      return (_client, enter) => enter('bob').catch(() => {})
    }
    expect(await outcome([deposit, refuse], install)).toEqual(UNDONE)
  })

  it('a change of a saved field', async () => {
    expect(await outcome([pay, deposit, fail], inRequest, { kind: 'saved fields' })).toEqual(UNDONE)
  })

  it("an async request, with an effect that answers to the player's character", async () => {
    function install(rules, hook) {
      rules.answers = { deposit() {} }
      inAsyncRequest(rules, hook)
    }
    const order = (room, player) => room.effect('deposit', 10, { player })
    expect(await outcome([order, fail, pay], install)).toEqual(UNDONE)
  })
})

describe('a hook that throws loses them, too', () => {
  it.each([
    ['an attribute', stash],
    ['a field', (room) => void room.world.clock.at(0).time++],
    ['a new entity', (room) => room.spawn('clock', {})],
    ["a player's attribute", (_room, player) => player.setAttributes({ sword: true })],
  ])('if it has bought %s', async (_, buy) => {
    expect(await outcome([pay, buy, fail], inRequest)).toEqual(UNDONE)
  })

  it.each([
    ['a timer', inTimer],
    ['onLeave', inOnLeave],
    ["the handler of a match's answer", inAnswer],
  ])('if it is %s that reaches a limit', async (_, install) => {
    expect(await outcome([deposit, overflow], install)).toEqual(UNDONE)
  })

  it('if its effect would have replaced another', async () => {
    expect(await outcome([keyed, keyed, keyed, pay, fail], inRequest)).toEqual(UNDONE)
  })

  it('if it awaits after its change', async () => {
    const install = (rules, hook) =>
      inRequest(rules, async (...given) => {
        hook(...given)
        await null
      })
    expect(await outcome([deposit, pay], install)).toEqual(UNDONE)
  })
})

it('a hook that does not throw keeps them', async () => {
  expect(await outcome([deposit, pay], inRequest)).toEqual([90, 10])
})
