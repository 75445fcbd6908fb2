import type { CloseReason } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const left: CloseReason = { code: 'LEFT', message: 'bye' }

function chat(rules: Partial<Rules<Walkers>> = {}, options = {}) {
  const calls: string[] = []
  const all = {
    ...walkerRules,
    messages: { say: (room, player, { text }) => void calls.push(`${player.seat} ${text} of ${room.players.size}`) },
    onLeave: (_room, player, { code }) => void calls.push(`${player.seat} ${code}`),
    onDisconnect: (_room, player) => void calls.push(`${player.seat} lost`),
    onReconnect: (_room, player) => void calls.push(`${player.seat} back`),
    ...rules,
  } as Rules<Walkers>
  return { calls, server: new TestServer<Walkers>(walkers, all, options) }
}

it('a message that arrives right before its player leaves is handled before onLeave, in the order of arrival', () => {
  const { calls, server } = chat()
  const [one, two] = [server.join(), server.join()]
  one.say('say', { text: 'hi' })
  two.say('say', { text: 'last' })
  two.control({ t: 'leave' })
  one.say('say', { text: 'bye' })
  server.play([one], 2)
  expect(calls).toEqual(['1 hi of 2', '2 last of 2', '1 bye of 2', '2 LEFT'])
})

it('messages that arrived before a kick, a lost connection or the end of the room are handled before onLeave', () => {
  for (const [end, code] of [
    ['kick', 'KICKED'],
    ['lost', 'CONNECTION_LOST'],
    ['close', 'ROOM_CLOSED'],
    ['stop', 'SERVER_STOPPING'],
  ] as const) {
    const { calls, server } = chat({}, { graceMs: 0 })
    const [one, two] = [server.join(), server.join()]
    two.say('say', { text: 'last' })
    server.run(0)
    const player = server.host.rooms.get('main')?.players.get(2)
    if (end === 'kick' && player !== undefined) server.call((room) => room.kick(player, 'Out.'))
    if (end === 'lost') two.link.close({ code: 'CONNECTION_LOST', message: '' })
    if (end === 'close') server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: 'Over.' })
    if (end === 'stop') server.host.close()
    if (!one.closed) server.play([one], 2)
    expect(calls.filter((call) => call.startsWith('2'))).toEqual(['2 last of 2', `2 ${code}`])
  }
})

it('messages that wait for later ticks are all handled before the room ends', () => {
  for (const count of [100, 1_000]) {
    const { calls, server } = chat()
    const one = server.join()
    for (let n = 0; n < count; n++) one.say('say', { text: `${n}` })
    server.run(0)
    server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: 'Over.' })
    expect(calls).toEqual([...Array.from({ length: count }, (_, n) => `1 ${n} of 1`), '1 ROOM_CLOSED'])
  }
})

it('messages of a player whom the rules kick are not handled after the kick', () => {
  const { calls, server } = chat({
    messages: {
      say(room, player, { text }) {
        calls.push(text)
        room.kick(player, 'No shouting.')
      },
    },
  })
  const one = server.join()
  one.say('say', { text: 'HEY' })
  one.say('say', { text: 'hey' })
  server.play([one], 2)
  expect(calls).toEqual(['HEY', '1 KICKED'])
})

it('a message sent after a reconnect is handled after onReconnect', () => {
  const { calls, server } = chat()
  const one = server.join()
  server.play([one], 2)
  one.say('say', { text: 'before' })
  one.link.close({ code: 'CONNECTION_LOST', message: '' })
  server.run(50)
  const again = server.connect()
  again.hello({ room: 'main', resume: one.welcome?.resume, heard: 0 })
  again.say('say', { text: 'after' })
  server.run(50)
  expect(calls).toEqual(['1 lost', '1 before of 1', '1 back', '1 after of 1'])
})

it('a player who leaves after its last message does not hold up others', () => {
  const { calls, server } = chat()
  const one = server.join()
  one.say('say', { text: 'last' })
  one.link.close(left)
  server.run(50)
  expect(calls).toEqual(['1 last of 1', '1 LEFT'])
  expect(server.join().welcome?.seat).toBe(1)
})
