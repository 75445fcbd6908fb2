import { networkInterfaces } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { openKubernetes } from '../../../src/cluster/net/tie-breakers/kubernetes-authority.ts'
import { patient, write } from './conformance.ts'
import { answerAsKubernetes } from './fake-kubernetes.ts'
import { type Reply, startStandIn } from './fake-store.ts'
import { TOKENS } from './https-store.ts'
import { describeKubernetes } from './kubernetes-suite.ts'

const HAS_IPV6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'))

describeKubernetes('a stand-in for Kubernetes', () => startStandIn(answerAsKubernetes))

async function openInPod(answer: typeof answerAsKubernetes, host = '127.0.0.1') {
  const store = await startStandIn(answer, host)
  onTestFinished(() => store.end())
  store.files.write('token', TOKENS.writer)
  const env = { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: String(store.port) }
  const authority = await openKubernetes('kubernetes://games/my-game', { env, accountDir: store.files.dir })
  onTestFinished(() => authority.close?.())
  return authority
}

it.skipIf(!HAS_IPV6)('reaches an API server that has an IPv6 address', async () => {
  await write(await openInPod(answerAsKubernetes, '::1'), 'text')
})

it.each<[Reply, string]>([
  [{ status: 404, body: { reason: 'NotFound', message: TOKENS.writer } }, 'Check that this is a Kubernetes API server'],
  [{ status: 200, body: '<html>' }, 'Check that this is a Kubernetes API server'],
  [{ status: 200, body: null }, 'Check that this is a Kubernetes API server'],
  [{ status: 429, body: 'Too many requests, please try again later.' }, 'the load of the API server'],
  [{ status: 504, body: { kind: 'Status', reason: 'Timeout', message: 'too slow' } }, '(too slow). Check the health'],
])('takes the answer %j neither for a missing Lease nor for a conflict', { tags: ['long'] }, async (reply, remedy) => {
  const authority = await openInPod(() => reply)
  const writes = ['', '1'].map((revision) => authority.replace({ value: undefined, revision }, 'new', patient()))
  for (const problem of await Promise.all([authority.read(patient()), ...writes].map((call) => call.catch(String)))) {
    expect(problem).toContain(remedy)
    expect(problem).not.toContain(TOKENS.writer)
  }
})

it.each([
  ['kubernetes://games', 'must name a namespace and a Lease'],
  ['kubernetes://games/My_Game', 'must name a namespace and a Lease'],
  ['kubernetes://games/a/b', 'must name a namespace and a Lease'],
  ['kubernetes://games:6443/my-game', 'must name a namespace and a Lease'],
  ['kubernetes://games/my-game', 'Run the shard in a pod'],
  ['kubernetes://games/my-game?server=http://127.0.0.1:1', 'not https://host:port'],
  ['kubernetes://games/my-game?server=https://127.0.0.1:1&token-file=no-such-file', 'token file (ENOENT)'],
])('refuses to open %s outside of a pod', async (url, problem) => {
  await expect(openKubernetes(url, { env: {}, accountDir: 'no-such-folder' })).rejects.toThrow(problem)
})

it('says how to mount the token in a pod that has none', async () => {
  const pod = {
    env: { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: '1' },
    accountDir: 'no-such-folder',
  }
  await expect(openKubernetes('kubernetes://games/my-game', pod)).rejects.toThrow('automountServiceAccountToken')
})
