/** The fleet of deploy/kubernetes leaves Agones' sidecar what that needs. */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { readSettings } from '../../src/index.ts'

/** For health checks, gRPC and HTTP. */
const SIDECAR_PORTS = [8080, 9357, 9358]

const text = readFileSync(new URL('../../../deploy/kubernetes/agones-fleet.yaml', import.meta.url), 'utf8')
const gameServer = parseAllDocuments(text)[0]?.toJS().spec.template.spec
const pod = gameServer.template.spec
const variables: { name: string; value: string }[] = pod.containers[0].env

it('the server listens on the port that Agones opens, and on none of the sidecar', () => {
  const { port, agones } = readSettings([], Object.fromEntries(variables.map(({ name, value }) => [name, value])))
  expect(agones).toBe(true)
  expect(gameServer.ports).toMatchObject([{ containerPort: port, protocol: 'TCP' }])
  expect(SIDECAR_PORTS).not.toContain(port)
})

it("the pod keeps the sidecar's service account and its token", () => {
  expect(Object.keys(pod).filter((key) => /serviceAccount/i.test(key))).toEqual([])
})
