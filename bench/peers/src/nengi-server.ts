/**
 * The load game on nengi: one instance, with a channel for each room. The WebSocket library of nengi works only up to
 * Node 14, so package.json installs `ws` in its place, which has the same interface.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import nengi, { type Channel } from 'nengi/index-es6.js'
import type { StartedServer } from '../../src/harness/server-setup.ts'
import { RoomPhase, type TickMeter } from '../../src/harness/tick-meter.ts'
import type { Input } from '../../src/peers/client.ts'
import { newPlayer, type Player, step } from './game.ts'
import { configOf, entityOf } from './nengi-config.ts'

interface GameRoom {
  readonly name: string
  readonly channel: Channel
  players: number
}

export async function start(hz: number, meter: TickMeter, statesHz: number): Promise<StartedServer> {
  const http = createServer()
  const instance = new nengi.Instance<Input>(configOf(statesHz), { httpServer: http })
  const rooms = new Map<string, GameRoom>()
  const seats = new Map<object, { readonly room: GameRoom; readonly player: Player }>()

  instance.onConnect((client, { fromClient: { room: name } }, answer) => {
    const room = rooms.get(name) ?? { name, channel: instance.createChannel(), players: 0 }
    rooms.set(name, room)
    const player = entityOf(newPlayer(++room.players))
    room.channel.addEntity(player)
    seats.set(client, { room, player })
    answer({ accepted: true, text: '' })
    room.channel.subscribe(client)
  })
  instance.onDisconnect((client) => {
    const seat = seats.get(client)
    if (seat === undefined) return
    seats.delete(client)
    seat.room.channel.removeEntity(seat.player)
    if (--seat.room.players > 0) return
    seat.room.channel.destroy()
    rooms.delete(seat.room.name)
  })

  const phase = new RoomPhase()
  everyTick(1000 / hz, (tick) => {
    meter.tick(phase, tick, seats.size, performance.now())
    for (let next = instance.getNextCommand(); next !== undefined; next = instance.getNextCommand()) {
      const seat = seats.get(next.client)
      if (seat !== undefined) for (const input of next.commands) step(seat.player, input, 1 / hz)
    }
    if (tick % (hz / statesHz) === 0) instance.update()
  })
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  return { port: (http.address() as AddressInfo).port, counts: () => ({ rooms: rooms.size, players: seats.size }) }
}

/** nengi has no timer. This one works like that of the hand-written rooms: it skips ticks if it is 4 ticks late. */
function everyTick(tickMs: number, run: (tick: number) => void): void {
  let dueMs = performance.now()
  let tick = 0
  const next = (): void => {
    if (performance.now() - dueMs > 4 * tickMs) dueMs = performance.now()
    run(tick++)
    dueMs += tickMs
    setTimeout(next, Math.max(0, dueMs - performance.now()))
  }
  next()
}
