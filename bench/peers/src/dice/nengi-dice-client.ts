/** The bot of nengi in the dice game. It sends nothing but its rolls and the answers to pings. */
import nengi from 'nengi/index-es6.js'
import type { JoinTable } from '../../../src/peers/dice/dice-client.ts'
import { DICE_CONFIG, RollCommand, type TableEntity } from './nengi-dice-config.ts'

const protocols = new nengi.ProtocolMap(DICE_CONFIG, nengi.metaConfig)

export const joinTable: JoinTable = async ({ port, room }, user) => {
  const bot = new nengi.Bot<TableEntity>(DICE_CONFIG, protocols)
  const decode = bot.handleMessage.bind(bot)
  let turn = 0
  bot.handleMessage = (message) => {
    decode(message)
    // The bot keeps all changes until they are read.
    bot.readNetwork()
    bot.latestWorldState?.entities.forEach((table) => {
      turn = table.turn
      user.onRolls(table.rolls)
    })
  }
  bot.onClose(() => user.onEnd('the server closed the connection.'))
  const seat = await new Promise<number>((resolve) => {
    bot.onConnect(({ text }) => resolve(Number(text)))
    bot.connect(`ws://127.0.0.1:${port}`, { room })
  })
  return {
    isMyTurn: () => turn === seat,
    roll() {
      const { outbound } = bot
      bot.addCommand(new RollCommand())
      outbound.sendCommands(outbound.clientTick)
      outbound.confirmCommands(outbound.clientTick++)
    },
  }
}
