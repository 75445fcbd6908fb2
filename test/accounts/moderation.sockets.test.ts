/** `server.ban` and the chat hook of real servers. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lobby } from '@tickmesh/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { served } from './served.ts'

const LONG = { tags: ['long'], timeout: 60_000 }
const SOON = { timeout: 20_000 }
const textsOf = (hall: Lobby) => hall.lines('all').map(({ text }) => text)
const endOf = (hall: Lobby) => new Promise((resolve) => hall.onClose(resolve))

it('a ban removes a guest from the lobby and its party, voids its ticket, and can be lifted', async () => {
  const { server, visit, identity } = await served({ database: 'memory', lobby: true })
  const who = { guest: 'the secret of one guest' }
  const [mal, ann, account] = [await visit(who), await visit(), await identity(who)]
  const place = await mal.quickMatch()
  await ann.joinParty((await mal.createParty()).code)
  await server.ban(account, { reason: 'Spam' })
  expect(await endOf(mal)).toEqual({ code: 'KICKED', message: expect.stringContaining('Spam') })
  await expect.poll(() => ann.party?.members.map(({ id }) => id), SOON).toEqual([ann.you])
  await expect(identity({}, place)).rejects.toThrow(/JOIN_REFUSED.*Spam/)
  await server.unban(account.id)
  expect(await identity(who)).toEqual(account)
  await expect(server.ban(undefined)).rejects.toThrow(/no account or address/)
  await expect(server.ban(account, { ms: Number.NaN })).rejects.toThrow(/cannot last NaN/)
})

it("the bans of the server's code and of its lobby are in the record, and all are in the log", async () => {
  const { server, logged } = await served({ database: 'memory', lobby: true })
  for (let count = 0; count < 9; count++) await server.ban(`spammer-${count}`)
  server.lobby?.ban('mal')
  for (const _ of [1, 2]) server.lobby?.unban('mal')
  await server.unban('mal')
  const entries = (await server.accounts?.record({ account: 'mal' })) ?? []
  expect(entries.map(({ by, action }) => `${by} ${action}`)).toEqual(
    ['unban', 'lobby.unban', 'lobby.ban'].map((action) => `server code ${action}`),
  )
  expect(logged().match(/operator-action/g)).toHaveLength(12)
})

it(
  'a game that saves nothing gets a file by its first ban, which later servers in that folder share',
  LONG,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'tickmesh-bans-'))
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
    onTestFinished(() => {
      cwd.mockRestore()
      rmSync(folder, { recursive: true })
    })
    const first = await served({})
    await first.server.unban('127.0.0.1')
    expect(readdirSync(folder)).toEqual([])
    await first.server.ban('::ffff:127.0.0.1', { ms: 3 * 86_400_000 })
    await first.server.close()
    const [owner, other] = [await served({}), await served({})]
    for (const { identity } of [owner, other]) await expect(identity()).rejects.toThrow(/JOIN_REFUSED.*3 days/)
    await owner.server.close()
    await vi.waitFor(() => other.server.unban('127.0.0.1'), SOON)
    expect(await other.identity()).toMatchObject({ isGuest: true })
  },
)

it('a ban of the lobby survives restarts, until either call lifts it', LONG, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-bans-'))
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
  onTestFinished(() => {
    cwd.mockRestore()
    rmSync(folder, { recursive: true })
  })
  const start = () => served({ lobby: true, authenticate: ({ auth }) => auth })
  const first = await start()
  for (const name of ['ann', 'bob', 'cy', 'dan']) first.server.lobby?.ban(name)
  first.server.lobby?.unban('dan')
  await first.server.close()
  const second = await start()
  await expect(second.identity({ auth: 'ann' })).rejects.toThrow(/JOIN_REFUSED/)
  expect(second.server.lobby?.banned()).toEqual(new Set(['ann', 'bob', 'cy']))
  second.server.lobby?.unban('ann')
  second.server.lobby?.ban('eve')
  for (const name of ['bob', 'eve']) await second.server.unban(name)
  expect(second.server.lobby?.banned()).toEqual(new Set(['cy']))
  second.server.lobby?.ban('fay')
  await expect.poll(() => second.server.lobby?.unstoredBans().size, SOON).toBe(0)
  await expect(second.visit({ auth: 'fay' })).rejects.toThrow(/JOIN_REFUSED/)
  await second.server.close()
  const third = await start()
  for (const auth of ['ann', 'bob', 'dan', 'eve']) expect(await third.identity({ auth })).toBe(auth)
  for (const auth of ['cy', 'fay']) await expect(third.identity({ auth })).rejects.toThrow(/JOIN_REFUSED/)
  await third.server.close()
})

it("the chat hook changes and refuses lines, keeps a sender's order, and holds up no other sender", async () => {
  let release = (_text: string): void => {}
  const { visit, logged } = await served({
    authenticate: ({ auth }) => auth,
    lobby: {
      chat({ text, identity }) {
        if (text === 'boom') throw new Error('the filter broke')
        if (text !== 'slow') return text !== 'rude' && `${identity}: ${text}`
        return new Promise((resolve) => {
          release = resolve
        })
      },
    },
  })
  const [ann, bob] = [await visit({ auth: 'ann' }), await visit({ auth: 'bob' })]
  const refused: string[] = []
  for (const hall of [ann, bob]) hall.onChatRefused((_channel, text) => refused.push(text))
  for (const text of ['slow', 'rude', 'boom', 'last']) ann.say('all', text)
  await expect.poll(logged, SOON).toContain('the filter broke')
  bob.say('all', 'hi')
  await expect.poll(() => textsOf(ann), SOON).toEqual(['bob: hi'])
  release('first')
  await expect.poll(() => textsOf(ann), SOON).toEqual(['bob: hi', 'first', 'ann: last'])
  expect(refused).toEqual(['rude', 'boom'])
})

it("in a cluster the hook runs once, a hook that hangs refuses, and the lobby's bans remove", LONG, async () => {
  const shard = (name: string, start: { found: 'alone' } | { join: string[] }) =>
    served({
      authenticate: ({ auth }) => auth,
      lobby: { chat: ({ text }) => (text === 'hangs' ? new Promise(() => {}) : `${text}!`) },
      cluster: { cluster: 'test', name, port: 0, ...start },
    })
  const one = await shard('a', { found: 'alone' })
  const two = await shard('b', { join: [one.server.cluster?.address ?? ''] })
  const [ann, bob] = [await one.visit({ auth: 'ann' }), await two.visit({ auth: 'bob' })]
  for (const text of ['hangs', 'hi']) ann.say('all', text)
  await expect.poll(() => textsOf(bob), SOON).toEqual(['hi!'])
  await expect(one.server.ban('bob')).rejects.toThrow(/share no database/)
  one.server.lobby?.ban('bob')
  expect(await endOf(bob)).toMatchObject({ code: 'KICKED' })
})

it.each([
  ['throw an object without a text', () => throwIt(Object.create(null))],
  ['reject', async () => throwIt(new Error('a mistake'))],
])('the server goes on if the chat hook, logins.verify and wrapLink %s', LONG, async (_, mistake) => {
  const { identity, visit, logged } = await served({
    database: 'memory',
    lobby: { chat: (line) => (line.text === 'bad' ? mistake() : line.text) },
    logins: { issuer: 'own', verify: (token) => (token === 'bad' ? mistake() : { subject: token }) },
    wrapLink: mistake as () => never,
  })
  // `join` tries again until its time is up.
  const briefly = { auth: 'bad', timeoutMs: 700 }
  await expect(identity(briefly)).rejects.toThrow(/NOT_READY|TIMED_OUT/)
  const ann = await visit({ auth: 'ann' })
  for (const text of ['bad', 'good']) ann.say('all', text)
  await expect.poll(() => textsOf(ann), SOON).toEqual(['good'])
  for (const part of ['chat-hook-failed', 'login-verify-failed', 'wrapLink failed']) expect(logged()).toContain(part)
})

function throwIt(error: unknown): never {
  throw error
}
