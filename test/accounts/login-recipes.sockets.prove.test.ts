/** Runs the code of docs/recipes/logins.md, page and server, with all providers on one server. guide.test.ts checks its types. */
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { LoginProvider } from '@tickmesh/server'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { projectsOf, writeProjects } from '../../docs/.vitepress/projects.ts'
import { askProvider, POKI_TOKEN, signed } from './provider-mocks.ts'
import { served } from './served.ts'

const folder = fileURLToPath(new URL('../../test-output/login-recipes', import.meta.url))
writeProjects(
  folder,
  projectsOf('logins.md', readFileSync(new URL('../../docs/recipes/logins.md', import.meta.url), 'utf8')),
)
const load = (name: string) => import(`${folder}/logins/1/src/${name}.ts`)
const { exchangeCode, ...providers } = Object.assign(
  {},
  ...(await Promise.all(['crazygames', 'poki', 'discord', 'providers'].map((name) => load(`${name}-server`)))),
)
const page = await load('providers-page')

afterEach(() => void vi.unstubAllGlobals().unstubAllEnvs())

async function start() {
  const logins = Object.values<LoginProvider>(providers)
  const started = await served({ database: 'memory', lobby: true, logins, handleRequest: exchangeCode })
  const world = { hosts: [] as string[], isDown: false }
  const realFetch = fetch
  vi.stubEnv('POKI_KEY', 'team key').stubEnv('DISCORD_SECRET', 'hush')
  vi.stubGlobal('fetch', async (url: string | URL, init: RequestInit) => {
    if (url === '/api/discord') return realFetch(`http://127.0.0.1:${started.server.port}${url}`, init)
    world.hosts.push(new URL(url).host)
    return world.isDown ? new Response('', { status: 503 }) : askProvider(new Request(url, init))
  })
  return { ...started, world }
}

/** Every provider calls its user 7. */
const CRAZY = { userId: '7', gameId: '20267', username: 'Ann' }
const FIREBASE = { iss: 'https://securetoken.google.com/my-project', aud: 'my-project', sub: '7' }
const SUPABASE = { iss: 'https://my-project.supabase.co/auth/v1', aud: 'authenticated', sub: '7' }
const CLERK = { iss: 'https://clerk.game.example', azp: 'https://game.example', sub: '7' }
const GOOGLE = { iss: 'accounts.google.com', aud: 'my-id.apps.googleusercontent.com', sub: '7' }

/** What each page passes as `auth`, with an SDK whose user is logged in or not. */
const PAGES: Record<string, (isIn: boolean) => Promise<string>> = {
  async 'sdk.crazygames.com'(isIn) {
    const user = {
      isUserAccountAvailable: true,
      getUser: async () => (isIn ? {} : null),
      getUserToken: async () => signed(CRAZY),
    }
    vi.stubGlobal('CrazyGames', { SDK: { user } })
    return (await load('crazygames-page')).auth()
  },
  async 'user-vault.poki.com'(isIn) {
    vi.stubGlobal('PokiSDK', { getUser: async () => (isIn ? {} : null), getToken: async () => POKI_TOKEN })
    return (await load('poki-page')).auth()
  },
  'discord.com': async (isIn) =>
    isIn ? (await load('discord-page')).logIn({ commands: { authorize: async () => ({ code: 'once' }) } }) : '',
  'www.googleapis.com': (isIn) =>
    page.firebaseAuth({
      authStateReady() {},
      currentUser: isIn ? { getIdToken: async () => signed(FIREBASE) } : null,
    })(),
  'my-project.supabase.co'(isIn) {
    const session = isIn ? { access_token: signed({ ...SUPABASE, is_anonymous: false }) } : null
    return page.supabaseAuth({ auth: { getSession: async () => ({ data: { session } }) } })()
  },
  'clerk.game.example': (isIn) => page.clerkAuth({ session: isIn ? { getToken: async () => signed(CLERK) } : null })(),
  async 'accounts.google.com'(isIn) {
    let auth = ''
    const initialize = ({ callback }: { callback(given: object): void }) =>
      isIn && callback({ credential: signed(GOOGLE) })
    vi.stubGlobal('google', { accounts: { id: { initialize, renderButton() {} } } })
    page.googleButton({}, (token: string) => {
      auth = token
    })
    return auth
  },
}

