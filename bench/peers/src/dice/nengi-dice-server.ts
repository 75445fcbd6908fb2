/** The dice game on nengi: one instance, with a channel and one entity for each room. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import nengi, { type Channel } from 'nengi/index-es6.js'
import type { StartedServer } from '../../../src/load/messages.ts'
import { DiceTable, DiceTables } from '../../../src/peers/dice/dice-table.ts'
import { DICE_CONFIG, type RollCommand, TableEntity, UPDATES_PER_SECOND } from './nengi-dice-config.ts'

export async function start(): Promise<StartedServer> {
  const http = createServer()
  const instance = new nengi.Instance<RollCommand>(DICE_CONFIG, { httpServer: http })
  const channels = new Map<string, Channel>()
  const seats = new Map<object, ReturnType<DiceTables['join']>>()
  const tables = new DiceTables((room) => {
    const channel = instance.createChannel()
    const entity = new TableEntity()
    channel.addEntity(entity)
    channels.set(room, channel)
    return new DiceTable((change) => Object.assign(entity, change))
  })

  instance.onConnect((client, { fromClient: { room } }, answer) => {
    const place = tables.join(room)
    seats.set(client, place)
    answer({ accepted: true, text: String(place.seat) })
    channels.get(room)?.subscribe(client)
  })
  instance.onDisconnect((client) => seats.delete(client))
  setInterval(() => {
    for (let next = instance.getNextCommand(); next !== undefined; next = instance.getNextCommand()) {
      const place = seats.get(next.client)
      if (next.commands.length > 0) place?.table.roll(place.seat)
    }
    instance.update()
  }, 1000 / UPDATES_PER_SECOND)
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  return { port: (http.address() as AddressInfo).port, counts: () => tables.counts() }
}
