/** Certificates and backups for the tests against real stores. */
import { execFileSync } from 'node:child_process'
import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/** Makes a self-signed certificate for 127.0.0.1, which is its own CA, and returns the paths of its files. */
export function makeCertificate(dir: string, name: string, subject: string): { cert: string; key: string } {
  const [cert, key] = [join(dir, `${name}.pem`), join(dir, `${name}.key`)]
  const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '2']
  const names = ['-subj', subject, '-addext', 'subjectAltName=IP:127.0.0.1']
  execFileSync('openssl', ['req', '-x509', ...kind, ...names, '-keyout', key, '-out', cert], { stdio: 'pipe' })
  return { cert, key }
}

interface StoreWithFiles {
  readonly dataDir: string
  kill(): Promise<void>
  start(): Promise<void>
}

/** Copies the files of the stopped store, like a snapshot of its disk. The result puts them back. */
export async function backUpFiles(store: StoreWithFiles): Promise<() => Promise<void>> {
  const backup = `${store.dataDir}.backup`
  await store.kill()
  // Node's own copy would not keep the owner.
  execFileSync('cp', ['-Rp', store.dataDir, backup])
  await store.start()
  return async () => {
    await store.kill()
    rmSync(store.dataDir, { recursive: true })
    renameSync(backup, store.dataDir)
    await store.start()
  }
}
