import { defineCharacter, defineRules } from 'tickmesh'
import { game } from './game.ts'

export { game }

const WAGE = 1
const worker = defineCharacter({ initial: { shifts: 0 } })

export const rules = defineRules(game, {
  character: worker,
  effects: { pay: () => void process.stdout.write('paid\n') },
  onJoin: (room, { seat }) => void room.spawn('miner', { owner: seat, curse: seat === 3 ? 9 : 0 }),
  onLeave: (room) => room.effect('pay'),
  onTick(room) {
    for (const miner of room.world.miner) if (miner.curse === 9) throw new Error('too cursed')
    if (room.players.has(2) && !room.players.has(1)) throw new Error('no foreman')
  },
  messages: {
    earn(room, player) {
      const miner = room.world.miner.ownedBy(player.seat) ?? { gold: 0 }
      miner.gold += WAGE
      return { gold: miner.gold, shifts: worker.change(player, (data) => ++data.shifts) }
    },
    curse: (room, { seat }, { by }) => void Object.assign(room.world.miner.ownedBy(seat) ?? {}, { curse: by }),
  },
})
