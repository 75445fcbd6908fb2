/**
 * Runs beside an installed package. Serves a game, plays it, asks for the server's health, and
 * prints what happened.
 */
import { connect } from 'node:net'
import { defineGame, defineRules, fixed, stick } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'

const game = defineGame({
  id: 'dots',
  input: { move: stick() },
  entities: {
    dot: {
      fields: { x: fixed(0, 800, 1 / 256) },
      motion(dot, { move }, dt) {
        dot.x += move.x * 260 * dt
      },
    },
  },
})
const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 400 }) })

/** Returns the status, and whether the answer is whole. */
function health(version) {
  const socket = connect(server.port, '127.0.0.1')
  socket.write(`GET /healthz HTTP/${version}\r\n${version === '1.1' ? 'Host: x\r\nConnection: close\r\n' : ''}\r\n`)
  let text = ''
  socket.on('data', (part) => {
    text += part
  })
  return new Promise((resolve) => socket.on('close', () => resolve(`${text.split(' ')[1]} ${text.endsWith('ok\n')}`)))
}

const log = []
const transport = process.argv[2]
const server = await serve(game, rules, { host: '127.0.0.1', transport, log: ({ event }) => log.push(event) })
const room = await join(game, server.url, { sample: () => ({ move: { x: 1, y: 0 } }) })
await new Promise((resolve) => room.onFrame(({ dot }) => [...dot][0]?.x > 450 && resolve()))
const answers = [await health('1.1')]
if (server.transport === 'ws') answers.push(await health('1.0'))
await room.leave()
await server.close()
process.stdout.write(`${JSON.stringify({ node: process.version, transport: server.transport, log, answers })}\n`)
