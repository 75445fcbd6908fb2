/** The gold game has no inputs. This one has, and its steps, commands and rules throw when a test says so. */
import { button, defineGame, entityRef, int, NetError, press, request } from 'tickmesh'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { hostsRig } from './hosts-rig.ts'

/** To buy these items throws. */
export const [BAD_STEP, BAD_COMMAND] = [8, 9]

/** Ann and Bob play on a production server. A hero pays in its step for what a command delivers. */
export async function faultyMatch({ isDeployed = false, rules: more = {}, ...options } = {}) {
  const rig = hostsRig()
  /** `always` has the names of the functions that throw each time. With `isFixed`, nothing throws. */
  const bugs = { always: new Set(), isFixed: false }
  function mistake(where) {
    if (!bugs.isFixed) throw new Error(`a mistake in ${where}`)
  }
  const at = (name) => void (bugs.always.has(name) && mistake(name))
  const hero = {
    fields: { gold: int(0, 99), items: int(0, 99) },
    step(one, { buy, dig }, ctx) {
      if (buy) one.gold--
      if (!ctx.predicting && (dig || buy?.item === BAD_STEP)) mistake(dig ? 'digging' : 'buying')
      if (buy) ctx.command('deliver', { to: one.id, item: buy.item })
    },
  }
  const monster = {
    max: 64,
    fields: { age: int(0, 9_999), breaksAt: int(0, 9_999), after: int(0, 9_999) },
    step(one, _input, ctx) {
      if (++one.age === one.breaksAt && !ctx.predicting) mistake('a monster')
      one.after++
    },
  }
  const game = defineGame({
    ...{ id: 'faulty', tickRate: 10, entities: { hero, monster } },
    input: { dig: button(), buy: press({ item: int(0, 9) }) },
    commands: { deliver: { to: entityRef(), item: int(0, 9) } },
    messages: { toServer: { say: { word: int(0, 9) }, plant: {}, overflow: {}, beg: request({}), ping: request({}) } },
    step: (_world, ctx) => ctx.predicting || at('step'),
  })
  const rules = {
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat, gold: 50 })
      at('onJoin')
    },
    onLeave: () => at('onLeave'),
    onTick: (room) => at('onTick') ?? bugs.onTick?.(room),
    timers: { bomb: () => mistake('the bomb') },
    commands: {
      deliver: (room, { to, item }) => (item === BAD_COMMAND ? mistake(`order ${to}`) : room.find(to).items++),
    },
    messages: {
      say: (_room, _player, { word }) => mistake(`word ${word}`),
      plant: (room) => void room.schedule('bomb', 300),
      overflow: (room) => room.setAttributes({ chat: 'x'.repeat(20_000) }),
      beg() {
        throw new NetError('REQUEST_REFUSED', 'Too dear.')
      },
      ping() {},
    },
    ...more,
  }
  const files = []
  const crashFolder = { keep: (_room, _cause, report) => files.push(unpackCrash(packCrash(report()), 'a file')) }
  const start = (codeHash = 'good') =>
    rig.start({ game, rules, codeHash, crashFolder, development: false, rewindsRooms: true, ...options })
  async function deploy(codeHash) {
    await rig.route().stop()
    start(codeHash)
    await rig.run(2_000)
  }
  async function crash() {
    rig.route().kill()
    start()
    await rig.run(3_000)
  }
  async function enter(name, room = 'main') {
    const held = { dig: false }
    const player = await rig.player(name, room, game, { sample: () => held })
    player.client.onFrame((view) => {
      const { gold, items } = view.hero.ownedBy(player.client.seat) ?? {}
      player.shown = { gold, items }
    })
    function buy(item, ms = 1_000) {
      player.client.press('buy', { item })
      return rig.run(ms)
    }
    return Object.assign(player, { held, buy })
  }
  const host = () => rig.route().host
  start()
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  await rig.run(500)
  if (isDeployed) await deploy('bad')
  const room = () => host().rooms.get('main')
  const { failures } = host().runner.roomNamed('main').parts.hooks
  /** Counts the throws of the first room, which none of them may replace. */
  const throws = () => (rig.events().includes('room-failed') ? 'a new room' : failures.count)
  return { rig, game, bugs, files, host, start, deploy, crash, enter, ann, bob, room, throws, errors: rig.errors }
}
