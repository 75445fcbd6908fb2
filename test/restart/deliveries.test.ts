/** Deliveries and edits of a server that keeps its matches: in crash files, and through a pause or a kill. In virtual time. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { expect, it } from 'vitest'
import { characterEdits } from '../../server/src/database/character-edits.ts'
import { CrashReplay } from '../../server/src/dev/crash-replay.ts'
import { deliver } from '../../server/src/features/deliveries/deliver.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { Database } from '../../server/src/store/database.ts'
import { hostsRig } from './hosts-rig.ts'

const game = defineGame({
  ...{ id: 'table', tickRate: 10, attributes: { room: { pot: 0 } } },
  entities: { purse: { fields: { gold: int(0, 999) } } },
  messages: { toServer: { bet: request({}) } },
})
const hero = defineCharacter({ initial: { gold: 100, gems: 0 } })

/** Ann has 100 gold. `onLeave` pays out her purse, and `onDispose` the pot. */
function tableRig(more = {}) {
  const rig = hostsRig()
  const [files, paid] = [[], new Map()]
  const rules = {
    character: hero,
    savedFields: { purse: ['gold'] },
    onJoin: (room, { seat }) => void room.spawn('purse', { owner: seat }),
    onLeave(room, player) {
      room.effect('pay', hero.of(player).gold)
      hero.change(player, (own) => (own.gold = 0))
    },
    onDispose: (room) => void room.effect('pay', room.attributes.pot),
    messages: {
      bet(room, player) {
        hero.change(player, (own) => (own.gold -= 30))
        room.attributes.pot += 30
        room.save()
      },
    },
    effects: { pay: ({ id, data }) => void paid.set(id, data) },
    answers: { gems: (_room, { player, data }) => hero.change(player, (own) => (own.gems += data)) },
    ...more,
  }
  const crashFolder = { keep: (_room, _cause, report) => files.push(unpackCrash(packCrash(report()), 'a file')) }
  const start = () => rig.start({ game, rules, crashFolder, development: false, rewindsRooms: true })
  const database = new Database(rig.database.link({ index: 9, accept: (run) => run() }), rig.timer, () => {})
  const games = [{ game, rules }]
  const edits = characterEdits({ database, timer: rig.timer, games: () => games, record: { async add() {} } }, 'shop')
  const give = {
    edit: () => rig.finish(edits.change('ann', [{ path: 'gems', add: 1 }], { id: 'gift' })).catch(({ code }) => code),
    delivery: () => rig.finish(deliver({ database, games }, { account: 'ann', name: 'gems', data: 1, id: 'gift' })),
  }
  const saved = async () => JSON.parse((await rig.ask('history', { key: 'player:main:ann' })).now.data)
  start()
  return { rig, files, paid, start, give, saved, join: () => rig.player('ann', 'main', game) }
}

/** The message has what the tick and the call have done before the throw. */
function fail(room, player) {
  throw new Error(`${JSON.stringify(hero.of(player))} beside a pot of ${room.attributes.pot} in tick ${room.tick}`)
}

it.each([
  ['edit', 'during the match', 'rules.onCharacterEdit'],
  ['delivery', 'during the match', 'rules.answers.gems'],
  ['delivery', 'before the join', 'rules.answers.gems'],
])('a crash file repeats the throw of the %s that was stored %s', async (what, when, call) => {
  const { rig, files, start, give, join } = tableRig({
    onJoin(room, player) {
      room.spawn('purse', { owner: player.seat })
      hero.change(player, (own) => (own.gems = 7))
    },
    onTick: (room) => void room.attributes.pot++,
    onCharacterEdit: fail,
    answers: { gems: (room, { player }) => fail(room, player) },
  })
  if (when === 'before the join') await give[what]()
  await join()
  if (when === 'during the match') await give[what]()
  await rig.run(2_000)
  expect([rig.errors(), files.length]).toMatchObject([[{ call }], 1])

  rig.route().kill()
  rig.route().files.clear()
  await rig.run(20_000)
  const { keeper, host } = start()
  const server = { host: () => host, database: undefined, timer: rig.timer, log() {} }
  const replay = new CrashReplay(files[0], server, keeper)
  await rig.finish(replay.open())
  expect(await rig.finish(replay.play())).toBe('failed')
  const [first, again] = rig.errors()
  expect(again.message).toBe(first.message)
})

it.each([
  ['edit', 'lost'],
  ['edit', 'unanswered'],
  ['delivery', 'lost'],
  ['delivery', 'unanswered'],
])('an applied %s counts once if its save is %s, and the server is killed', async (what, fate) => {
  const { rig, start, give, join, saved } = tableRig()
  const ann = await join()
  await ann.ask('bet')
  const gems = () => hero.of(rig.route().host.rooms.get('main').players.get(ann.client.seat)).gems
  rig.outage(fate, /^save$/, rig.route())
  await give[what]()
  await rig.run(2_000)
  expect(gems()).toBe(1)
  rig.route().kill()
  start()
  await rig.run(5_000)
  expect(await give[what]()).toMatchObject({ isRepeated: true })
  await rig.run(3_000)
  expect([ann.closed, gems(), await saved()]).toEqual([undefined, 1, { gold: 70, gems: 1 }])
})

it('an edit waits for a match that is silent for 20 s, which keeps its player and its pot', async () => {
  const { rig, give, join, saved, paid } = tableRig()
  const ann = await join()
  await ann.ask('bet')
  const endOutage = rig.outage('lost')
  for (let n = 0; n < 7; n++) expect(await give.edit()).toBe('NOT_READY')
  endOutage()
  await rig.run(6_000)
  expect([await give.edit(), ann.closed]).toEqual([{ differences: [], isRepeated: true }, undefined])
  await rig.finish(ann.client.leave())
  await rig.run(60_000, () => paid.size === 2)
  expect([[...paid.values()], await saved()]).toEqual([[70, 30], { gold: 0, gems: 1 }])
})
