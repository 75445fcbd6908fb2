import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { type LogLine, serve } from '../../src/index.ts'
import { readStoreTls } from '../../src/store-client/store-tls.ts'
import { CertificateRenewal } from '../../src/transport/certificate-renewal.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { listenForTest } from './listener-rig.ts'

const DAY_MS = 86_400_000

/** The files are reached through a link, which a renewal swaps, as in a secret of Kubernetes. */
function certificates() {
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-renewal-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const filesOf = (name: string) => ({ certFile: join(dir, name, 'cert.pem'), keyFile: join(dir, name, 'key.pem') })
  const ca: Buffer[] = []
  function issue(name: string, days = 90, kind = 'ec -pkeyopt ec_paramgen_curve:prime256v1') {
    const files = filesOf(name)
    mkdirSync(join(dir, name))
    const words = `req -x509 -nodes -newkey ${kind} -days ${days} -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1`
    execFileSync('openssl', [...words.split(' '), '-out', files.certFile, '-keyout', files.keyFile], { stdio: 'pipe' })
    ca.push(readFileSync(files.certFile))
    symlinkSync(name, join(dir, 'next'))
    renameSync(join(dir, 'next'), join(dir, 'live'))
    return files
  }
  async function servedAt(port: number) {
    const socket = connect({ host: '127.0.0.1', port, ca })
    await once(socket, 'secureConnect')
    const { CN } = socket.getPeerCertificate().subject
    socket.destroy()
    return CN
  }
  return { tls: filesOf('live'), ca, issue, servedAt }
}

it.each(['ws', 'uWebSockets.js'] as const)(
  '%s serves only a whole renewed pair, and keeps its connections',
  async (name) => {
    const { tls, ca, issue, servedAt } = certificates()
    const [ofOtherKind, old] = [issue('other', 90, 'ed25519'), issue('old')]
    const lines: LogLine[] = []
    const renewal = await CertificateRenewal.open(tls, (line) => lines.push(line))
    const { front, url, stop } = await listenForTest(name, undefined, { tls })
    onTestFinished(stop)
    const earlier = new WebSocket(url, { ca })
    await once(earlier, 'open')
    async function after(checks: number, days = 0) {
      for (let count = 0; count < checks; count++) await renewal.check(front, Date.now() + days * DAY_MS)
      return servedAt(front.port)
    }
    const faults = [
      () => copyFileSync(old.keyFile, tls.keyFile),
      () => copyFileSync(ofOtherKind.keyFile, tls.keyFile),
      () => writeFileSync(tls.keyFile, ''),
      () => writeFileSync(tls.certFile, ''),
      () => writeFileSync(tls.certFile, readFileSync(old.certFile).subarray(0, 200), { flag: 'a' }),
      () => rmSync(tls.certFile),
    ]
    for (const [at, spoil] of faults.entries()) {
      issue(`spoilt${at}`)
      spoil()
      expect([await after(3), lines.splice(0)], `${spoil}`).toMatchObject(['old', [{ event: 'certificate-unusable' }]])
    }
    issue('expired', 1)
    expect([await after(2, 5), lines.pop()?.message]).toEqual(['old', expect.stringContaining('valid only from')])
    issue('new')
    expect([await after(1), await after(3), lines]).toMatchObject(['old', 'new', [{ event: 'certificate-renewed' }]])
    const later = new WebSocket(url, { ca })
    await once(later, 'open')
    for (const socket of [earlier, later]) {
      socket.ping()
      await once(socket, 'pong')
    }
  },
)

it('a coming expiry is logged once a day, and then as an error', async () => {
  const { tls, issue } = certificates()
  issue('old')
  const levels: string[] = []
  const renewal = await CertificateRenewal.open(tls, ({ level }) => levels.push(level))
  for (const days of [0, 75, 77, 77.5, 78.5, 91]) await renewal.check({}, Date.now() + days * DAY_MS)
  expect(levels).toEqual(['warn', 'warn', 'error'])
})

it('a server finds its renewed certificate by itself', async () => {
  const { tls, issue, servedAt } = certificates()
  issue('old')
  const server = await serve(walkers, walkerRules, { host: '127.0.0.1', tls, log() {} })
  onTestFinished(() => server.close())
  issue('new')
  await expect.poll(() => servedAt(server.port), { timeout: 30_000, interval: 500 }).toBe('new')
}, 60_000)

it("a tie-breaker's client keeps its previous files for a minute while the new ones are unusable", async () => {
  const { tls, issue } = certificates()
  const old = issue('old')
  const files = { ca: tls.certFile, cert: tls.certFile, key: tls.keyFile }
  const before = await readStoreTls(files, 0)
  copyFileSync(old.keyFile, issue('mismatched').keyFile)
  expect(await readStoreTls(files, 1_000)).toEqual(before)
  rmSync(tls.keyFile)
  expect(await readStoreTls(files, 60_000)).toEqual(before)
  await expect(readStoreTls(files, 62_000)).rejects.toThrow('ENOENT')
  const { certFile } = issue('new')
  expect((await readStoreTls(files, 63_000)).cert).toBe(readFileSync(certFile, 'utf8'))
})
