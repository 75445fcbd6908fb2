/** Gives all files of deploy/kubernetes to a real Kubernetes API server. No controller or kubelet runs, so no pod starts. */
import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { findServer } from '../../../scripts/install/servers.mjs'
import { asAdmin, type HttpsStore } from '../cluster/tie-breaker/https-store.ts'
import { startKubernetes } from '../cluster/tie-breaker/real-https-stores.ts'

interface Template {
  readonly spec: { readonly volumes?: readonly object[]; readonly template?: Template }
}

interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace: string }
  readonly spec?: Template['spec']
}

const folder = new URL('../../../deploy/kubernetes/', import.meta.url)
// Kubernetes reads YAML 1.1, in which 0440 is octal.
const manifests = readdirSync(folder).flatMap((file) =>
  parseAllDocuments(readFileSync(new URL(file, folder), 'utf8'), { version: '1.1' }).map((one): Manifest => one.toJS()),
)
const isOfAgones = ({ apiVersion }: Manifest) => apiVersion.includes('agones.dev/')
const templateOf = (wanted: string) => manifests.find(({ kind }) => kind === wanted)?.spec?.template
const [apiServer = '', etcd = ''] = (['kube-apiserver', 'etcd'] as const).map(findServer)

describe.skipIf(apiServer === '' || etcd === '')('a real Kubernetes API server', () => {
  let server: HttpsStore
  const ask = async (method: string, path: string, body?: object) =>
    JSON.parse(String(await asAdmin(server, method, path, body)))
  const create = (manifest: Manifest) => {
    const { apiVersion, kind, metadata } = manifest
    const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`
    const path = `${group}/namespaces/${metadata.namespace}/${kind.toLowerCase()}s`
    return ask('POST', `${path}?fieldValidation=Strict`, manifest)
  }
  const createPod = (name: string, spec: Template['spec']) =>
    create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'tickmesh' }, spec })

  beforeAll(async () => {
    server = await startKubernetes(apiServer, etcd)
    const labels = { 'pod-security.kubernetes.io/enforce': 'baseline' }
    await ask('POST', '/api/v1/namespaces', { metadata: { name: 'tickmesh', labels } })
    await create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'tickmesh' } })
    for (const manifest of manifests)
      if (!isOfAgones(manifest) && manifest.kind !== 'ScaledObject') await create(manifest)
  }, 120_000)
  afterAll(() => server?.end())

  it('refuses a misspelled field', async () => {
    const spec = { ...templateOf('StatefulSet')?.spec, terminationGraceSeconds: 5 }
    await expect(createPod('misspelled', spec)).rejects.toThrow('unknown field')
  })

  it("admits a shard's pod, whose zone is its node", async () => {
    const { volumes = [], ...rest } = templateOf('StatefulSet')?.spec ?? {}
    // The StatefulSet's controller would add this volume.
    const data = { name: 'data', persistentVolumeClaim: { claimName: 'data-tickmesh-0' } }
    const { spec } = await createPod('tickmesh-0', { ...rest, volumes: [...volumes, data] })
    const valueFrom = { fieldRef: { apiVersion: 'v1', fieldPath: 'spec.nodeName' } }
    expect(spec.containers[0].env).toContainEqual({ name: 'TICKMESH_ZONE', valueFrom })
    expect(spec.topologySpreadConstraints).toMatchObject([
      { whenUnsatisfiable: 'DoNotSchedule', nodeTaintsPolicy: 'Honor' },
    ])
  })

  it('admits the pod of the fleet for Agones, whose own kinds it does not know', async () => {
    expect(manifests.filter(isOfAgones).map(({ kind }) => kind)).toEqual(['Fleet', 'FleetAutoscaler'])
    const { spec } = await createPod('fleet', templateOf('Fleet')?.spec.template?.spec ?? {})
    expect(spec.containers).toMatchObject([{ name: 'game' }])
  })

  it('stores an autoscaler that keeps the founders, and removes a shard only after the one before has ended', async () => {
    const { metadata, spec: scaled } = parse(readFileSync(new URL('autoscaling-keda.yaml', folder), 'utf8'))
    // KEDA would make this autoscaler.
    const { scaleTargetRef, minReplicaCount: minReplicas, maxReplicaCount: maxReplicas } = scaled
    const { behavior } = scaled.advanced.horizontalPodAutoscalerConfig
    const path = '/apis/autoscaling/v2/namespaces/tickmesh/horizontalpodautoscalers?fieldValidation=Strict'
    const { spec } = await ask('POST', path, {
      metadata: { ...metadata, name: 'by-keda' },
      spec: { scaleTargetRef, minReplicas, maxReplicas, behavior },
    })
    const { apiVersion, kind, name } = spec.scaleTargetRef
    const { spec: set } = await ask('GET', `/apis/${apiVersion}/namespaces/tickmesh/${kind.toLowerCase()}s/${name}`)
    const { containers, terminationGracePeriodSeconds } = set.template.spec
    const founders = Array.from({ length: spec.minReplicas }, (_, n) => `${name}-${n}`)
    expect(containers[0].args).toContain(`--found=${founders.join()}`)
    expect(spec.behavior.scaleDown.policies).toMatchObject([{ type: 'Pods', value: 1 }])
    expect(spec.behavior.scaleDown.policies[0].periodSeconds).toBeGreaterThan(terminationGracePeriodSeconds)
    expect(set.persistentVolumeClaimRetentionPolicy.whenScaled).toBe('Delete')
  })

  it('lets the service account of authority.yaml use its own Lease, and no other', async () => {
    const may = async (verb: string, name: string) => {
      const resourceAttributes = { namespace: 'tickmesh', group: 'coordination.k8s.io', resource: 'leases', verb, name }
      const spec = { user: 'system:serviceaccount:tickmesh:tickmesh', resourceAttributes }
      return (await ask('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec })).status.allowed
    }
    const asked = () =>
      Promise.all([may('create', ''), may('get', 'my-game'), may('patch', 'my-game'), may('patch', 'other')])
    await expect.poll(asked).toEqual([true, true, true, false])
  })
})
