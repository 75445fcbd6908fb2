/** What the tests of Consul and Kubernetes need of a store, whether it is real or a stand-in. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import type { StoreUnderTest } from './store-under-test.ts'

/** The writer has the rights that docs/operations/authority.md asks for. The reader may only read. */
export const TOKENS = {
  admin: 'aaaaaaaa-0000-4000-8000-000000000001',
  writer: 'aaaaaaaa-0000-4000-8000-000000000002',
  reader: 'aaaaaaaa-0000-4000-8000-000000000003',
}

export interface HttpsStore extends Omit<StoreUnderTest, 'open'> {
  readonly files: StoreFiles
}

/** A temporary folder with a self-signed certificate for the loopback addresses. */
export class StoreFiles {
  readonly dir = mkdtempSync(join(tmpdir(), 'tickmesh-store-'))
  readonly certificate = join(this.dir, 'ca.crt')
  readonly key = join(this.dir, 'key.pem')

  constructor() {
    const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '2']
    const names = ['-subj', '/CN=store', '-addext', 'subjectAltName=IP:127.0.0.1,IP:::1']
    const files = ['-keyout', this.key, '-out', this.certificate]
    execFileSync('openssl', ['req', '-x509', ...kind, ...names, ...files], { stdio: 'pipe' })
  }

  /** Returns the path of the file. */
  write(name: string, content: string): string {
    writeFileSync(join(this.dir, name), content)
    return join(this.dir, name)
  }

  remove(): void {
    rmSync(this.dir, { recursive: true, force: true })
  }
}

/** Sends a request with all rights, and returns the body of the answer. Rejects unless the store accepts it. */
export function asAdmin(
  store: Pick<HttpsStore, 'port' | 'files'>,
  method: string,
  path: string,
  body?: object | Buffer,
) {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
  const headers = { authorization: `Bearer ${TOKENS.admin}`, 'content-type': type }
  const ca = readFileSync(store.files.certificate)
  return new Promise<Buffer>((resolve, reject) => {
    request({ host: '127.0.0.1', port: store.port, method, path, headers, ca, agent: false }, (answer) => {
      const read = (answer.statusCode ?? 0) < 300 ? buffer(answer) : text(answer).then(refuse)
      read.then(resolve, reject)
    })
      .on('error', reject)
      .end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body))
  })

  function refuse(reason: string): never {
    throw new Error(`The store refused ${method} ${path}: ${reason}`)
  }
}
