/** Guests of pages and of clients in Node. */
import { afterEach, expect, it, vi } from 'vitest'
import { guestSecretStorage } from '../../client-sdk/src/browser/guest-secret-storage.ts'
import { accountLab } from './account-lab.ts'

const GUEST = { id: expect.stringMatching(/^[0-9a-f]{32}$/), isGuest: true }
const never = () => () => {}
const page = {
  onHide: never,
  onReturn: never,
  read: () => undefined,
  write() {},
  wallMs: () => 0,
  guest: guestSecretStorage,
}

function stubStorage(): Map<string, string> {
  const items = new Map<string, string>()
  vi.stubGlobal('localStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) })
  return items
}

/** In one room, an account that joins again would only get its seat back. */
let rooms = 0
const elsewhere = () => ({ room: `room-${++rooms}` })

afterEach(() => void vi.unstubAllGlobals())

it('each client in Node is a guest of its own, and stays it when it joins again', async () => {
  const { start, get } = accountLab()
  const { join, identities } = start()
  const first = await get(join())
  await get(join())
  await get(first.joinAgain())
  expect(identities).toEqual([GUEST, GUEST, identities[0]])
  expect(identities[1]).not.toEqual(identities[0])
})

it('a given secret is the same account on all shards, and a short one is refused', async () => {
  const { start, get } = accountLab()
  const [one, two] = [start(), start()]
  for (const { join } of [one, two]) await get(join({ guest: 'a secret that is long enough' }))
  expect([one.identities, two.identities]).toEqual([[GUEST], one.identities])
  await expect(get(one.join({ guest: 'ann' }))).rejects.toThrow(/UNAUTHENTICATED.*easy to guess/)
})

it('a page has one secret for each server, also if its first connections open together', async () => {
  const items = stubStorage()
  const { start, get } = accountLab()
  const [own, other] = [start(), start()]
  await get(Promise.all([own.join({}, page), own.join(elsewhere(), page), other.join({}, page)]))
  expect(own.identities).toEqual([GUEST, own.identities[0]])
  expect(new Set(items.values()).size).toBe(2)
})

it('each local player is a guest of its own, and the first one is the usual guest of the page', async () => {
  const items = stubStorage()
  const { start, get } = accountLab()
  const { join, identities } = start()
  for (const options of [{}, { localPlayer: 2 }, { localPlayer: 1 }, { localPlayer: 2 }])
    await get(join({ ...options, ...elsewhere() }, page))
  expect(identities).toEqual([GUEST, GUEST, identities[0], identities[1]])
  expect(identities[1]).not.toEqual(identities[0])
  expect(items.size).toBe(2)
})

it('a page finds its stored secret by any form of the URL, and by any list of shards that has it', () => {
  stubStorage().set('tickmesh guest ws://b/tickmesh', 'of yesterday')
  for (const urls of [['ws://b'], ['ws://b/tickmesh/?shard=2'], ['ws://a', 'ws://b']])
    expect(guestSecretStorage(urls).secret).toBe('of yesterday')
})

it('a page without storage stays the same guest', async () => {
  vi.stubGlobal('localStorage', null)
  const { start, get } = accountLab()
  const { join, identities } = start()
  await get(join({}, page))
  await get(join(elsewhere(), page))
  expect(identities).toEqual([GUEST, identities[0]])
})

it('without a database, a page is the same guest as with one, and keeps its secret', async () => {
  const items = stubStorage()
  const { start, get } = accountLab()
  const [bare, stored] = [start({ saves: undefined }), start()]
  await get(bare.join({}, page))
  const [guest = ''] = items.values()
  await get(stored.join({ guest }))
  expect([bare.identities, stored.identities]).toEqual([[GUEST], bare.identities])
  expect(JSON.stringify(bare.identities)).not.toContain(guest)
})

it('without a database, a client in Node stays its guest when it joins again', async () => {
  const { start, get } = accountLab()
  const { join, identities } = start({ saves: undefined })
  await get((await get(join())).joinAgain())
  expect(identities).toEqual([GUEST, identities[0]])
})

it('with authenticate, there are no guests, and the page stores nothing', async () => {
  const items = stubStorage()
  const { start, get } = accountLab()
  const { join, identities } = start({ authenticate: ({ auth }) => auth })
  await get(join({ auth: 'ann' }, page))
  expect([identities, items.size]).toEqual([['ann'], 0])
})

it('the first login adopts the guest, and the logged-out page is a new guest that lasts', async () => {
  const items = stubStorage()
  const { start, get } = accountLab()
  const verify = async (subject: string) => ({ issuer: 'test', subject, claims: {} })
  const { join, identities } = start({ loginCheck: { allowsGuests: true, verify } })
  await get(join({}, page))
  const [guest = ''] = items.values()
  for (const auth of ['ann', '', 'ann', '']) await get(join({ auth, ...elsewhere() }, page))
  await get(join({ guest }))
  await get(join({ guest, auth: 'bob' }))
  const ids = identities.map((identity) => (identity as { id: string }).id)
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2, 0, 2, 5, 6])
})

it('a join waits for the database, and is refused with the cause if it stays away', async () => {
  const { start, get, run, database } = accountLab()
  const { join, identities } = start()
  await run(20)
  database.isAway = true
  await expect(get(join({}, page))).rejects.toThrow(/NOT_READY: the game's database does not answer/)
  const waiting = join({ guest: 'a secret that is long enough' })
  await run(2_000)
  expect(identities).toEqual([])
  database.isAway = false
  await get(waiting)
  expect(identities).toEqual([GUEST])
})
