import { expect, it, onTestFinished } from 'vitest'
import { openConsul } from '../../../src/cluster/net/tie-breakers/consul-authority.ts'
import { patient, write } from './conformance.ts'
import { describeConsul } from './consul-suite.ts'
import { answerAsConsul } from './fake-consul.ts'
import { type Reply, startStandIn } from './fake-store.ts'
import { TOKENS } from './https-store.ts'

describeConsul('a stand-in for Consul', () => startStandIn(answerAsConsul))

async function openAt(answer: typeof answerAsConsul, hosts = (port: number) => `127.0.0.1:${port}`) {
  const store = await startStandIn(answer)
  onTestFinished(() => store.end())
  const url = `consul://:${TOKENS.writer}@${hosts(store.port)}/my-game?ca=${store.files.certificate}`
  const authority = await openConsul(url, {})
  onTestFinished(() => authority.close?.())
  return authority
}

it('asks for consistent reads', async () => {
  const queries: string[] = []
  const authority = await openAt((asked, data) => {
    queries.push(asked.url.search)
    return answerAsConsul(asked, data)
  })
  await authority.read(patient())
  expect(queries).toEqual(['?consistent='])
})

it('goes to the next agent after a failure', async () => {
  // The client does not trust this agent's certificate.
  const first = await startStandIn(answerAsConsul)
  onTestFinished(() => first.end())
  const authority = await openAt(answerAsConsul, (port) => `127.0.0.1:${first.port},127.0.0.1:${port}`)
  await expect(authority.read(patient())).rejects.toThrow(`127.0.0.1:${first.port}`)
  await write(authority, 'text')
})

it.each<[Reply, string]>([
  [{ status: 404, body: `No route for ${TOKENS.writer}` }, 'HTTP port of a Consul agent'],
  [{ status: 200, body: '<html>' }, 'HTTP port of a Consul agent'],
  [{ status: 200, headers: { 'x-consul-index': '1' }, body: [{}] }, 'HTTP port of a Consul agent'],
  [{ status: 500, body: 'No cluster leader' }, '(No cluster leader). Check the health'],
  [{ status: 429, body: 'false' }, 'the load of Consul'],
])('takes the answer %j neither for a missing key nor for a conflict', async (reply, remedy) => {
  const authority = await openAt(() => reply)
  const before = { value: 'old', revision: '1' }
  for (const problem of [
    await authority.read(patient()).catch(String),
    await authority.replace(before, 'new', patient()).catch(String),
  ]) {
    expect(problem).toContain(remedy)
    expect(problem).not.toContain(TOKENS.writer)
  }
})

it.each([
  ['consul://127.0.0.1:1', 'has no prefix'],
  ['consul://127.0.0.1:1/my-game?datacenter=dc1', 'has a parameter that is none of dc, token-file'],
  ['consul://127.0.0.1:1/my-game?token-file=no-such-file', 'token file (ENOENT)'],
])('refuses to open %s', async (url, problem) => {
  await expect(openConsul(url, {})).rejects.toThrow(problem)
})
