/** The one suite that every kind of authority must pass. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { shareUntilFailure } from '../../../../scripts/rigs/shared-set-up.ts'
import { AUTHORITY_TIMEOUT_MS, type Stored } from '../../../src/cluster/membership/tie-breaker-api.ts'
import type { Authority } from '../../../src/cluster/net/tie-breakers/store-api.ts'
import { startFaultyProxy } from './faulty-proxy.ts'
import type { StoreUnderTest } from './store-under-test.ts'

const PATIENCE_MS = 60_000

/** A signal for requests that should succeed, even on a slow machine. */
export const patient = (): AbortSignal => AbortSignal.timeout(PATIENCE_MS / 2)

/** Reads until the store answers, as a shard does. After a fault, a client may fail once on each connection that it had. */
export const readAgain = (authority: Authority): Promise<Stored> =>
  vi.waitFor(() => authority.read(AbortSignal.timeout(AUTHORITY_TIMEOUT_MS)), { timeout: PATIENCE_MS / 2 })

/** Replaces whatever is stored, and returns the new state. */
export async function write(authority: Authority, value: string): Promise<Stored> {
  expect(await authority.replace(await readAgain(authority), value, patient())).toBe(true)
  const stored = await authority.read(patient())
  expect(stored.value).toBe(value)
  return stored
}

