/** Logins, with an issuer on loopback. */
import { createHmac, generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { readSettings } from '@tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { loginCheckOf } from '../../server/src/connections/logins.ts'
import { served } from './served.ts'

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const secret = 'thirty-two bytes that sign tokens'
const guest = 'the secret of one guest'
const OWN = { issuer: 'backend', audience: 'game' }

function token(claims: object = {}, alg = 'HS256', key = secret): string {
  const payload = { iss: 'backend', aud: 'game', sub: 'ann', exp: Date.now() / 1000 + 600, ...claims }
  const text = [{ alg }, payload].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  const signature =
    alg === 'ES256'
      ? sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' })
      : createHmac('sha256', key).update(text).digest()
  return `${text}.${signature.toString('base64url')}`
}

async function mockIssuer() {
  const paths: unknown[] = []
  const http = createServer(({ url }, response) => {
    paths.push(url)
    const keys = [publicKey.export({ format: 'jwk' })]
    response.end(JSON.stringify(url === '/keys' ? { keys } : { issuer, jwks_uri: `${issuer}/keys` }))
  })
  await once(http.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void http.close())
  const issuer: string = `http://127.0.0.1:${(http.address() as AddressInfo).port}`
  return { issuer, paths }
}

it('a login by OIDC adopts the guest, whose lobby then cannot open the account', { tags: ['long'] }, async () => {
  const { issuer, paths } = await mockIssuer()
  const { identity, visit, logged } = await served({ database: 'memory', lobby: true, logins: { ...OWN, issuer } })
  const hall = await visit({ guest })
  const { id } = await identity({}, await hall.quickMatch())
  const auth = token({ iss: issuer, name: 'Ann', email: 'ann@example.com' }, 'ES256')
  const ann = { id, isGuest: false, claims: { sub: 'ann', name: 'Ann' } }
  expect(await identity({ auth, guest })).toEqual(ann)
  expect((await identity({}, await hall.quickMatch())).id).not.toBe(id)
  // The second join finds the ticket used up.
  const place = await (await visit({ auth })).quickMatch()
  expect([await identity({}, place), await identity({}, place)]).toEqual([ann, ann])
  expect(paths).toEqual(['/.well-known/openid-configuration', '/keys'])
  for (const hidden of [guest, auth]) expect(logged()).not.toContain(hidden)
})

it('flags turn logins on and guests off, and authenticate gets the verified identity', async () => {
  const flags = ['--logins-issuer', 'backend', '--logins-audience', 'game', '--no-logins-guests']
  const { identity, visit } = await served({
    ...readSettings(flags, { TICKMESH_LOGINS_SECRET: secret }, { database: 'memory', lobby: true, port: 0 }),
    authenticate: (request) => request.identity?.claims?.sub,
  })
  await expect(identity()).rejects.toThrow(/UNAUTHENTICATED: this game has no guests/)
  await expect(visit()).rejects.toThrow(/no guests/)
  expect(await identity({ auth: token() })).toBe('ann')
})

it('a changed issuer stops the start, and storedAs keeps the accounts', { tags: ['long'] }, async () => {
  const folder = mkdtempSync(`${tmpdir()}/logins-`)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const accountAt = async (issuer: string, ...flags: string[]) => {
    const own = { database: `${folder}/game.db`, logins: { ...OWN, issuer, secret } }
    const { identity, server } = await served(readSettings(flags, {}, own))
    return (await identity({ auth: token({ iss: issuer }) }).finally(() => server.close())).id
  }
  const id = await accountAt('old')
  await expect(accountAt('new')).rejects.toThrow(/--logins-stored-as old.*--logins-ignored-issuers old/)
  expect(await accountAt('new', '--logins-stored-as', 'old')).toBe(id)
})

it.each([
  ['has expired', token({ exp: 1 })],
  ['has no valid "exp"', token({ exp: undefined })],
  ['has no valid "sub"', token({ sub: '' })],
  ['is not valid yet', token({ nbf: 2 ** 40 })],
  ['is from another issuer', token({ iss: 'other' })],
  ['is for another audience', token({ aud: 'other' })],
  ['is signed with an algorithm', token({}, 'none')],
  ['is not signed with a key', token({}, 'HS256', 'other')],
  ['is no signed JSON Web Token', 'ann'],
])('a refusal says that the login %s', async (problem, auth) => {
  await expect(loginCheckOf({ ...OWN, secret }, () => {}).verify(auth)).rejects.toThrow(`your login ${problem}`)
})

it('a public key or a key set verifies logins, but is never used as a secret', async () => {
  const pem = String(publicKey.export({ format: 'pem', type: 'spki' }))
  for (const key of [{ publicKey: pem }, { jwksUrl: `${(await mockIssuer()).issuer}/keys` }]) {
    const { verify } = loginCheckOf({ ...OWN, ...key }, () => {})
    expect((await verify(token({ name: 'x'.repeat(900) }, 'ES256'))).claims).toEqual({ sub: 'ann' })
    await expect(verify(token({}, 'HS256', pem))).rejects.toThrow(/algorithm/)
  }
})

it('if the issuer gives no keys, the player may try again, and the log has the cause', async () => {
  const lines: string[] = []
  const issuer = `${(await mockIssuer()).issuer}/`
  const { verify } = loginCheckOf({ ...OWN, issuer }, ({ message }) => void lines.push(message))
  await expect(verify(token({}, 'ES256'))).rejects.toMatchObject({ code: 'NOT_READY' })
  expect(lines).toEqual([expect.stringContaining('Set logins.issuer to exactly that')])
})

it.each([{}, { secret: 'short' }, { secret, audience: '' }, { secret, algorithms: ['none'] }, { publicKey: 'x' }])(
  'a server does not start with the logins %j',
  (options) => expect(() => loginCheckOf({ ...OWN, ...options }, () => {})).toThrow(/BAD_ARGUMENT: the option logins/),
)
