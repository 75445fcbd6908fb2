/** The tests that both the real Consul and its stand-in must pass. */
import { describe, expect, it } from 'vitest'
import { openConsul } from '../../../src/cluster/net/tie-breakers/consul-authority.ts'
import { patient, write } from './conformance.ts'
import { asAdmin, type HttpsStore, TOKENS } from './https-store.ts'
import { closedAfterTest, describeHttpsAuthority, shareStore } from './https-store-suite.ts'

export function describeConsul(name: string, start: () => Promise<HttpsStore>): void {
  describeHttpsAuthority(
    name,
    start,
    ({ files }, key, port) => `consul://:${TOKENS.admin}@127.0.0.1:${port}/${key}?ca=${files.certificate}`,
  )

  describe(name, () => {
    let store: HttpsStore
    shareStore(start, (started) => {
      store = started
    })

    async function open({
      login = '',
      prefix = 'my-game',
      query = `ca=${store.files.certificate}`,
      more = '',
      env = {},
    }) {
      return closedAfterTest(
        await openConsul(`consul://${login}127.0.0.1:${store.port}/${prefix}?${query}${more}`, env),
      )
    }
    const login = `:${TOKENS.writer}@`

    it('keeps the ModifyIndex if a plain write changes nothing', async () => {
      const indexAfterWrite = async () => {
        await asAdmin(store, 'PUT', '/v1/kv/plain', { same: true })
        return JSON.parse(String(await asAdmin(store, 'GET', '/v1/kv/plain')))[0].ModifyIndex
      }
      expect(await indexAfterWrite()).toBe(await indexAfterWrite())
    })

    it('takes the token from the URL before the environment, and keeps it out of the name', async () => {
      const env = { CONSUL_HTTP_TOKEN: TOKENS.reader }
      for (const form of [login, `${TOKENS.writer}@`]) {
        const authority = await open({ login: form, env })
        await write(authority, form)
        expect(authority.name).toBe(`consul://127.0.0.1:${store.port}/my-game`)
      }
    })

    it('takes the token from either environment variable, the file first', async () => {
      await write(await open({ env: { CONSUL_HTTP_TOKEN: TOKENS.writer } }), 'variable')
      const file = store.files.write('env-token', TOKENS.writer)
      await write(await open({ env: { CONSUL_HTTP_TOKEN: TOKENS.reader, CONSUL_HTTP_TOKEN_FILE: file } }), 'file')
    })

    it('reports an unknown token without showing it, and works once the token file is replaced', async () => {
      const unknown = 'bbbbbbbb-0000-4000-8000-000000000000'
      const authority = await open({ more: `&token-file=${store.files.write('token', unknown)}` })
      const problem = await authority.read(patient()).catch(String)
      expect(problem).toMatch(/403 \(ACL not found\).*does not know the token/)
      expect(problem).not.toContain(unknown)
      store.files.write('token', `${TOKENS.writer}\n`)
      await write(authority, 'new token')
    })

    it('names the missing policy, and does not take a key that it may not read for a missing one', async () => {
      const policy = 'key "my-game/authority" { policy = "write" }'
      await expect((await open({})).read(patient())).rejects.toThrow(policy)
      const reader = await open({ login: `:${TOKENS.reader}@` })
      await expect(reader.replace(await reader.read(patient()), 'refused', patient())).rejects.toThrow(policy)
    })

    it('reads and writes in the datacenter of the URL', async () => {
      const before = await write(await open({ login, more: '&dc=dc1' }), 'here')
      const elsewhere = await open({ login, more: '&dc=dc2' })
      await expect(elsewhere.read(patient())).rejects.toThrow('Check `dc`')
      await expect(elsewhere.replace(before, 'there', patient())).rejects.toThrow('Check `dc`')
    })

    it('refuses a certificate that no known issuer signed', async () => {
      await expect((await open({ login, query: 'tls' })).read(patient())).rejects.toThrow('?ca=FILE')
    })

    it('keeps an empty text under a prefix with special characters, and refuses a write after the key is deleted', async () => {
      const authority = await open({ login: `:${TOKENS.admin}@`, prefix: 'a%20b/c%3Fd' })
      const before = await write(authority, '')
      await asAdmin(store, 'DELETE', '/v1/kv/a%20b/c%3Fd/authority')
      expect(await authority.replace(before, 'late', patient())).toBe(false)
    })
  })
}
