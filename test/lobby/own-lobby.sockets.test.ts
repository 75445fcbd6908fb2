/** Tests the lobby of a server that runs alone, with real clients over loopback. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, type Lobby, lobby, type Room } from '@tickmesh/client'
import { type ServeOptions, type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it, onTestFinished } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'

let server: Server<Duel> | undefined
const open: { close?(): void; leave?(): Promise<void> }[] = []

afterEach(async () => {
  for (const one of open.splice(0)) await (one.leave?.() ?? one.close?.())
  await server?.close()
})

async function start(options: ServeOptions = {}): Promise<void> {
  server = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, development: false, ...options })
}

async function visit(name: string): Promise<Lobby> {
  const visitor = await lobby(duel, server?.url ?? '', { name })
  open.push(visitor)
  return visitor
}

async function play(joining: Promise<Room<Duel>>): Promise<Room<Duel>> {
  const room = await joining
  open.push(room)
  return room
}

it('players of a plain server create, find and fill rooms, and see them in the list', async () => {
  await start({ lobby: true })
  const [ada, bo, cy] = [await visit('Ada'), await visit('Bo'), await visit('Cy')]
  const made = await ada.create({ attributes: { mode: 'race' } })
  expect(made).toMatchObject({ url: server?.url, ticket: expect.any(String) })
  await expect.poll(() => bo.rooms).toMatchObject([{ id: made.room, players: 1, attributes: { mode: 'race' } }])

  const matched = await bo.quickMatch({ attributes: { mode: 'race' } })
  expect(matched.room).toBe(made.room)
  const [one, two] = [await play(join(duel, made)), await play(join(duel, matched))]
  expect([one.id, two.id, one.seat === two.seat]).toEqual([made.room, made.room, false])
  expect((await cy.find(made.room)).room).toBe(made.room)
  await expect(cy.find('nowhere')).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })

  const secret = await cy.create({ code: true })
  expect((await ada.find(secret.room.toLowerCase())).room).toBe(secret.room)
  expect(ada.rooms.map(({ id }) => id)).toEqual([made.room])
})

it('visitors see each other, chat, and join as a party', async () => {
  await start({ lobby: true })
  const [ada, bo] = [await visit('Ada'), await visit('Bo')]
  await expect.poll(() => ada.present.map(({ name }) => name).sort()).toEqual(['Ada', 'Bo'])
  bo.lines('all')
  ada.say('all', 'hello')
  await expect.poll(() => bo.lines('all').map(({ from, text }) => `${from}: ${text}`)).toEqual(['Ada: hello'])

  const called = new Promise((resolve) => bo.onCalled(resolve))
  await bo.joinParty((await ada.createParty()).code)
  const place = await ada.quickMatch()
  expect(await called).toMatchObject({ room: place.room, url: server?.url })
})

it('the list loses rooms that ended, and operators can ban from the lobby', async () => {
  await start({ lobby: true, roomIdleMs: 0, database: 'memory' })
  const ada = await visit('Ada')
  const room = await play(join(duel, server?.url ?? '', { room: 'direct' }))
  await expect.poll(() => ada.rooms.map(({ id }) => id)).toEqual(['direct'])
  await room.leave()
  await expect.poll(() => ada.rooms, { timeout: 5_000 }).toEqual([])
  server?.lobby?.ban('127.0.0.1')
  await expect(visit('Bo')).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
})

it('without the option there is no lobby, and the error names the option', async () => {
  await start()
  await expect(visit('Ada')).rejects.toThrow(/BAD_STATE: this server has no lobby.*`lobby: true`/)
})

it('a kept match resumes after a restart with the options of its creator', { tags: ['long'] }, async () => {
  const matchesDir = mkdtempSync(`${tmpdir()}/tickmesh-options-`)
  onTestFinished(() => rmSync(matchesDir, { recursive: true }))
  const seen: unknown[] = []
  const rules: typeof duelRules = { ...duelRules, onRestore: (room) => void seen.push(room.options) }
  const options = { host: '127.0.0.1', log: () => {}, development: false, lobby: true, keepMatches: true, matchesDir }
  server = await serve(duel, rules, options)
  const ada = await visit('Ada')
  const room = await play(join(duel, await ada.create({ attributes: { mode: 'draw' }, options: { words: ['cat'] } })))
  const { port } = server
  await server.close()
  server = await serve(duel, rules, { ...options, port })
  await expect.poll(() => seen, { timeout: 20_000 }).toEqual([{ mode: 'draw', words: ['cat'] }])
  await room.leave()
  await server.close()
})
