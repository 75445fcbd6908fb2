import { decodeControl, SERVER_CONTROL_LIMITS } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { HeldOutput } from '../../src/room/connection/held-output.ts'
import { PlayerConnection, packToClient } from '../../src/room/connection/player-connection.ts'
import { Commit } from '../../src/room/match/commit.ts'
import { KeptLink } from './parts-rig.ts'

const text = (t: string) => packToClient({ t })
const clock = { nowMs: () => 0 }

function read({ sent }: KeptLink): unknown[] {
  return sent.map((bytes) => {
    const decoded = decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS)
    return decoded.ok ? Reflect.get(Object(decoded.value), 't') : decoded
  })
}

it('what is sent before the welcome follows it, in order', () => {
  const link = new KeptLink()
  const connection = new PlayerConnection(link, { clock })
  connection.sendMessage(text('one'))
  connection.sendNow(text('two'))
  expect(read(link)).toEqual([])
  connection.sendWelcome(text('welcome'), [text('more')])
  connection.send(text('three'))
  expect(read(link)).toEqual(['welcome', 'more', 'one', 'two', 'three'])
})

it('after a reconnect, the client gets the messages that it has missed, and no other', () => {
  const first = new KeptLink()
  const connection = new PlayerConnection(first, { clock })
  connection.sendWelcome(text('welcome'), [])
  for (const name of ['a', 'b', 'c']) connection.sendMessage(text(name))
  connection.detach()
  connection.sendMessage(text('d'))
  connection.sendLater(text('notice'))
  connection.send(text('lost'))
  const second = new KeptLink()
  connection.attach(second)
  connection.sendWelcome(text('back'), [], 2)
  expect(read(second)).toEqual(['back', 'c', 'd', 'notice'])
  expect(connection.lostMessages).toBe(0)
})

it.each([
  ['once, although the first welcome gets lost', false, 4],
  ['not at all in a migration, where the old connection has brought them', true, 0],
])('messages that are no longer kept count as lost %s', (_, isMigration, lost) => {
  const connection = new PlayerConnection(new KeptLink(), { clock })
  connection.sendWelcome(text('welcome'), [])
  for (let n = 0; n < 5; n++) connection.sendMessage(new Uint8Array(300_000))
  if (isMigration) connection.messages.assumeSentArrived()
  for (const link of [new KeptLink(), new KeptLink()]) {
    connection.attach(link)
    connection.sendWelcome(text('back'), [], 0)
  }
  expect(connection.lostMessages).toBe(lost)
})

it('a player who is removed during a tick is told once the standbys have that tick', () => {
  const stream = { heldTick: 4, urls: [], append: () => {} } as const
  const heldTo = (heldTick: number) => Object.assign(stream, { heldTick })
  const link = new KeptLink()
  const receivers: { connection: PlayerConnection }[] = []
  const commit = new Commit(stream)
  const held = new HeldOutput(commit, receivers, 60)
  const connection = new PlayerConnection(link, { clock, held })
  receivers.push({ connection })
  commit.continueAfter(4)
  connection.sendWelcome(text('welcome'), [])
  commit.continueAfter(5)
  heldTo(5)
  held.release()
  commit.beginTick(6)
  connection.end({ code: 'KICKED', message: 'out' })
  expect([read(link), link.closed, connection.isOpen]).toEqual([['welcome'], false, false])
  commit.completeTick()
  commit.endTick()
  heldTo(6)
  held.release()
  expect([read(link), link.closed]).toEqual([['welcome', 'bye'], true])
})
