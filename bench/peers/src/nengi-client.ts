/** The client of nengi for Node, which it calls a bot. It has the same decoder as the client for browsers. */
import nengi, { type Bot } from 'nengi/index-es6.js'
import type { Connect } from '../../src/peers/client.ts'
import type { Player } from './game.ts'
import { commandOf, configOf } from './nengi-config.ts'

/** The first bytes of the parts of a message. A snapshot begins with the client's tick, and a ping may follow it. */
const CLIENT_TICK = 0
const PING = 1
const PONG = 2
const PING_AT = 5

/** All bots must share this, because nengi stores the protocols in the classes of the entities and commands. */
let protocols: object | undefined

export const connect: Connect = async ({ port, room, hz, statesHz = hz }, user) => {
  const config = configOf(statesHz)
  protocols ??= new nengi.ProtocolMap(config, nengi.metaConfig)
  const bot = new nengi.Bot<Player>(config, protocols)
  const decode = bot.handleMessage.bind(bot)
  bot.handleMessage = (message) => {
    const bytes = new Uint8Array(message)
    user.onBytes(bytes.length)
    if (bytes[0] !== CLIENT_TICK) return decode(message)
    user.onState()
    if (!user.watches) return answerPing(bot, bytes)
    decode(message)
    // The bot keeps all changes until they are read.
    bot.readNetwork()
    bot.latestWorldState?.entities.forEach(({ nid, aim, x, y, dashes }) => {
      user.onPlayer(nid, aim, x, y, dashes)
    })
  }
  bot.onConnect(() => {})
  bot.onClose(() => user.onEnd('the server closed the connection.'))
  bot.connect(`ws://127.0.0.1:${port}`, { room })
  return {
    sendInput() {
      const { outbound } = bot
      bot.addCommand(commandOf(user.input))
      // `bot.update()` would send the command only in the next call, and so make each move a tick older.
      outbound.sendCommands(outbound.clientTick)
      outbound.confirmCommands(outbound.clientTick++)
      user.onInputSent()
    },
    leave: () => bot.websocket.close(),
  }
}

function answerPing(bot: Bot<Player>, snapshot: Uint8Array): void {
  if (snapshot[PING_AT] === PING) bot.websocket.send(Uint8Array.of(PONG, snapshot[PING_AT + 1] ?? 0))
}
