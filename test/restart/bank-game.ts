/** A game that pays at its end, and also runs on the last release. Files in `folder` close its bank, and make its ticks throw. */
import { appendFileSync, existsSync, rmSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

const purse = defineCharacter({ initial: { gold: 0 } })

export function bankGame(folder: string) {
  const messages = { toServer: { earn: request({ gold: int(0, 99) }, { gold: int(0, 999) }), finish: {} } }
  const game = defineGame({ id: 'bank', edition: 5, tickRate: 10, input: {}, entities: {}, messages })
  const rules = defineRules(game, {
    character: purse,
    onTick({ id }) {
      if (!existsSync(`${folder}/${id}.bug`)) return
      if (id === 'retrying') rmSync(`${folder}/${id}.bug`)
      throw new Error(`a mistake in ${id}`)
    },
    messages: {
      earn(_room, player, { gold }) {
        purse.change(player, (own) => void Object.assign(own, { gold: own.gold + gold }))
        return { gold: purse.of(player).gold }
      },
      finish(room) {
        room.effect('announce', null)
        room.close()
      },
    },
    onLeave(room, player) {
      room.effect('pay', purse.of(player).gold)
      purse.change(player, (own) => void Object.assign(own, { gold: 0 }))
    },
    async onDispose(room) {
      if (room.id === 'mint') room.effect('pay', 'result')
      await wait(10)
    },
    effects: {
      announce() {},
      async pay({ id, data }) {
        appendFileSync(`${folder}/asked`, `${data} ${id}\n`)
        // A slow answer keeps an effect pending while a resumed match runs its hooks.
        await wait(2_000)
        if (existsSync(`${folder}/closed`)) throw new Error('the answer is lost')
        appendFileSync(`${folder}/paid`, `${data} ${id}\n`)
      },
    },
  })
  return { game, rules, options: { graceMs: 120_000, limits: { maxBusyShare: 1 } } }
}
