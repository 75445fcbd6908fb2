/** A game whose matches are kept through restarts. Stored files belong to it, so it must not change. */
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

const miner = defineCharacter({ initial: { gold: 0 } })

/** Each payout prints a line. Unless the bank `pays`, it then fails, and stays pending. */
export function mineOf(pays = true) {
  const game = defineGame({
    id: 'mine',
    tickRate: 20,
    input: {},
    attributes: { room: { holes: 0, shifts: 0 } },
    entities: { hole: { max: 8, fields: { depth: int(0, 99) } } },
    messages: { toServer: { dig: request({ depth: int(0, 99) }, { gold: int(0, 999) }), finish: {} } },
  })
  const rules = defineRules(game, {
    character: miner,
    onCreate: (room) => room.scheduleEvery('shift', 250),
    onLeave: (room, player) => room.effect('payout', { gold: miner.of(player).gold }),
    timers: { shift: (room) => room.setAttributes({ shifts: room.attributes.shifts + 1 }) },
    messages: {
      dig(room, player, { depth }) {
        room.spawn('hole', { depth })
        room.setAttributes({ holes: room.attributes.holes + 1 })
        miner.change(player, (saved) => {
          saved.gold += depth
        })
        return { gold: miner.of(player).gold }
      },
      finish: (room) => room.close(),
    },
    effects: {
      payout({ id, room, data }) {
        process.stdout.write(`payout ${room} ${JSON.stringify(data)} ${id}\n`)
        if (!pays) throw new Error('The bank is closed.')
      },
    },
  })
  return { game, rules, options: { graceMs: 120_000, limits: { maxBusyShare: 1 } } }
}
