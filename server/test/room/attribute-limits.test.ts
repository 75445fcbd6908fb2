/** Attributes grow while a match goes on, such as a chat. What happens when they are too large. */
import { defineGame, int, text } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'

const words = defineGame({
  id: 'words',
  tickRate: 60,
  maxPlayers: 40,
  input: {},
  messages: { toServer: { say: { line: text(4_000) } } },
  attributes: {
    room: { chat: [] as string[], winner: '', round: 0 },
    player: { notes: [] as string[] },
  },
  entities: { letter: { fields: { face: int(0, 25) } } },
})
type Words = NonNullable<typeof words.shape>

const LINE = 'x'.repeat(3_000)
/** The largest chat that fits. */
const FULL = Array.from({ length: 16 }, () => LINE)

function serve(rules: Rules<Words>) {
  const server = new TestServer(words, rules)
  const clients = [server.join(), server.join()] as const
  const room = server.host.rooms.get('main') as Room<Words>
  const logged = (event: string) => server.lines.flatMap((line) => (line.event === event ? [line.message] : []))
  return { server, clients, room, logged }
}

it('a full chat ends no match and removes no player when a message, a timer or `onTick` adds to it', () => {
  const { server, clients, room, logged } = serve({
    messages: { say: (room, _player, { line }) => room.setAttributes({ chat: [...room.attributes.chat, line] }) },
    onTick: (room) => {
      if (room.attributes.chat.length === FULL.length) room.setAttributes({ winner: LINE })
    },
    timers: { win: (room) => room.setAttributes({ winner: LINE }) },
  })
  room.call(() => {
    room.setAttributes({ chat: FULL })
    room.schedule('win', 50)
  })
  clients[1].say('say', { line: LINE })
  server.play(clients, 10)
  expect(room.players.size).toBe(2)
  expect(room.attributes).toEqual({ chat: FULL, winner: '', round: 0 })
  const named = (name: string) => expect.stringMatching(`rules.${name}.*largest, "chat", takes \\d+\\. Shorten it`)
  expect(logged('message-rule-failed')).toEqual([named('messages.say')])
  expect(logged('hook-failed')).toEqual([named('onTick'), named('timers')])
  room.call(() => room.setAttributes({ chat: FULL.slice(1), round: 2 }))
  server.play(clients, 2)
  expect(clients[0].messages.at(-1)).toMatchObject({ t: 'attr', room: { set: { round: 2 } } })
})

it('a chat of many short lines ends no match when it has too many values', () => {
  const { server, clients, room, logged } = serve({
    onTick: (room) => room.setAttributes({ chat: [...room.attributes.chat, 'gg'] }),
  })
  room.call(() => room.setAttributes({ chat: Array.from({ length: 3_990 }, () => 'hi') }))
  server.play(clients, 30)
  expect(room.players.size).toBe(2)
  expect(room.attributes.chat.length).toBeGreaterThan(3_990)
  expect(logged('hook-failed')).toEqual([expect.stringMatching('onTick .*more than 4000 values.*Shorten')])
})

it('a save that has become too large ends no match', { tags: ['long'] }, () => {
  const save = (length: number) => (room: Room<Words>) =>
    room.effect(
      'save',
      Array.from({ length }, () => 'sword'),
    )
  for (const length of [15_000, 40_000]) {
    const { server, clients, room, logged } = serve({ onTick: save(length), effects: { save: () => {} } })
    server.play(clients, 5)
    expect(room.players.size).toBe(2)
    expect(logged('hook-failed')).toEqual([expect.stringMatching('onTick .*the data of "save" .*in parts')])
  }
})

it('attributes that fill three quarters of their limit are named in the log once', () => {
  const { server, clients, room, logged } = serve({})
  room.call(() => room.setAttributes({ chat: FULL.slice(4) }))
  server.play(clients, 2)
  expect(logged('attributes-nearly-full')).toEqual([])
  for (let n = 0; n < 3; n++) {
    room.call(() => {
      room.setAttributes({ chat: FULL.slice(3 - n) })
      for (const player of room.players.values()) player.setAttributes({ notes: ['x'.repeat(5_000)] })
    })
    server.play(clients, 2)
  }
  expect(logged('attributes-nearly-full')).toEqual([
    expect.stringContaining(
      'room.attributes is nearly full: its parts take 39061 of at most 49152 bytes, and the largest, "chat"',
    ),
    expect.stringContaining(
      'player.attributes is nearly full: its parts take 5011 of at most 6144 bytes, and the largest, "notes"',
    ),
  ])
})

it('a newcomer to a full room of 32 gets all attributes, each as large as it may be', { tags: ['long'] }, () => {
  const { server, clients, room } = serve({
    onJoin: (_room, player) => player.setAttributes({ notes: ['x'.repeat(6_000)] }),
  })
  const others = Array.from({ length: 30 }, () => server.join())
  room.call(() => room.setAttributes({ chat: FULL }))
  server.play([...clients, ...others], 2)
  const { welcome } = server.join()
  expect(welcome?.players).toHaveLength(32)
  expect(welcome?.attributes.chat).toEqual(FULL)
})

it('large boards of 39 players, with 110,000 values together, reach everybody, also when all change at once', {
  tags: ['long'],
}, () => {
  const { server, clients, room } = serve({})
  const others = Array.from({ length: 37 }, () => server.join())
  for (let n = 1; n <= 2; n++) {
    for (const player of room.players.values())
      room.call(() => player.setAttributes({ notes: Array.from({ length: 2_800 }, () => n) as unknown as string[] }))
    server.play([...clients, ...others], 2)
  }
  const last = server.join()
  const seats = [last.welcome?.players ?? [], ...last.of('attr').map(({ players = [] }) => players)].flat()
  expect(new Set(seats.map(([seat]) => seat)).size).toBe(40)
  const changed = clients[0].of('attr').flatMap(({ players = [] }) => players)
  expect(changed.filter(([, patch]) => (patch?.set?.notes as unknown as number[] | undefined)?.[0] === 2)).toHaveLength(
    39,
  )
})
