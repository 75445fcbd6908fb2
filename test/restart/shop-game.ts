/** A shop that also runs on the last release. Its bank fails while `folder` has the file "closed". */
import { appendFileSync, existsSync } from 'node:fs'
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

const bag = defineCharacter({ initial: { gold: 30, swords: 0, tip: 0 } })

export function shopGame(folder: string) {
  const look = request({}, { gold: int(0, 99), swords: int(0, 9) })
  const messages = { toServer: { look, buy: request({}), tip: request({}), finish: {} } }
  const game = defineGame({ id: 'shop', edition: 5, tickRate: 10, input: {}, entities: {}, messages })
  function bank({ id, data }) {
    appendFileSync(`${folder}/asked`, `${data} ${id}\n`)
    if (existsSync(`${folder}/closed`)) throw new Error('the answer is lost')
    appendFileSync(`${folder}/paid`, `${data} ${id}\n`)
  }
  const answers = { charge: (_room, { player }) => bag.change(player, (own) => void own.swords++) }
  const rules = defineRules(game, {
    character: bag,
    messages: {
      look: (_room, player) => ({ gold: bag.of(player).gold, swords: bag.of(player).swords }),
      async buy(room, player) {
        room.effect('charge', 'sword', { player })
        bag.change(player, (own) => void Object.assign(own, { gold: own.gold - 10 }))
        await room.save()
      },
      async tip(room, player) {
        bag.change(player, (own) => void Object.assign(own, { gold: own.gold - 1, tip: own.tip + 1 }))
        await room.save()
      },
      finish: (room) => room.close(),
    },
    onLeave(room, player) {
      if (bag.of(player).tip > 0) room.effect('pay', 'tip', { key: player.identity.id })
      bag.change(player, (own) => void Object.assign(own, { tip: 0 }))
    },
    effects: { charge: bank, pay: bank },
    answers,
  })
  return { game, rules, options: { limits: { maxBusyShare: 1 } } }
}
