/** Tests the authority in etcd against a real server. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type EtcdProcess, startEtcd } from '../../bench/src/failover/etcd-process.ts'
import { findServer } from '../../scripts/install/servers.mjs'
import { openAuthority } from '../../server/src/cluster/net/tie-breakers/open-authority.ts'
import { StoreHttpClient } from '../../server/src/cluster/net/tie-breakers/store-http-client.ts'
import type { StoreTls } from '../../server/src/store-client/store-tls.ts'
import { describeAuthority, patient, readAgain, write } from '../../server/test/cluster/tie-breaker/conformance.ts'
import { startFaultyProxy } from '../../server/test/cluster/tie-breaker/faulty-proxy.ts'
import { IN_URL, open, PASSWORD, refusalAt } from './open-for-test.ts'
import { backUpFiles, makeCertificate } from './store-files.ts'

/** A single member needs no patience in elections, and test passwords need no slow hash. */
const QUICK = ['--heartbeat-interval', '20', '--election-timeout', '200', '--bcrypt-cost', '4']

async function start(...flags: string[]): Promise<EtcdProcess> {
  const etcd = await startEtcd([...QUICK, ...flags])
  onTestFinished(() => etcd.end())
  return etcd
}

/** Calls the gateway as an operator would, and returns the text of the answer. */
async function call(port: number, method: string, body: object, token?: string, tls?: StoreTls): Promise<string> {
  const http = new StoreHttpClient(tls)
  const headers = token === undefined ? {} : { authorization: token }
  const request = { method: 'POST', path: `/v3/${method}`, headers, body: JSON.stringify(body) } as const
  return (await http.request({ host: '127.0.0.1', port }, request, patient()).finally(() => http.close())).text
}

async function logIn(port: number, name: string): Promise<string> {
  return JSON.parse(await call(port, 'auth/authenticate', { name, password: PASSWORD })).token
}

/** Turns passwords on. The user `game` may use the keys under /game/. */
async function requirePasswords(port: number, tls?: StoreTls): Promise<void> {
  const must = async (method: string, body: object) =>
    expect(await call(port, `auth/${method}`, body, undefined, tls)).toContain('"header"')
  for (const name of ['root', 'game']) {
    await must('user/add', { name, password: PASSWORD })
    await must('role/add', { name })
    await must('user/grant', { user: name, role: name })
  }
  const perm = { permType: 'READWRITE', key: btoa('/game/'), range_end: btoa('/game0') }
  await must('role/grant', { name: 'game', perm })
  await must('enable', {})
}

function newFolder(): string {
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-certificates-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  return dir
}

describe.skipIf(findServer('etcd') === undefined)('a real etcd', { timeout: 60_000 }, () => {
  describeAuthority('with passwords', async () => {
    const etcd = await startEtcd(QUICK)
    await requirePasswords(etcd.port)
    return {
      ...etcd,
      open: (key, port) => openAuthority(`etcd://game:${IN_URL}@127.0.0.1:${port}/game/${key}`),
      stop: etcd.kill,
      backUp: () => backUpFiles(etcd),
    }
  })

  it('refuses a stale write although a restored backup has reached its revision again', async () => {
    const etcd = await start()
    const authority = await open(etcd.url)
    await write(authority, 'in the backup')
    const restore = await backUpFiles(etcd)
    const lost = await write(authority, 'lost')
    await restore()
    expect((await write(authority, 'new')).revision).toBe(lost.revision)
    expect(await authority.replace(lost, 'late', patient())).toBe(false)
  })

  it('turns to the next host after one that is gone or hangs, and stays there', async () => {
    const etcd = await start()
    const [gone, hanging] = [await startFaultyProxy(etcd.port), await startFaultyProxy(etcd.port)]
    onTestFinished(() => hanging.close())
    hanging.fault = 'hang'
    await gone.close()
    const authority = await open(`etcd://${[gone, hanging, etcd].map(({ port }) => `127.0.0.1:${port}`)}/game`)
    await expect(authority.read(patient())).rejects.toThrow(`127.0.0.1:${gone.port} failed`)
    await expect(authority.read(AbortSignal.timeout(100))).rejects.toThrow(`${hanging.port} did not answer in time`)
    for (let request = 0; request < 3; request++) expect((await authority.read(patient())).value).toBeUndefined()
  })

  it('says what to do about wrong credentials', async () => {
    const { port } = await start()
    const at = `127.0.0.1:${port}`
    expect(await refusalAt(`etcd://game:${IN_URL}@${at}/game`)).toContain('Leave user and password out')
    await requirePasswords(port)
    expect(await refusalAt(`etcd://${at}/game`)).toContain('Check the user and password')
    expect(await refusalAt(`etcd://game:s3cret@${at}/game`)).toContain('Check the user and password')
    expect(await refusalAt(`etcd://game:${IN_URL}@${at}/other`)).toContain('readwrite')
  })

  it('logs in again without a failed request when its token has expired, or the users have changed', async () => {
    const { cert, key } = makeCertificate(newFolder(), 'tokens', '/CN=tokens')
    const { port } = await start('--auth-token', `jwt,pub-key=${cert},priv-key=${key},sign-method=ES256,ttl=4s`)
    await requirePasswords(port)
    const authority = await open(`etcd://game:${IN_URL}@127.0.0.1:${port}/game`)
    const before = await write(authority, 'old')
    const younger = await logIn(port, 'game')
    const useYounger = () => call(port, 'kv/range', { key: btoa('/game/authority') }, younger)
    await vi.waitFor(async () => expect(await useYounger()).toContain('invalid auth token'), 30_000)
    expect(await authority.replace(before, 'new', patient())).toBe(true)
    expect(await call(port, 'auth/role/add', { name: 'new' }, await logIn(port, 'root'))).toContain('"header"')
    expect((await authority.read(patient())).value).toBe('new')
  })

  it('speaks TLS, and only to a server whose certificate it can check', async () => {
    const dir = newFolder()
    const [server, other] = [makeCertificate(dir, 'server', '/O=server'), makeCertificate(dir, 'other', '/O=other')]
    const { url } = await start('--cert-file', server.cert, '--key-file', server.key)
    await write(await open(`${url}?ca=${server.cert}`), 'text')
    expect(await refusalAt(`${url}?tls`)).toContain('?ca=FILE')
    expect(await refusalAt(`${url}?ca=${other.cert}`)).toContain('?ca=FILE')
    expect(await refusalAt(url)).toContain('?tls')
  })

  it('shows a client certificate together with a password, and takes a renewed one from the same files', async () => {
    const dir = newFolder()
    // The gateway shows the server's certificate to etcd itself, so that must be trusted as a client's too.
    const { cert, key } = makeCertificate(dir, 'server', '/O=server')
    const etcd = await start('--cert-file', cert, '--key-file', key, '--client-cert-auth', '--trusted-ca-file', cert)
    await requirePasswords(etcd.port, { ca: cert, cert, key })
    const anonymous = `etcd://game:${IN_URL}@127.0.0.1:${etcd.port}/game?ca=${cert}`
    expect(await refusalAt(anonymous)).toContain('CONNECT_FAILED')
    const client = makeCertificate(dir, 'client', '/O=untrusted')
    const authority = await open(`${anonymous}&cert=${client.cert}&key=${client.key}`)
    await expect(authority.read(patient())).rejects.toThrow('CONNECT_FAILED')
    copyFileSync(cert, client.cert)
    copyFileSync(key, client.key)
    expect((await readAgain(authority)).value).toBeUndefined()
    await write(authority, 'text')
  })
})
