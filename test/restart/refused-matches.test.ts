/** What was answered is saved, even if no code of that match can run again. In virtual time. */
import { defineGame, int } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { goldRig, KINDS } from './gold-rig.ts'

const LONG = { tags: ['long'] }

/** Ann sells for 10, pays Bob 5, and puts 1 into the chest. The server dies before it has saved or banked any of it. */
async function crashed(rules, { drift = 1, strikes = 0, edition = 4 } = {}) {
  const gold = goldRig({ edition, rules })
  const { rig, bugs, calls, start, enter } = gold
  bugs.drift = drift
  let isCut = false
  const first = start({ line: (store) => ({ ask: (...asked) => isCut || store.ask(...asked) }) })
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  await rig.run(1_500)
  isCut = bugs.bankIsDown = true
  for (const what of ['sell', 'pay', 'stash']) await ann.ask(what)
  first.kill()
  const { matchId } = first.host.runner.roomNamed('den').parts.hooks.lateCalls
  if (strikes > 0) first.volume.note = { crashes: 2, room: 'den', culprits: Array(strikes).fill(matchId) }
  bugs.bankIsDown = false
  calls.length = 0
  const audit = async (version) => [await gold.bagOf('ann', version), await gold.bagOf('bob', version), gold.banked()]
  return { ...gold, first, audit, players: [ann, bob] }
}

const SAVED = [84, 105, 10]

describe.each(Object.entries(KINDS))('with %s', (kind, rules) => {
  it.each([
    ['that is blamed again', { strikes: 2 }],
    ['of edition 3 that is blamed once', { strikes: 1, edition: 3 }],
  ])(
    'a match %s is saved without its hooks, and its pending effect runs',
    kind === 'saved fields' ? {} : LONG,
    async (_, setting) => {
      const { start, enter, audit, calls, rig } = await crashed(rules, setting)
      const { host } = start()
      expect([await audit(), calls, rig.events().includes('effects-given-up')]).toEqual([SAVED, [], false])
      await enter('cid')
      const { attributes, world } = host.rooms.get('den')
      expect([attributes.chest, world.clock.count, world.miner.count]).toEqual([
        kind === 'a persistent world' ? 1 : 0,
        1,
        1,
      ])
    },
  )

  it('a version that cannot take the match saves it', LONG, async () => {
    const { start, audit, definition, toServer, rules: own } = await crashed(rules, { drift: 0 })
    const entities = { clock: { fields: { hour: int(0, 9) } }, miner: { fields: { gold: int(0, 999) } } }
    const game = defineGame({ ...definition, entities, messages: { toServer } })
    start({ game, rules: { ...own, upgrade: false } })
    expect(await audit(game)).toEqual(SAVED)
  })

  it('a replay that differs is saved only if the saves are not in the world', LONG, async () => {
    const { start, audit, bugs, rig } = await crashed(rules)
    bugs.drift = 2
    start()
    const isSaved = kind === 'characters'
    expect([await audit(), rig.events().includes('match-not-saved')]).toEqual([
      isSaved ? SAVED : [100, 100, 0],
      !isSaved,
    ])
  })
})

it('a refused match is saved by the next process if its own dies first', async () => {
  const { rig, start, audit, first, banked } = await crashed({}, { strikes: 2 })
  const second = start({ line: () => ({ ask() {} }) })
  await rig.finish(second.keeper.ready())
  await rig.run(500)
  expect(banked()).toBe(0)
  second.kill()
  start()
  expect([await audit(), first.files.has('den.journal.lost')]).toEqual([SAVED, true])
})

it('no step runs again once its replay has crashed the server', LONG, async () => {
  const { rig, start, audit, bugs, players } = await crashed(KINDS['saved fields'], { strikes: 3 })
  // Clients run steps, too.
  for (const { client } of players) void client.leave()
  let steps = 0
  Object.defineProperty(bugs, 'drift', { get: () => Math.sign(++steps) })
  await rig.finish(start().keeper.ready())
  expect([steps, await audit()]).toEqual([0, [100, 100, 0]])
})
