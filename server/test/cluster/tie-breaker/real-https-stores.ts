/** Starts a real Consul, or a real Kubernetes API server with its etcd, on 127.0.0.1. */
import { spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { vi } from 'vitest'
import { freePorts } from '../../../../scripts/rigs/free-ports.ts'
import { asAdmin, type HttpsStore, StoreFiles, TOKENS } from './https-store.ts'

const PATIENCE = { timeout: 60_000, interval: 200 }

export async function startConsul(program: string): Promise<HttpsStore> {
  const files = new StoreFiles()
  const [port = 0, server, gossip] = await freePorts(3)
  const config = {
    server: true,
    bootstrap: true,
    data_dir: join(files.dir, 'data'),
    bind_addr: '127.0.0.1',
    client_addr: '127.0.0.1',
    ports: { https: port, server, serf_lan: gossip, serf_wan: -1, http: -1, dns: -1 },
    cert_file: files.certificate,
    key_file: files.key,
    disable_update_check: true,
    performance: { raft_multiplier: 1 },
    acl: { enabled: true, default_policy: 'deny', tokens: { master: TOKENS.admin } },
  }
  const args = ['agent', '-config-file', files.write('consul.json', JSON.stringify(config))]
  const admin = (method: string, path: string, body?: object) => asAdmin({ port, files }, method, path, body)
  const ready = async () => void (await vi.waitFor(() => admin('PUT', '/v1/kv/ready'), PATIENCE))
  let stop = run(program, args)
  const end = () => stop().then(() => files.remove())
  await orEnd(end, async () => {
    await ready()
    for (const [name, policy] of [
      ['writer', 'write'],
      ['reader', 'read'],
    ] as const) {
      const rules = `key "my-game/authority" { policy = "${policy}" }`
      await admin('PUT', '/v1/acl/policy', { Name: name, Rules: rules })
      await admin('PUT', '/v1/acl/token', { SecretID: TOKENS[name], Policies: [{ Name: name }] })
    }
  })
  return {
    port,
    files,
    end,
    stop: () => stop(),
    start() {
      stop = run(program, args)
      return ready()
    },
    async backUp() {
      const snapshot = await admin('GET', '/v1/snapshot')
      return () => admin('PUT', '/v1/snapshot', snapshot).then(ready)
    },
  }
}

export async function startKubernetes(apiServer: string, etcd: string): Promise<HttpsStore> {
  const files = new StoreFiles()
  const [port = 0, etcdPort, peerPort] = await freePorts(3)
  const [data, backup] = [join(files.dir, 'data'), join(files.dir, 'backup')]
  const [clients, peers] = [`http://127.0.0.1:${etcdPort}`, `http://127.0.0.1:${peerPort}`]
  const etcdArgs = [
    `--data-dir=${data}`,
    `--listen-client-urls=${clients}`,
    `--advertise-client-urls=${clients}`,
    `--listen-peer-urls=${peers}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=default=${peers}`,
  ]
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  const signingKey = files.write('signing.pem', String(privateKey.export({ type: 'sec1', format: 'pem' })))
  const users = `${TOKENS.admin},admin,1,system:masters\n${TOKENS.writer},writer,2\n${TOKENS.reader},reader,3\n`
  const apiArgs = [
    `--etcd-servers=${clients}`,
    '--bind-address=127.0.0.1',
    '--advertise-address=127.0.0.1',
    '--endpoint-reconciler-type=none',
    `--secure-port=${port}`,
    `--tls-cert-file=${files.certificate}`,
    `--tls-private-key-file=${files.key}`,
    `--token-auth-file=${files.write('users.csv', users)}`,
    '--authorization-mode=RBAC',
    `--service-account-issuer=https://127.0.0.1:${port}`,
    `--service-account-key-file=${signingKey}`,
    `--service-account-signing-key-file=${signingKey}`,
    '--service-cluster-ip-range=10.0.0.0/24',
  ]
  const admin = (method: string, path: string, body?: object) => asAdmin({ port, files }, method, path, body)
  let running: (() => Promise<void>)[] = []
  const stop = async () => void (await Promise.all(running.map((kill) => kill())))
  const start = async () => {
    running = [run(etcd, etcdArgs), run(apiServer, apiArgs)]
    await vi.waitFor(() => admin('GET', '/readyz'), PATIENCE)
  }
  const copyWhileStopped = async (from: string, to: string) => {
    await stop()
    rmSync(to, { recursive: true, force: true })
    cpSync(from, to, { recursive: true })
    await start()
  }
  const end = () => stop().then(() => files.remove())
  await orEnd(end, async () => {
    await start()
    await admin('POST', '/api/v1/namespaces', { metadata: { name: 'games' } })
    const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/games'
    for (const [name, verbs] of Object.entries({ writer: ['get', 'create', 'patch'], reader: ['get'] })) {
      const rules = [{ apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs }]
      await admin('POST', `${rbac}/roles`, { metadata: { name }, rules })
      const binding = { metadata: { name }, roleRef: { kind: 'Role', name }, subjects: [{ kind: 'User', name }] }
      await admin('POST', `${rbac}/rolebindings`, binding)
    }
  })
  return {
    port,
    files,
    stop,
    start,
    end,
    async backUp() {
      await copyWhileStopped(data, backup)
      return () => copyWhileStopped(backup, data)
    },
  }
}

/** Starts a program. The result kills it. */
function run(program: string, args: string[]): () => Promise<void> {
  const child = spawn(program, args, { stdio: 'ignore' })
  const closed = once(child, 'close')
  return async () => {
    child.kill('SIGKILL')
    await closed
  }
}

/** Leaves no process behind if setting up fails. */
async function orEnd(end: () => Promise<void>, setUp: () => Promise<void>): Promise<void> {
  try {
    await setUp()
  } catch (error) {
    await end()
    throw error
  }
}