it('with each recipe, a guest logs in and finds its account on another device, and no other provider is asked', async () => {
  const { identity, visit, world, logged } = await start()
  const ids = new Set<string>()
  for (const [host, authOf] of Object.entries(PAGES)) {
    world.hosts.length = 0
    const guest = `the secret of a guest at ${host}`
    const { id, isGuest } = await identity({ guest, auth: await authOf(false) })
    const auth = await authOf(true)
    expect([isGuest, await identity({ guest, auth })], host).toMatchObject([true, { id, isGuest: false }])
    expect((await identity({}, await (await visit({ auth })).quickMatch())).id, host).toBe(id)
    expect([...new Set(world.hosts)]).toEqual(host === 'accounts.google.com' ? [host, 'www.googleapis.com'] : [host])
    ids.add(id)
  }
  expect(ids.size).toBe(7)
  // A busy machine causes other warnings.
  expect(logged()).not.toMatch(/"event":"(login-|unknown-option|rule-misspelt)/)
})

it('the recipes refuse rubbish, old tokens, and those of other games', async () => {
  const { identity } = await start()
  for (const auth of [
    ...['crazygames', 'poki', 'discord'].flatMap((name) => [`${name}:x`, `${name}:a\nü€.b.c`]),
    `crazygames:${signed({ ...CRAZY, gameId: '1' })}`,
    `crazygames:${signed({ ...CRAZY, exp: 1 })}`,
    `crazygames:${signed(CRAZY).slice(0, -8)}`,
    'discord:theirs',
    signed({ ...CLERK, azp: 'https://other.example' }),
    ...[FIREBASE, SUPABASE, GOOGLE].map((claims) => signed({ ...claims, aud: 'other' })),
  ])
    await expect(identity({ auth }), auth).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
})

it('the recipes do not take a provider that is down for a bad token', async () => {
  const { world } = await start()
  world.isDown = true
  for (const name of ['crazyGames', 'poki'])
    await expect(providers[name].verify('token', new AbortController().signal)).rejects.toThrow('answers 503')
})

describe('the Discord recipe', () => {
  const { verify } = providers.discord
  let days = 0
  afterEach(() => void vi.useRealTimers())

  /** Each test has a day of its own, so that the recipe has forgotten earlier refusals. */
  function mockDiscord() {
    vi.setSystemTime(++days * 86_400_000)
    const ask = vi.fn((url: string, init: RequestInit) => askProvider(new Request(url, init)))
    vi.stubEnv('DISCORD_SECRET', 'hush').stubGlobal('fetch', ask)
    return ask
  }

  const exchange = (code: string) =>
    new Promise<string>((end) => exchangeCode(Readable.from([code]), { end, writeHead: () => ({ end }) }))

  it('refuses changed, foreign and expired tokens without asking Discord', async () => {
    const ask = mockDiscord()
    const token = await exchange('once')
    ask.mockClear()
    expect(verify(token)).toEqual({ subject: '7', claims: { name: 'Ann' } })
    for (const bad of ['ours', '.', `f${token.slice(1)}`, token.slice(0, -1), `${token}.x`])
      expect(verify(bad)).toBeFalsy()
    vi.setSystemTime(Date.now() + 86_400_000)
    expect(verify(token)).toBe(false)
    vi.stubEnv('DISCORD_SECRET', '')
    expect(() => verify(token)).toThrow('not set')
    expect(ask).not.toHaveBeenCalled()
  })

  it('collects at most 500 refusals in ten minutes, also in a burst, and still accepts its tokens', async () => {
    const ask = mockDiscord()
    const token = await exchange('once')
    ask.mockClear()
    await Promise.all(Array.from({ length: 600 }, () => exchange('bad')))
    expect(await exchange('once')).toContain('Try again later')
    expect(ask).toHaveBeenCalledTimes(500)
    expect(verify(token)).toBeTruthy()
    vi.setSystemTime(Date.now() + 600_001)
    expect(verify(await exchange('once'))).toBeTruthy()
  })

  it('waits as long as Retry-After says', async () => {
    mockDiscord().mockResolvedValueOnce(new Response('', { status: 429, headers: { 'Retry-After': '3' } }))
    expect(await exchange('once')).toContain('answers 429')
    expect(await exchange('once')).toContain('Try again later')
    vi.setSystemTime(Date.now() + 3_000)
    expect(verify(await exchange('once'))).toBeTruthy()
  })
})
