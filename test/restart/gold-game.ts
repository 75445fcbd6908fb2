/** The game of the failure tests. Gold is in a bag, in a room's chest, or in a backend's bank. Players begin with 100. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { failTick } from '../../server/test/room/fail-tick.ts'

export const ALWAYS = Number.POSITIVE_INFINITY
/** The rules for each way to save. */
export const KINDS = {
  characters: {},
  'saved fields': { savedFields: { miner: ['gold'] } },
  'a persistent world': { lasting: (id) => id === 'den' },
}

export const bag = defineCharacter({ initial: { gold: 100 } })
export const give = (player, gold) => void bag.change(player, (own) => Object.assign(own, { gold: own.gold + gold }))
const gold = int(0, 999)

/** In the room "den", `onLeave` banks a player's bag, and `onDispose` banks the `prize`. `more` replaces rules. */
export function goldGame(more = {}, prize = 0) {
  /**
   * `step`, `timer`, `onTick` and `onRestore` count the throws that are yet to come there, and `tick` the errors that
   * "den" cannot undo in place. With another `drift`, the same version computes other ticks.
   */
  const bugs = { drift: 1, bankIsDown: false, losesReceipts: false }
  function at(place) {
    if (bugs[place]-- > 0) throw new Error(`a mistake in ${place}`)
  }
  /** The hooks that have run in "den". */
  const calls = []
  const note = (name, { id }) => id === 'den' && calls.push(name)
  const [ledger, receipts] = [new Map(), new Set()]
  const clock = {
    fields: { time: gold },
    step(one, _input, ctx) {
      one.time = (one.time + bugs.drift) % 1_000
      if (!ctx.predicting) at('step')
    },
  }
  const entities = { clock, miner: { fields: { gold } } }
  const toServer = { sell: request({}), pay: request({}), stash: request({}), look: request({}, { gold }), win: {} }
  // test/stored has journals of this game, so its definition must stay.
  const definition = { id: 'gold', tickRate: 10, input: {}, attributes: { room: { chest: 0 } } }
  const version = (changes) => defineGame({ ...definition, entities, messages: { toServer }, ...changes })
  function add(room, player, amount) {
    if (more.savedFields) room.world.miner.ownedBy(player.seat).gold += amount
    else give(player, amount)
  }
  const rules = {
    character: bag,
    onCreate(room) {
      note('onCreate', room)
      room.spawn('clock', {})
    },
    onRestore(room) {
      note('onRestore', room)
      at('onRestore')
    },
    onJoin: (room, { seat }) => void room.spawn('miner', { owner: seat }),
    onTick({ id }) {
      if (id === 'den' && bugs.tick-- > 0) failTick()
      at('onTick')
    },
    timers: { bell: () => at('timer') },
    messages: {
      sell(room, player) {
        add(room, player, -10)
        room.effect('deposit', 10)
        Object.assign(bugs, bugs.afterSale, { afterSale: undefined })
      },
      pay(room, player) {
        for (const other of room.players.values()) add(room, other, other === player ? -5 : 5)
      },
      stash(room, player) {
        add(room, player, -1)
        room.setAttributes({ chest: room.attributes.chest + 1 })
      },
      look: (_room, player) => ({ gold: bag.of(player).gold }),
      win: (room) => room.close(),
    },
    onLeave(room, player) {
      if (!note('onLeave', room)) return
      room.effect('deposit', bag.of(player).gold)
      add(room, player, -bag.of(player).gold)
    },
    onDispose(room) {
      if (note('onDispose', room) && prize > 0) room.effect('deposit', prize)
    },
    effects: {
      deposit({ id, data }) {
        if (bugs.bankIsDown) throw new Error('the bank is down')
        if (!ledger.has(id)) ledger.set(id, data)
        if (bugs.losesReceipts) throw new Error('the receipt is lost')
        receipts.add(id)
      },
    },
    ...more,
  }
  /** The bank books each id once. */
  const booked = () => [...ledger.values()].sort((a, b) => a - b)
  const banked = () => booked().reduce((sum, one) => sum + one, 0)
  return { game: version(), version, entities, toServer, rules, bugs, calls, receipts, booked, banked }
}
