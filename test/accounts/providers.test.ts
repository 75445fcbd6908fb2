/** Several providers, functions of the author's, anonymous users and changed issuers. */
import { createHmac } from 'node:crypto'
import { type Identity, type LoginProvider, readSettings } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { DEFAULT_LIMITS } from '../../server/src/connections/limits.ts'
import { loginCheckOf, setUpLogins } from '../../server/src/connections/logins.ts'
import { databaseUnavailable } from '../../server/src/store/store-api.ts'
import { accountLab } from './account-lab.ts'

const secret = 'thirty-two bytes that sign tokens'
const guest = 'the secret of one guest'
const JWT = { issuer: 'backend', audience: 'game', secret }
const believing = (issuer: string): LoginProvider => ({ issuer, verify: (subject) => ({ subject }) })

function token(claims: object = {}): string {
  const payload = { iss: 'backend', aud: 'game', sub: 'ann', exp: Date.now() / 1000 + 600, ...claims }
  const text = [{ alg: 'HS256' }, payload]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`
}

function checking(logins: LoginProvider | LoginProvider[], handshakeMs?: number) {
  const lines: unknown[] = []
  return { ...loginCheckOf(logins, (line) => void lines.push(line), handshakeMs), logged: () => JSON.stringify(lines) }
}

it('a function gets only the tokens that name it, or all if it is the only provider', async () => {
  const seen: string[] = []
  const spy = (issuer: string): LoginProvider => ({
    issuer,
    verify: (subject) => seen.push(`${issuer} ${subject}`) > 0 && { subject },
  })
  const { verify, logged } = checking([spy('a'), JWT, spy('ab')])
  const logins = await Promise.all(['ab:ann', 'a:ab:ann', token()].map(verify))
  expect(logins.map(({ issuer }) => issuer)).toEqual(['ab', 'a', 'backend'])
  for (const auth of ['ann', 'a:', 'backend:ann', token({ iss: 'a' }), token({ iss: undefined }), token({ exp: 1 })])
    await expect(verify(auth)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  expect(logged()).toMatch(/fits no provider.*a:.* before it/)
  for (const auth of ['c:1', '2']) await checking(spy('c')).verify(auth)
  expect(seen).toEqual(['ab ann', 'a ab:ann', 'c 1', 'c 2'])
})

it('a function also gets a token that names it, but has the issuer of another provider', async () => {
  const { verify } = checking([JWT, { issuer: 'own', verify: () => ({ subject: 'bob' }) }])
  expect(await verify(`own:${token()}`)).toMatchObject({ issuer: 'own', subject: 'bob' })
})

it.each<[string, string, () => unknown]>([
  ['UNAUTHENTICATED: your login is not valid', '[]', () => undefined],
  [
    'UNAUTHENTICATED: [auth] is locked',
    '[]',
    () => Promise.reject(new NetError('UNAUTHENTICATED', 'hush is locked.', '')),
  ],
  ['NOT_READY', 'no answer for [auth]', () => Promise.reject(new Error('no answer for hush'))],
  ['NOT_READY', 'Return { subject', () => ({ id: 'ann' })],
  ['NOT_READY', 'Return { subject', () => true],
  ['NOT_READY', 'longer than 7 ms', () => new Promise(() => {})],
])('a function leads to "%s", and the log has %s', async (refusal, line, answer) => {
  const signals: AbortSignal[] = []
  const own = { issuer: 'own', verify: (_token: string, signal: AbortSignal) => signals.push(signal) && answer() }
  const { verify, logged } = checking(own as LoginProvider, 10)
  await expect(verify('hush')).rejects.toThrow(refusal)
  expect(logged()).toContain(line)
  expect(logged()).not.toContain('hush')
  expect(signals[0]?.aborted).toBe(line.includes('longer'))
})

it('another claim counts as the audience only if the option says so, and the log names that option', async () => {
  const clerk = token({ aud: undefined, azp: 'game' })
  const usual = checking(JWT)
  await expect(usual.verify(clerk)).rejects.toThrow('has no valid "aud"')
  expect(usual.logged()).toContain('logins.audienceClaim')
  const { verify } = checking({ ...JWT, audience: ['other', 'game'], audienceClaim: 'azp' })
  expect((await verify(clerk)).subject).toBe('ann')
  await expect(verify(token())).rejects.toThrow('has no valid "azp"')
})

it("both spellings of Google's issuer are stored as the option has it", async () => {
  const spellings = ['https://accounts.google.com', 'accounts.google.com']
  for (const issuer of spellings)
    for (const iss of spellings)
      expect((await checking([believing('a'), { ...JWT, issuer }]).verify(token({ iss }))).issuer).toBe(issuer)
})

it.each<unknown>([
  [[]],
  [[JWT, undefined]],
  [() => undefined],
  [[JWT, believing('backend')]],
  [[JWT, { ...believing('a'), storedAs: 'backend' }]],
  [[JWT, believing('anonymous backend')]],
  [believing('a:b')],
  [{ ...believing('a'), audience: 'game' }],
  [{ ...JWT, audience: [] }],
])('a server does not start with the logins %j', (logins) => {
  expect(() => checking(logins as LoginProvider)).toThrow('BAD_ARGUMENT: the option logins')
})

it('a flag never replaces a list of providers', () => {
  const flags = ['--logins-issuer', 'x', '--logins-audience', 'y']
  expect(() => readSettings(flags, {}, { logins: [JWT] })).toThrow('the option logins is a list')
})

describe('anonymous users', () => {
  function servers() {
    const { start, get } = accountLab()
    return (logins: LoginProvider | LoginProvider[]) => {
      const { join, identities, saves } = start({ loginCheck: checking(logins) })
      const enter = async (who: { auth?: string; guest?: string }) => {
        await get((await get(join(who))).leave())
        return identities.at(-1) as Identity
      }
      return { enter, saves }
    }
  }
  const own = (guests = true): LoginProvider => ({
    issuer: 'own',
    guests,
    verify: (auth) => ({ subject: auth.replace('?', ''), isAnonymous: auth.endsWith('?') }),
  })

  it.each([
    [true, { is_anonymous: true }],
    [true, { firebase: { sign_in_provider: 'anonymous', identities: {} } }],
    [false, { firebase: { sign_in_provider: 'anonymous', identities: { email: ['a@example.com'] } } }],
    [false, { firebase: { sign_in_provider: 'custom', identities: {} } }],
  ])('isAnonymous is %s for %j', async (isAnonymous, claims) => {
    expect(await checking(JWT).verify(token(claims))).toMatchObject({ isAnonymous })
    expect((await checking({ ...JWT, anonymousAsGuests: false }).verify(token(claims))).isAnonymous).toBe(false)
  })

  it.each([
    ['as the same user', { auth: 'own:ann', guest }],
    ['on another device', { auth: 'own:ann', guest: 'the secret of a phone' }],
    ['as another user', { auth: 'own:bob', guest }],
    ['with another provider', { auth: 'other:ann', guest }],
  ])('are guests, and keep their account if they sign in %s', async (_how, who) => {
    const { enter } = servers()([own(), believing('other')])
    const { id } = await enter({ guest })
    for (const shown of [{ auth: 'own:ann?', guest }, { auth: 'own:ann?' }, { guest }])
      expect(await enter(shown)).toMatchObject({ id, isGuest: true })
    expect(await enter(who)).toMatchObject({ id, isGuest: false })
    expect((await enter({ guest })).id).not.toBe(id)
    expect((await enter({ auth: 'own:ann?', guest })).id === id).toBe(who.auth === 'own:ann')
  })

  it('keep an account that is saved as a login, with tickets and where guests are refused', async () => {
    const start = servers()
    const { id } = await start(own()).enter({ auth: 'ann' })
    const { enter, saves } = start(own(false))
    const identity = await enter({ auth: 'ann?' })
    expect(identity).toMatchObject({ id, isGuest: true })
    await expect(enter({ auth: 'bob?', guest })).rejects.toThrow('no guests')
    const timer = { nowMs: () => 0, wakeAt: () => () => {} }
    const tickets = saves.identities({ hashOf: () => new Uint8Array(), entropy: () => 0 })
    const check = (shown: object) => tickets.checkTicket(shown, { timer, untilMs: 1, signal: { aborted: false } })
    await check(identity)
    await expect(check({ id, isGuest: true })).rejects.toThrow('TICKET_INVALID')
  })
})

describe('the issuers of the database', () => {
  async function open(logins: LoginProvider[], read: () => Promise<string[]>) {
    const lines: string[] = []
    return { ...(await setUpLogins(logins, ({ message }) => void lines.push(message), DEFAULT_LIMITS)(read)), lines }
  }
  const [a, b] = [believing('a'), believing('b')]

  it.each<[LoginProvider[], string[], string[]]>([
    [[a, b], ['a'], []],
    [[{ ...b, storedAs: 'a' }], ['a'], []],
    [[{ ...b, ignoredIssuers: ['a'] }], ['a'], []],
    [[b], ['a', 'b'], ['lacks the issuer "a"']],
  ])('let %j start with %j', async (logins, stored, warnings) => {
    expect((await open(logins, async () => stored)).lines).toEqual(
      warnings.map((text) => expect.stringContaining(text)),
    )
  })

  it('stop a server in which one of several has changed', async () => {
    await expect(open([a, b], async () => ['a', 'old'])).rejects.toThrow('storedAs: "old"')
  })

  it('are compared before the first login, if the database was away at the start', async () => {
    let stored: string[] | undefined
    const { verify, lines } = await open([b], async () => stored ?? Promise.reject(databaseUnavailable()))
    await expect(verify('ann')).rejects.toThrow('NOT_READY')
    stored = ['a']
    await expect(verify('ann')).rejects.toThrow('INTERNAL')
    expect(lines).toEqual([expect.stringContaining('storedAs: "a"')])
    stored = ['b']
    expect((await verify('ann')).subject).toBe('ann')
  })
})
