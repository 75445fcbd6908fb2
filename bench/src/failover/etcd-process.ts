/** Runs a real etcd with one member, on free ports of 127.0.0.1 and in a temporary folder. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../../../scripts/rigs/free-ports.ts'
import { StoreProcess, storePrograms } from './store-process.ts'

export interface EtcdProcess {
  /** For `cluster.authority`. */
  readonly url: string
  readonly port: number
  /** The folder with etcd's data. */
  readonly dataDir: string
  /** Ends etcd by SIGKILL. Its data stays. */
  kill(): Promise<void>
  /** Starts it again on the same port, and resolves when it answers. */
  start(): Promise<void>
  /** Ends etcd, and deletes its data. */
  end(): Promise<void>
}

/** `flags` go to etcd. With `--cert-file` among them, it speaks TLS. Throws if this machine has no etcd. */
export async function startEtcd(flags: readonly string[] = []): Promise<EtcdProcess> {
  const program = (await storePrograms()).findServer('etcd')
  if (program === undefined)
    throw new Error('There is no etcd. Run `node scripts/install/servers.mjs`, or set ETCD_PATH to the executable.')
  const [port = 0, peerPort, healthPort] = await freePorts(3)
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-etcd-'))
  const dataDir = join(dir, 'data')
  const clients = `${flags.includes('--cert-file') ? 'https' : 'http'}://127.0.0.1:${port}`
  const peers = `http://127.0.0.1:${peerPort}`
  const health = `http://127.0.0.1:${healthPort}`
  const args = [
    ...['--name', 'only', '--data-dir', dataDir, '--initial-cluster', `only=${peers}`],
    ...['--listen-client-urls', clients, '--advertise-client-urls', clients, '--listen-metrics-urls', health],
    ...['--listen-peer-urls', peers, '--initial-advertise-peer-urls', peers],
    ...flags,
  ]
  // etcd reads all variables that start with ETCD_, so it gets none of ours. Version 3.4 needs this one on Arm.
  const env = process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}
  const etcd = new StoreProcess(program, args, { env }, 'SIGKILL')
  const isHealthy = async () => {
    const answer = await fetch(`${health}/health`, { signal: AbortSignal.timeout(5_000) })
    return (await answer.text()).includes('"true"')
  }
  const start = () => etcd.start(isHealthy)
  const end = async () => {
    await etcd.kill()
    rmSync(dir, { recursive: true, force: true })
  }
  await start().catch(async (error: unknown) => {
    await end()
    throw error
  })
  return { url: `etcd://127.0.0.1:${port}/tickmesh`, port, dataDir, kill: () => etcd.kill(), start, end }
}
