/** A game whose every kind of function throws when a test says so, on a production server. */
import { button, defineCharacter, defineGame, int, NetError, press, request } from 'tickmesh'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { hostsRig } from './hosts-rig.ts'
import { NoCoins } from './market-rig.ts'

export async function throwingRig({ isDeployed = false, hasCharacters = false, ...options } = {}) {
  const rig = hostsRig({ census: new NoCoins(1) })
  /** The names of the functions that throw each time. With `isFixed`, nothing throws. */
  const bugs = { always: new Set(), isFixed: false }
  function mistake(where) {
    if (!bugs.isFixed) throw new Error(`a mistake in ${where}`)
  }
  const at = (name) => void (bugs.always.has(name) && mistake(name))
  const hero = {
    fields: { orders: int(0, 99) },
    step(one, { dig, slip, order }, ctx) {
      if (ctx.predicting) return
      if (dig || slip) mistake(dig ? 'digging' : 'slipping')
      if (order) ctx.command('deliver', { order: ++one.orders })
    },
  }
  const game = defineGame({
    id: 'throwing',
    tickRate: 10,
    input: { dig: button(), slip: press(), order: press() },
    entities: { hero, monster: { max: 16, fields: {}, step: (_one, _input, ctx) => ctx.predicting || at('monster') } },
    commands: { deliver: { order: int(0, 99) } },
    messages: { toServer: { say: { word: int(0, 9) }, plant: {}, overflow: {}, buy: request({}), ping: request({}) } },
    step: (_world, ctx) => ctx.predicting || at('step'),
  })
  const rules = {
    ...(hasCharacters && { character: defineCharacter({ initial: {} }) }),
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat })
      at('onJoin')
    },
    onLeave: () => at('onLeave'),
    onTick: () => at('onTick'),
    timers: { bomb: () => mistake('the bomb') },
    commands: { deliver: (_room, { order }) => mistake(`order ${order}`) },
    messages: {
      say: (_room, _player, { word }) => mistake(`word ${word}`),
      plant: (room) => void room.schedule('bomb', 300),
      overflow: (room) => room.setAttributes({ chat: 'x'.repeat(20_000) }),
      buy() {
        throw new NetError('REQUEST_REFUSED', 'Too dear.')
      },
      ping() {},
    },
  }
  const files = []
  const crashFolder = { keep: (_room, _cause, report) => files.push(unpackCrash(packCrash(report()), 'a file')) }
  const host = () => rig.route().host
  const start = (codeHash, more = {}) =>
    rig.start({ game, rules, codeHash, crashFolder, development: false, rewindsRooms: true, ...options, ...more })
  async function deploy(codeHash) {
    await rig.route().stop()
    start(codeHash)
    await rig.run(2_000)
  }
  async function enter(name, room = 'main') {
    const player = { held: { dig: false } }
    player.client = await rig.join(name, room, game, { sample: () => player.held })
    player.client.onClose(({ code }) => Object.assign(player, { closed: code }))
    player.ping = () => rig.finish(player.client.request('ping', {}, { timeoutMs: 50_000 }))
    return player
  }
  start('good')
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  await rig.run(500)
  if (isDeployed) await deploy('bad')
  const room = () => host().rooms.get('main')
  const errors = () => rig.lines.filter(({ level }) => level === 'error')
  return { rig, bugs, files, host, start, deploy, enter, ann, bob, room, errors }
}
