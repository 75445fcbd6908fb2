/** The client of the hand-written dice servers, on `ws` like those of the frameworks. */
import { once } from 'node:events'
import { WebSocket } from 'ws'
import type { JoinTable } from './dice-client.ts'

export const joinTable: JoinTable = async ({ port, room }, user) => {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/${room}`, { perMessageDeflate: false })
  const [[seat]] = await once(socket, 'message')
  let turn = 0
  socket.on('message', (change: Buffer) => {
    turn = change.readUInt8(0)
    user.onRolls(change.readUInt16LE(1))
  })
  socket.on('close', (code) => user.onEnd(`closed with code ${code}`))
  socket.on('error', ({ message }) => user.onEnd(message))
  return { isMyTurn: () => turn === seat, roll: () => socket.send(Buffer.of(0)) }
}
