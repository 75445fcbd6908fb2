/** The tests that both the real Kubernetes API server and its stand-in must pass. */
import { describe, expect, it } from 'vitest'
import { openKubernetes } from '../../../src/cluster/net/tie-breakers/kubernetes-authority.ts'
import { patient, write } from './conformance.ts'
import type { Lease } from './fake-kubernetes.ts'
import { asAdmin, type HttpsStore, TOKENS } from './https-store.ts'
import { closedAfterTest, describeHttpsAuthority, shareStore } from './https-store-suite.ts'

const LEASES = '/apis/coordination.k8s.io/v1/namespaces/games/leases'

export function describeKubernetes(name: string, start: () => Promise<HttpsStore>): void {
  describeHttpsAuthority(name, start, ({ files }, key, port) => {
    const access = `ca=${files.certificate}&token-file=${files.write('token', TOKENS.writer)}`
    return `kubernetes://games/${key}?server=https://127.0.0.1:${port}&${access}`
  })

  describe(name, () => {
    let store: HttpsStore
    shareStore(start, (started) => {
      store = started
    })

    /** Opens the authority as a pod would, whose service account has `token`. */
    async function open(place: string, token = TOKENS.writer) {
      store.files.write('token', token)
      const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(store.port) }
      return closedAfterTest(await openKubernetes(`kubernetes://${place}`, { env, accountDir: store.files.dir }))
    }
    const admin = async (method: string, path: string, body?: object): Promise<Lease> =>
      JSON.parse(String(await asAdmin(store, method, LEASES + path, body)))

    it('keeps the resourceVersion if a plain patch changes nothing', async () => {
      const { metadata } = await admin('POST', '', { metadata: { name: 'plain', annotations: { same: 'yes' } } })
      const patched = await admin('PATCH', '/plain', { metadata: { annotations: { same: 'yes' } } })
      expect(patched.metadata.resourceVersion).toBe(metadata.resourceVersion)
    })

    it('uses a Lease that an operator made, and keeps its labels and annotations', async () => {
      const others = { labels: { app: 'arena' }, annotations: { owner: 'ops' } }
      await admin('POST', '', { metadata: { name: 'made', ...others } })
      const authority = await open('games/made')
      expect(authority.name).toBe('kubernetes://games/made')
      expect((await authority.read(patient())).value).toBeUndefined()
      await write(authority, 'text')
      const { metadata } = await admin('GET', '/made')
      expect(metadata).toMatchObject(others)
      expect(metadata.annotations?.['tickmesh/authority']).toBe('text')
    })

    it('does not bring a deleted Lease back by a write that builds on it', async () => {
      const authority = await open('games/deleted')
      const before = await write(authority, 'old')
      await admin('DELETE', '/deleted')
      expect(await authority.replace(before, 'late', patient())).toBe(false)
      expect((await authority.read(patient())).value).toBeUndefined()
    })

    it('reports an expired token without showing it, and works once the token file is replaced', async () => {
      const authority = await open('games/rotated', 'expired-secret')
      const problem = await authority.read(patient()).catch(String)
      expect(problem).toMatch(/status 401.*Check that the token/)
      expect(problem).not.toContain('expired-secret')
      store.files.write('token', `${TOKENS.writer}\n`)
      await write(authority, 'new token')
    })

    it('names the missing Role if it may not read, create or patch', async () => {
      const role = /status 403.*Role in the namespace \w+ that allows get, create and patch/
      await expect((await open('other/lease')).read(patient())).rejects.toThrow(role)
      await write(await open('games/existing'), 'text')
      for (const lease of ['missing', 'existing']) {
        const reader = await open(`games/${lease}`, TOKENS.reader)
        await expect(reader.replace(await reader.read(patient()), 'refused', patient())).rejects.toThrow(role)
      }
    })

    it('reports a missing namespace, and does not take it for a conflict', async () => {
      const authority = await open('nowhere/lease', TOKENS.admin)
      const before = await authority.read(patient())
      await expect(authority.replace(before, 'text', patient())).rejects.toThrow('Create the namespace nowhere.')
    })

    it("uses neither the pod's CA nor its token for a server that the URL names", async () => {
      const place = `games/named?server=https://127.0.0.1:${store.port}`
      await expect((await open(place)).read(patient())).rejects.toThrow('?ca=FILE')
      await expect((await open(`${place}&ca=${store.files.certificate}`)).read(patient())).rejects.toThrow(
        /status 40[13]/,
      )
    })
  })
}