export function describeAuthority(name: string, start: () => Promise<StoreUnderTest>): void {
  describe(`${name} as an authority`, { timeout: PATIENCE_MS }, () => {
    let store: StoreUnderTest
    let keys = 0
    shareUntilFailure(
      async () => {
        store = await start()
      },
      () => store?.end(),
      PATIENCE_MS,
    )

    const newKey = (): string => `text-${++keys}`
    async function open(key = newKey(), port = store.port): Promise<Authority> {
      const authority = await store.open(key, port)
      onTestFinished(() => authority.close?.())
      return authority
    }

    /** Two clients of one text. The first goes through a proxy, and has its connection already. */
    async function openWithProxy() {
      const key = newKey()
      const proxy = await startFaultyProxy(store.port)
      onTestFinished(() => proxy.close())
      const [proxied, direct] = [await open(key, proxy.port), await open(key)]
      return { proxy, proxied, direct, before: await write(proxied, 'old') }
    }

    /** Lets six clients replace the same state at once, and checks that exactly one wins. */
    async function race(key: string, rounds: number): Promise<void> {
      const clients = await Promise.all(Array.from({ length: 6 }, () => open(key)))
      for (let round = 0; round < rounds; round++) {
        const ready = await Promise.all(clients.map(async (client) => ({ client, at: await client.read(patient()) })))
        const won = await Promise.all(ready.map(({ client, at }, i) => client.replace(at, `${round} ${i}`, patient())))
        expect(won.filter(Boolean)).toHaveLength(1)
        for (const client of clients) expect((await client.read(patient())).value).toBe(`${round} ${won.indexOf(true)}`)
      }
    }

    // This comes first, so that the clients also race for whatever they must set up in a new store.
    it('lets exactly one of several clients create the text', async () => {
      for (let round = 0; round < 3; round++) await race(newKey(), 1)
    })

    it('lets exactly one of several clients replace the text', async () => {
      const key = newKey()
      await write(await open(key), 'first')
      await race(key, 10)
    })

    it('lets exactly one of several calls of one client replace the text', async () => {
      const authority = await open()
      const before = await write(authority, 'first')
      const won = await Promise.all(['a', 'b', 'c'].map((value) => authority.replace(before, value, patient())))
      expect(won.filter(Boolean)).toHaveLength(1)
    })

    it('has nothing at first, and keeps the texts of two keys apart', async () => {
      const [one, other] = [await open(), await open()]
      const stored = await write(one, 'one')
      expect((await other.read(patient())).value).toBeUndefined()
      await write(other, 'other')
      expect(await one.read(patient())).toEqual(stored)
    })

    it('refuses to replace after a stale read, also if the text is the same again', async () => {
      const authority = await open()
      const stale = [await authority.read(patient())]
      for (const value of ['same', 'same', 'other']) stale.push(await write(authority, value))
      const newest = await write(authority, 'same')
      expect(new Set([...stale, newest].map(({ revision }) => revision)).size).toBe(5)
      for (const before of stale) expect(await authority.replace(before, 'late', patient())).toBe(false)
      expect(await authority.read(patient())).toEqual(newest)
    })

    it('keeps a text of 16 kB with quotes and characters beyond ASCII', async () => {
      const value = JSON.stringify({ text: `ä€😀'"\\%$1\n`.repeat(860) })
      expect(Buffer.byteLength(value)).toBeGreaterThan(16_000)
      const authority = await open()
      await write(authority, value)
      await write(authority, 'short')
    })

    it.each(['the connection breaks', 'the caller gives up'])(
      'rejects if the answer to a write is lost and %s, and does not write twice',
      async (ending) => {
        const { proxy, proxied, direct, before } = await openWithProxy()
        const caller = new AbortController()
        proxy.fault = 'lose-answers'
        const dropped = proxy.dropped()
        const outcome = proxied.replace(before, 'new', caller.signal).catch(() => 'rejected')
        await dropped
        await vi.waitFor(async () => expect((await direct.read(patient())).value).toBe('new'), PATIENCE_MS / 2)
        // A client that tried again would now get through, and report a conflict with its own write.
        proxy.fault = 'none'
        if (ending === 'the connection breaks') proxy.cut()
        else caller.abort()
        expect(await outcome).toBe('rejected')
        const after = await readAgain(proxied)
        expect(after.value).toBe('new')
        expect(await proxied.replace(before, 'new', patient())).toBe(false)
        expect(await direct.read(patient())).toEqual(after)
      },
    )

    it('gives up on a store that hangs when the signal aborts, and works again afterwards', async () => {
      const { proxy, proxied, before } = await openWithProxy()
      proxy.fault = 'hang'
      const read = (signal: AbortSignal) => proxied.read(signal)
      // The first request hangs on an open connection, the others on new ones.
      for (const ask of [read, (signal: AbortSignal) => proxied.replace(before, 'lost', signal), read]) {
        const caller = new AbortController()
        const dropped = proxy.dropped()
        const outcome = ask(caller.signal).catch(() => 'rejected')
        await dropped
        caller.abort()
        expect(await outcome).toBe('rejected')
      }
      proxy.fault = 'none'
      expect(await readAgain(proxied)).toEqual(before)
      await write(proxied, 'new')
    })

    it('writes nothing if the signal has aborted already', async () => {
      const authority = await open()
      const before = await write(authority, 'old')
      await expect(authority.replace(before, 'new', AbortSignal.abort())).rejects.toThrow()
      expect(await readAgain(authority)).toEqual(before)
    })

    it('keeps a confirmed write over a crash, and goes on refusing stale ones', async () => {
      const authority = await open()
      const stale = await write(authority, 'old')
      expect(await authority.replace(stale, 'confirmed', patient())).toBe(true)
      await store.stop()
      await store.start()
      expect((await readAgain(authority)).value).toBe('confirmed')
      expect(await authority.replace(stale, 'late', patient())).toBe(false)
      await write(authority, 'new')
    })

    it('rejects while the store is gone, and works when it is back, also if it was opened meanwhile', async () => {
      const key = newKey()
      const early = await open(key)
      const before = await write(early, 'old')
      await store.stop()
      const late = await open(key)
      try {
        // A shard asks this often in two minutes.
        for (let request = 0; request < 120; request++) await expect(early.read(patient())).rejects.toThrow()
        await expect(early.replace(before, 'lost', patient())).rejects.toThrow()
        await expect(late.read(patient())).rejects.toThrow()
      } finally {
        await store.start()
      }
      expect(await readAgain(late)).toEqual(before)
      expect(await readAgain(early)).toEqual(before)
      expect(await early.replace(before, 'new', patient())).toBe(true)
    })

    it('shows the old text after a backup is restored, and refuses writes that build on the lost ones', async () => {
      const [authority, younger] = [await open(), await open()]
      await write(authority, 'in the backup')
      const restore = await store.backUp()
      await write(authority, 'lost')
      const lost = await write(authority, 'lost too')
      const lostKey = await write(younger, 'not in the backup')
      await restore()
      expect((await readAgain(authority)).value).toBe('in the backup')
      expect(await authority.replace(lost, 'late', patient())).toBe(false)
      expect((await readAgain(younger)).value).toBeUndefined()
      expect(await younger.replace(lostKey, 'late', patient())).toBe(false)
      await write(authority, 'new')
      await write(younger, 'new')
    })
  })
}
