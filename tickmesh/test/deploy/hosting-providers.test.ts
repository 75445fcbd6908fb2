/** The files for hosts, read as their formats. package/deploying.cluster.browser.release.test.ts runs them. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { readSettings } from '@tickmesh/server'
import { parse as parseToml } from 'smol-toml'
import { afterAll, describe, expect, it } from 'vitest'
import { parse as parseYaml } from 'yaml'
import { copyAsDocker, parseDockerfile } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { IpRangeSet, originalAddress, withTrustedHeader } from '../../../server/src/connections/ip-range-set.ts'
import { buildWarning, dockerfile } from '../../src/commands/deploy/dockerfile.ts'
import { checkIgnoreCopy, dockerignore, ignoredClientWarning } from '../../src/commands/deploy/dockerignore.ts'
import { sortSettings } from '../../src/commands/deploy/forwarded-settings.ts'
import { compose, fly, railway, render } from '../../src/commands/deploy/hosting-providers.ts'
import { beyondItchLimits } from '../../src/commands/deploy/page-zip.ts'
import { startVariables } from '../../src/commands/deploy/parse-start-script.ts'
import { type Flags, planOf } from '../../src/commands/deploy/plan.ts'
import { dataChanges, readImage } from '../../src/commands/deploy/previous-deployment.ts'
import type { Project } from '../../src/commands/deploy/read-project.ts'

const root = mkdtempSync(join(tmpdir(), 'tickmesh-hosts-'))
afterAll(() => rmSync(root, { recursive: true }))

const dependencies = { tickmesh: 'file:tickmesh-0.1.0.tgz', pg: '^8', 'node-datachannel': '*' }
const SITE = { domain: 'game.example.com' }

/** The part of a project that follows from its `.env` files and the flags of its script `start`. */
function having(ofFiles: Record<string, string>, flags = '', forProduction: string[] = []) {
  const settings = sortSettings({ ofFiles, forProduction, ofScript: startVariables(`tickmesh start ${flags}`) ?? {} })
  return { settings, options: readSettings([], settings.effective) }
}

function project(given: Partial<Project> = {}, files: Record<string, string> = { 'package-lock.json': '' }): Project {
  const folder = mkdtempSync(join(root, 'game-'))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const packageFile = { name: 'boats', dependencies }
  return { folder, packageFile, envFiles: ['.env'], publicValues: {}, ...having({}), ...given }
}

const plan = (flags: Flags = {}, given: Partial<Project> = {}) => planOf(project(given), flags)
const flyFile = (...args: Parameters<typeof plan>) =>
  JSON.parse(JSON.stringify(parseToml(fly(plan(...args)).files['fly.toml'] ?? '')))
const composeVariables = (given: Partial<Project>) =>
  parseYaml(compose(plan(SITE, given)).files['compose.yaml'] ?? '').services.game.environment
const renderFile = (...args: Parameters<typeof plan>) => parseYaml(render(plan(...args)).files['render.yaml'] ?? '')

it('Fly keeps its machine running, with a volume, and waits for the drain', () => {
  expect(flyFile()).toMatchObject({
    app: 'boats',
    kill_timeout: 45,
    env: { PORT: '8080', TICKMESH_DRAIN_MS: '30000' },
    http_service: { internal_port: 8080, auto_stop_machines: 'off' },
    checks: { alive: { port: 8080, path: '/healthz' } },
    mounts: { destination: '/game/data' },
  })
  const long = flyFile({ postgres: true }, { options: { ops: { drainMs: 600_000 } } })
  expect(long).toMatchObject({
    kill_timeout: 300,
    env: { TICKMESH_DRAIN_MS: '285000', TICKMESH_DATABASE: 'env://DATABASE_URL' },
  })
  expect(long.mounts.destination).toBe('/game/data')
})

it("no health check stands between Fly's proxy and a server that has just started", () => {
  expect(flyFile().http_service.checks).toBeUndefined()
})

describe('--sleep', () => {
  const textOf = ({ files }: ReturnType<typeof fly>) => Object.values(files)[1]

  it.each([
    [fly, /SLEEP_AFTER_MS = "300000".*auto_stop_machines = "off"\nauto_start_machines = true/s],
    [railway, /sleepApplication: true/],
    [render, /plan: free\n(?!.*(?:maxShutdown|disk:)).*TICKMESH_WEBRTC, value: "false"/s],
  ])('is offered by %o, and holds until --no-sleep', (host, sleeping) => {
    const write = (flags: Flags, existing?: string) => host(planOf(project(), { postgres: true, ...flags }, existing))
    const [awake, asleep] = [write({}), write({ sleep: true })]
    expect(textOf(awake)).not.toMatch(sleeping)
    expect(textOf(asleep)).toMatch(sleeping)
    expect(new Map(awake.table).get('When empty')).toContain('With --sleep, it sleeps after')
    expect(new Map(asleep.table).get('When empty')).toContain('The server sleeps after')
    expect(write({}, textOf(asleep)).files).toEqual(asleep.files)
    expect(write({ 'no-sleep': true }, textOf(asleep)).files).toEqual(awake.files)
  })

  it.each([
    [render, 'plan: 0.5c-512mb', 'plan: free'],
    [railway, 'sleepApplication: false', 'sleepApplication: true'],
  ])("is not implied by an author's edit of the file for %o", (host, written, edited) => {
    const usual = host(plan({}))
    expect(textOf(usual)).toContain(written)
    expect(host(planOf(project(), {}, textOf(usual)?.replace(written, edited))).files).toEqual(usual.files)
  })

  it('takes its delay from the game, but no server exits on a host that would not wake it', () => {
    const own = having({}, '--sleep-after-ms 60000')
    expect(flyFile({ sleep: true }, own).env.TICKMESH_SLEEP_AFTER_MS).toBe('60000')
    for (const host of [compose, fly, railway, render])
      expect(textOf(host(plan(SITE, own)))).toMatch(/SLEEP_AFTER_MS[^"]*"0"/)
  })

  it.each([railway, render])('parks clients on %o, unless the author says otherwise', (host) => {
    const delay = (sleep: boolean, own: object) =>
      /PARK_AFTER_MS[^"]*"(\d+)"/.exec(textOf(host(plan({ sleep, postgres: true }, own))) ?? '')?.[1]
    const never = having({}, '--park-after-ms 0')
    // The author's own value is in the image.
    expect(never.settings.carried).toEqual({ TICKMESH_PARK_AFTER_MS: '0' })
    expect([delay(true, {}), delay(true, never)]).toEqual(['900000', undefined])
    expect(delay(false, {})).toBeUndefined()
  })

  it('is refused where it would lose saves, or save nothing', () => {
    expect(() => compose(plan({ ...SITE, sleep: true }))).toThrow('costs the same')
    expect(() => render(plan({ sleep: true }))).toThrow('Add --postgres')
    expect(() => plan({ sleep: true }, { options: { database: 'memory' } })).toThrow('lose all saves')
    expect(() => plan({ sleep: true }, { options: { agones: true } })).toThrow('cannot sleep')
    expect(() => plan({ sleep: true, 'no-sleep': true })).toThrow('either')
  })
})

it('Render gets a disk or a longer time to stop, because it refuses both together', () => {
  const [withDisk] = renderFile().services
  expect(withDisk).toMatchObject({ runtime: 'docker', numInstances: 1, disk: { mountPath: '/game/data' } })
  expect(withDisk.maxShutdownDelaySeconds).toBeUndefined()
  expect(withDisk.envVars).toContainEqual({ key: 'TICKMESH_DRAIN_MS', value: '15000' })
  const { services, databases } = renderFile(
    { postgres: true },
    having({ SHOP_KEY: 'a', PORT: '1', DATABASE_URL: 'b' }),
  )
  expect(services[0].maxShutdownDelaySeconds).toBe(45)
  expect(services[0].disk).toBeUndefined()
  expect(services[0].envVars.filter((one: object) => !('value' in one))).toEqual([
    { key: 'SHOP_KEY', sync: false },
    { key: 'DATABASE_URL', fromDatabase: { name: databases[0].name, property: 'connectionString' } },
  ])
})

it.each([
  [fly, '172.16.5.2', '6.6.6.6, 203.0.113.7, 66.241.125.9'],
  [fly, '172.16.5.2', '6.6.6.6, 203.0.113.7, 2a09:8280:1::8969'],
  [render, '127.0.0.1', '6.6.6.6,203.0.113.7, 172.71.95.118, 10.19.64.237'],
  [compose, '127.0.0.1', '203.0.113.7'],
])('the server finds the player behind the proxies of %o', (host, peer, forwardedFor) => {
  const text = Object.values(host(plan({ domain: 'game.example.com' })).files).join()
  const TICKMESH_TRUSTED_PROXIES = /TICKMESH_TRUSTED_PROXIES[^"]*"([^"]+)"/.exec(text)?.[1]
  const { trustedProxies = [] } = readSettings([], { TICKMESH_TRUSTED_PROXIES })
  expect(originalAddress(peer, forwardedFor, new IpRangeSet(trustedProxies))).toBe('203.0.113.7')
})

it.each([
  ['203.0.113.7', '203.0.113.7'],
  ['6.6.6.6, 203.0.113.7', '203.0.113.7'],
  ['no address', '100.64.0.3'],
  [undefined, '100.64.0.3'],
])('on Railway, X-Real-IP %s counts as %s, whatever X-Forwarded-For says', (realIp, address) => {
  const text = Object.values(railway(plan({})).files).join()
  const variables = [...text.matchAll(/(TICKMESH_TRUST\w+): "([^"]+)"/g)].map((found) => found.slice(1))
  const { trustedProxies = [], trustRealIp } = readSettings([], Object.fromEntries(variables))
  const { forwardedFor } = withTrustedHeader({ forwardedFor: '6.6.6.6, 152.233.33.161', realIp }, trustRealIp)
  expect(originalAddress('::ffff:100.64.0.3', forwardedFor, new IpRangeSet(trustedProxies))).toBe(address)
})

it('further origins keep those of the game', () => {
  const { env } = flyFile({ origins: 'https://*.itch.zone' }, { options: { origins: ['https://boats.example'] } })
  expect(env.TICKMESH_ORIGINS).toBe('https://boats.example,https://*.itch.zone')
  expect(flyFile({ origins: '*' }).env.TICKMESH_ORIGINS).toBe('*')
})

it('a database that a release would lose is refused', () => {
  for (const database of ['saves.db', 'data/../saves.db', '/var/lib/saves.db', 'database/saves.db'])
    expect(() => plan({}, { options: { database } })).toThrow('each release would lose it')
  expect(plan({}, { options: { database: './data/saves.db' } }).secrets).toEqual([])
  expect(plan({}, { options: { database: 'env://NEON_URL' } }).secrets).toEqual(['NEON_URL'])
  expect(() => plan({ postgres: true }, { packageFile: {} })).toThrow('npm install pg')
})

it('no text of a user breaks out of a file', () => {
  for (const text of ['a"b', 'a\nb', 'a b', 'a}', 'a$b', 'a`b', '-a', '']) {
    expect(() => plan({ name: text })).toThrow('--name')
    expect(() => plan({ domain: text })).toThrow('--domain')
  }
  for (const origins of ['https://a"b', 'https://a$b', 'itch.zone']) expect(() => plan({ origins })).toThrow('origins')
  const names = ['@me/My_Game.2', '3d "boats"\n', '船', `${'a'.repeat(29)}-b`].map((name) => ({ name, dependencies }))
  expect(names.map((packageFile) => plan({}, { packageFile }).name)).toEqual([
    'me-my-game-2',
    'd-boats',
    'game',
    'a'.repeat(29),
  ])
  expect(plan({ domain: 'https://Game.example.com/' }).domain).toBe('game.example.com')
  const publicValues = { VITE_TITLE: '"$HOME" \\', VITE_SERVER_URL: 'wss://other.example' }
  const lines = parseDockerfile(dockerfile(project({ publicValues }), false))
  expect(lines.filter(({ text }) => text.includes('VITE_'))).toEqual([
    { name: 'ENV', text: String.raw`VITE_TITLE="\"\$HOME\" \\"` },
  ])
  expect(() => dockerfile(project({ publicValues: { VITE_A: 'a\nRUN b' } }), false)).toThrow('VITE_A has a line break')
})

it('the image installs with the package manager of the game, in its version', () => {
  const installs = (files: Record<string, string>, packageManager = '') =>
    /^RUN (.*)/m.exec(dockerfile(project({ packageFile: { dependencies, packageManager } }, files), false))?.[1]
  const both = { 'package-lock.json': '', 'pnpm-lock.yaml': '' }
  expect(installs({ 'package-lock.json': '' })).toBe('npm ci')
  expect(installs(both, 'pnpm@9.1.0+sha512.a; rm x')).toBe('npx --yes pnpm@9.1.0 install --frozen-lockfile')
  expect(installs({ 'pnpm-lock.yaml': '', 'node_modules/.modules.yaml': 'packageManager: pnpm@10.2.0' })).toContain(
    'pnpm@10.2.0',
  )
  expect(installs({ 'yarn.lock': '# yarn lockfile v1' })).toContain('yarn@1 ')
  expect(installs({ 'yarn.lock': '__metadata:' })).toContain('@yarnpkg/cli-dist@4 ')
  expect(installs({ 'bun.lock': '', 'bun.lockb': '' })).toContain('bun@1 ')
  expect(() => installs(both)).toThrow('package-lock.json and pnpm-lock.yaml')
  expect(() => installs({})).toThrow('no lock file')
})

it('packages that the image would lack are named', () => {
  for (const tickmesh of ['file:../tickmesh.tgz', 'file:C:\\tickmesh.tgz', '/tickmesh', 'link:../a', 'workspace:*'])
    expect(() => dockerfile(project({ packageFile: { dependencies: { tickmesh } } }), false)).toThrow(
      'only this folder',
    )
  expect(() => dockerfile(project({ packageFile: { devDependencies: dependencies } }), false)).toThrow('"dependencies"')
})

it("each host builds a game in a workspace from the workspace's root", () => {
  const workspace = project({}, { 'pnpm-lock.yaml': '' }).folder
  const needing = (own: string) => ({
    workspace,
    folder: join(workspace, 'apps/game'),
    packageFile: { dependencies: { ...dependencies, own } },
  })
  const given = needing('workspace:*')
  const { build } = parseYaml(compose(plan(SITE, given)).files['compose.yaml'] ?? '').services.game
  expect(build).toEqual({ context: '../../', dockerfile: 'apps/game/Dockerfile' })
  expect(fly(plan({}, given)).steps.join()).toContain(
    'root: fly deploy . --config apps/game/fly.toml --dockerfile apps/',
  )
  expect(railway(plan({}, given)).files['.railway/railway.ts']).toContain('dockerfilePath: "apps/game/Dockerfile"')
  expect(renderFile({}, given).services[0]).toMatchObject({
    dockerContext: '.',
    dockerfilePath: './apps/game/Dockerfile',
  })
  expect(dockerignore(project(given))).toEqual({
    'Dockerfile.dockerignore': expect.stringContaining('\n**/data/*.db*\n'),
  })
  expect(dockerfile(project(needing('file:../../own.tgz')), false)).toContain('--frozen-lockfile')
  expect(() => dockerfile(project(needing('file:../../../own')), false)).toThrow('only this workspace')
  expect(() => dockerfile(project({ ...given, folder: join(workspace, 'a b') }), false)).toThrow('cannot name "a b"')
})

it.each([
  ['package-lock.json', '../a-1.tgz', /\n {2}(cp|copy) \.\..a-1\.tgz \.\n {2}npm add tickmesh@file:a-1\.tgz$/],
  ['pnpm-lock.yaml', '../my files/a.tgz', / "\.\..my files.a\.tgz" \.\n {2}pnpm add tickmesh@file:a\.tgz$/],
  ['package-lock.json', '../tickmesh', /\(npm pack\)/],
])('with %s, the error for a dependency on %s says how to bring it in', (lock, path, advice) => {
  const packageFile = { dependencies: { tickmesh: `file:${path}` } }
  expect(() => dockerfile(project({ packageFile }, { [lock]: '' }), false)).toThrow(advice)
})

it("outside a workspace, the author's .dockerignore keeps its lines, and brings back no secret", async () => {
  const files = ['.env', 'keys.json', 'map.json', 'public/demo.tickmesh', 'public/drafts/b.tickmesh']
  const own = '# Mine\r\nkeys.json\r\n!.env\r\npublic/drafts\r\n'
  const game = project({}, { ...Object.fromEntries(files.map((name) => [name, ''])), '.dockerignore': own })
  const text = dockerignore(game)['.dockerignore'] ?? ''
  writeFileSync(join(game.folder, '.dockerignore'), text)
  const context = mkdtempSync(join(root, 'context-'))
  await copyAsDocker(game.folder, '.', context)
  expect(files.filter((name) => existsSync(join(context, name)))).toEqual(['map.json', 'public/demo.tickmesh'])
  expect(text).toMatch(/^# Mine\nkeys\.json\n/)
  expect(dockerignore(game)).toEqual({ '.dockerignore': text })
})

it('a .dockerignore may have a byte order mark, and one in UTF-16 is refused, because its lines would match nothing', () => {
  const game = project({}, { '.dockerignore': '\uFEFFkeys.json\r\n' })
  expect(dockerignore(game)['.dockerignore']).toMatch(/^keys\.json\n/)
  writeFileSync(join(game.folder, '.dockerignore'), '\uFEFFkeys.json\r\n', 'utf16le')
  expect(() => dockerignore(game)).toThrow('.dockerignore is not UTF-8 text')
})

it("a .dockerignore keeps the line for an own client's folder, and the warning's advice brings the folder back", async () => {
  const ownClient = { clientDir: 'dist', serverDir: 'dist-server' }
  const game = project({ ownClient }, { 'dist/index.html': '' })
  async function deploy(own: string): Promise<{ text: string; hasPage: boolean; warning: string | undefined }> {
    writeFileSync(join(game.folder, '.dockerignore'), own)
    const text = dockerignore(game)['.dockerignore'] ?? ''
    writeFileSync(join(game.folder, '.dockerignore'), text)
    const context = mkdtempSync(join(root, 'context-'))
    await copyAsDocker(game.folder, '.', context)
    return { text, hasPage: existsSync(join(context, 'dist/index.html')), warning: ignoredClientWarning(game) }
  }
  const first = await deploy('dist\n')
  expect(first).toMatchObject({ hasPage: false, warning: expect.stringContaining('add the line "!dist"') })
  expect(first.text).toMatch(/^dist\n/)
  for (const own of [`${first.text}!dist\n`, 'dist\n!dist/index.html\n', ''])
    expect(await deploy(own)).toMatchObject({ hasPage: true, warning: undefined })
})

describe("in a workspace, the author's .dockerignore", () => {
  const FILES = [
    'notes.txt',
    'keep.txt',
    'art/a.psd',
    'game/art/a.psd',
    'game/notes.txt',
    'game/.env',
    'game/a.tickmesh',
  ]
  const PUBLIC = ['game/public/demo.tickmesh', 'game/public/drafts/b.tickmesh']

  function deployed(own: Record<string, string>) {
    const workspace = project(
      {},
      { ...Object.fromEntries([...FILES, ...PUBLIC].map((name) => [name, ''])), ...own },
    ).folder
    const folder = join(workspace, 'game')
    for (const [name, text] of Object.entries(dockerignore(project({ workspace, folder }))))
      writeFileSync(join(folder, name), text)
    return { workspace, folder }
  }

  it.each<[string, Record<string, string>, string[]]>([
    [
      'at the root',
      { '.dockerignore': '\uFEFF# art\r\n/art/\r\n*.txt\r\n' },
      ['game/art/a.psd', 'game/notes.txt', ...PUBLIC],
    ],
    [
      "in the game's folder",
      { 'game/.dockerignore': '/art\n*.txt\npublic/drafts' },
      ['notes.txt', 'keep.txt', 'art/a.psd', 'game/public/demo.tickmesh'],
    ],
    [
      'with a suffix for every depth',
      { 'game/.dockerignore': '**.psd\n**tes.txt' },
      ['notes.txt', 'keep.txt', 'art/a.psd', ...PUBLIC],
    ],
    [
      'with exceptions, which bring back no secret',
      { '.dockerignore': '*\n!keep.txt\n!game\n**/dr?fts\n**/*.psd', 'game/.dockerignore': '! art\n!.env' },
      ['keep.txt', 'game/art/a.psd', 'game/notes.txt', 'game/public/demo.tickmesh'],
    ],
  ])('still counts %s', async (_name, own, expected) => {
    const context = mkdtempSync(join(root, 'context-'))
    await copyAsDocker(deployed(own).workspace, '.', context, 'game/Dockerfile.dockerignore')
    const copied = readdirSync(context, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll('\\', '/'))
    expect([...FILES, ...PUBLIC].filter((name) => copied.includes(name))).toEqual(expected)
    expect(copied).toEqual(expect.arrayContaining([...Object.keys(own), 'game/Dockerfile.dockerignore']))
    expect(checkIgnoreCopy(context, join(context, 'game'))).toBeUndefined()
  })

  it("stops the image's build after an edit, and warns if it is newer than the game's ignore file", () => {
    const afterEdit = (own: Record<string, string>, text: string) => {
      const { workspace, folder } = deployed(own)
      writeFileSync(join(workspace, '.dockerignore'), text)
      return checkIgnoreCopy(workspace, folder)
    }
    expect(afterEdit({ '.dockerignore': 'art' }, '# Large files\nart\n')).toBeUndefined()
    expect(() => afterEdit({ '.dockerignore': 'art' }, 'art\n*.txt')).toThrow('Run "tickmesh deploy" again')
    expect(afterEdit({}, 'art')).toContain('does not have your current lines')
  })
})

it('the image of a project with its own bundler runs both builds, and gets both folders', () => {
  const image = (build: string, clientDir?: string) =>
    dockerfile(
      project({ ownClient: { clientDir, serverDir: 'out/server' }, packageFile: { dependencies, scripts: { build } } }),
      false,
    )
  expect(image('webpack', 'www')).toContain('RUN npm run build && node node_modules/tickmesh/bin/tickmesh.js build\n')
  expect(image('webpack && tickmesh build', 'www')).toContain('RUN npm run build\n')
  expect(image('webpack', 'www')).toContain('/game/out/server out/server\nCOPY --from=build /game/www www\nRUN')
  expect(image('webpack')).toContain('node_modules\nCOPY --from=build /game/out/server out/server\nRUN')
})

it('the image builds with --config, and a script that does not fit gets a warning', () => {
  const building = (build: string, viteConfig?: string) =>
    project({ viteConfig, packageFile: { dependencies, scripts: { build } } })
  expect(dockerfile(building('vite build', 'vite/a.mjs'), false)).toContain('tickmesh.js build --config vite/a.mjs\n')
  expect(() => dockerfile(building('vite build', '../a.mjs'), false)).toThrow('a host gets only')
  expect(buildWarning(building('tickmesh build', 'a.mjs'))).toContain('not your script')
  expect(buildWarning(building('tsc && vite build'))).toContain('Replace its "vite build"')
  expect(buildWarning(building('tsc && tickmesh build'))).toBeUndefined()
})

it('the script "start" is read as a shell would read it', () => {
  const script = `A=1 npm run build && cross-env B="x y" npx tickmesh start --origins 'https://a' --origins=https://b --no-lobby --share --shards 3 | tee --path x`
  expect(startVariables(script)).toEqual({
    B: 'x y',
    TICKMESH_ORIGINS: 'https://a,https://b',
    TICKMESH_LOBBY: 'false',
    TICKMESH_SHARDS: '3',
  })
  for (const other of ['node server.js', 'tickmesh start --port']) expect(startVariables(other)).toBeUndefined()
})

it.each([compose, fly, railway, render])(
  "the author's settings reach %o, and no secret is written or printed",
  (host) => {
    const given = having(
      { TICKMESH_MAX_ROOMS: '2', TICKMESH_GRACE_MS: '9', TICKMESH_METRICS_TOKEN: 'hush', SHOP_KEY: 'hush' },
      '--max-rooms 50 --port $PORT --drain-ms 5000 --database postgres://a:hush@db/a --console-read-tokens-file t --path $P',
    )
    const written = host(plan(SITE, given))
    expect(written.files.Dockerfile).toContain('ENV TICKMESH_MAX_ROOMS="50"\nENV TICKMESH_GRACE_MS="9"\n')
    expect(JSON.stringify(written)).not.toContain('hush')
    expect(Object.values(written.files).join()).toMatch(/TICKMESH_DRAIN_MS[^"]*"5000"/)
    for (const name of ['SHOP_KEY', 'METRICS_TOKEN', 'TICKMESH_DATABASE', 'READ_TOKENS', 'TICKMESH_PATH'])
      expect(written.steps.join()).toContain(name)
    expect(composeVariables(given).TICKMESH_MAX_ROOMS).toBe('50')
    expect(new Map(written.table).get('Console')).toContain('https://game.example.com/dashboard')
  },
)

it("settings from development stay out, and the host's own database stays in", () => {
  const ofFiles = {
    TICKMESH_DATABASE: 'memory',
    TICKMESH_DEVELOPMENT: 'true',
    TICKMESH_RECORD: 'recordings',
    TICKMESH_TLS_KEY_FILE: 'a.key',
    TICKMESH_MAX_ROOMS: 'many',
  }
  const given = having(ofFiles)
  expect(Object.keys(given.settings.leftOut)).toEqual(Object.keys(ofFiles))
  expect([given.settings.carried, given.settings.asked]).toEqual([{}, []])
  expect(composeVariables(given)).toMatchObject({
    NODE_ENV: 'production',
    TICKMESH_DEVELOPMENT: '',
    TICKMESH_RECORD: '',
  })
  for (const one of [given, having(ofFiles, '--database data/a.db')]) {
    expect(composeVariables(one)).not.toHaveProperty('TICKMESH_DATABASE')
    expect(railway(plan({}, one)).files['.railway/railway.ts']).toContain('"TICKMESH_DATABASE": railway.preserve()')
  }
  expect(having({ TICKMESH_DATABASE: 'data/dev.db', TICKMESH_ORIGINS: '*' }).settings.carried).toEqual({})
  const meant = fly(plan({}, having(ofFiles, '', ['TICKMESH_DATABASE'])))
  expect(meant.files.Dockerfile).not.toContain('ignores it')
  expect(new Map(meant.table).get('Saves')).toContain('loses all saves')
})

it('flags that cannot work in the container are named, and not refused', () => {
  const { table } = fly(plan({}, having({}, '--database saves.db --cluster a --standby 2')))
  expect(table.filter(([subject]) => subject === 'Left out')).toHaveLength(3)
})

it("the author's shards and proxies are kept", () => {
  expect(flyFile().env.TICKMESH_SHARDS).toBe('fit')
  const { env } = flyFile({}, having({}, '--shards off --trusted-proxies 203.0.113.7'))
  expect(env.TICKMESH_SHARDS).toBeUndefined()
  expect(env.TICKMESH_TRUSTED_PROXIES).toMatch(/^private,.*,203\.0\.113\.7$/)
})

it('a game with WebRTC gets UDP where the host has it, and is told where not', () => {
  const given = having({}, '--webrtc')
  const { env, services } = flyFile({}, given)
  expect(readSettings([], env).webrtc).toEqual({
    bindAddress: 'fly-global-services',
    portRange: { begin: 40_000, end: 40_000 },
  })
  expect(services[1]).toEqual({ protocol: 'udp', internal_port: 40_001, ports: [{ port: 40_001 }] })
  expect(composeVariables(given).TICKMESH_WEBRTC_BIND_ADDRESS).toContain(':-0.0.0.0')
  expect(compose(plan(SITE, having({}, '--webrtc-port-range 5000-5100'))).steps.join()).toContain('5000 to 5100')
  for (const host of [railway, render])
    expect(new Map(host(plan({}, given)).table).get('Transport')).toContain('no UDP')
  expect(JSON.stringify([flyFile(), composeVariables({})])).not.toMatch(/udp|webrtc/i)
})

it("a zip beyond itch.io's limits is reported", () => {
  const files = (count: number, length: number, name = '') =>
    new Map(Array.from({ length: count }, (_, at) => [`${name}${at}`, { length }] as const))
  expect(beyondItchLimits(files(1_000, 500_000))).toEqual([])
  for (const beyond of [files(1_001, 1), files(3, 200e6), files(1, 201e6), files(1, 1, 'a'.repeat(240))])
    expect(beyondItchLimits(beyond)).toHaveLength(1)
})

it.each([compose, fly, railway, render])(
  '%o keeps matches, and promises that after a crash only with a volume',
  (host) => {
    for (const postgres of [false, true]) {
      const { files, table } = host(plan({ ...SITE, postgres }))
      const text = Object.values(files).join()
      const hasVolume = !postgres || host === compose || host === fly
      expect(text).toMatch(/TICKMESH_KEEP_MATCHES[^"]*"true"/)
      expect(text.includes('/game/data')).toBe(hasVolume)
      expect(new Map(table).get('A crash')).toContain(hasVolume ? 'continue' : 'end')
    }
    const { files } = host(plan(SITE, { options: { cluster: { cluster: 'boats' } } }))
    expect(Object.values(files).join()).toMatch(/KEEP_MATCHES[^"]*"false"/)
  },
)

it.each([railway, render])('without a volume, a deployment has shards or keeps matches, never both', (host) => {
  const withFlags = (flags: string) => host(plan({ postgres: true }, having({}, flags)))
  for (const shards of ['1', '3', 'auto', 'fit']) {
    const { files, table } = withFlags(`--shards ${shards}`)
    expect(Object.values(files).join()).toMatch(/KEEP_MATCHES[^"]*"false"/)
    expect(new Map(table).get('A release')).toMatch(/^Running matches end within/)
  }
  for (const { files, table } of [withFlags(''), withFlags('--shards OFF')]) {
    expect(Object.values(files).join()).not.toMatch(/\bfit\b/)
    expect(new Map(table).get('A release')).toContain('through PostgreSQL')
    expect(new Map(table).get('CPU')).not.toContain('For several')
  }
  expect(() => withFlags('--shards 3 --keep-matches')).toThrow('cannot keep matches')
})

it.each([
  ['compose.yaml', compose],
  ['fly.toml', fly],
  ['.railway/railway.ts', railway],
  ['render.yaml', render],
])('an existing %s gets new defaults only if the author asks for them', (file, host) => {
  const over = (existing?: string, flags = '') =>
    host(planOf(project(having({}, flags)), { ...SITE, postgres: true }, existing)).files[file]
  const earlier = over('TICKMESH_DRAIN_MS')
  expect(earlier).toMatch(/KEEP_MATCHES[^"]*"false"/)
  expect(earlier).not.toMatch(/\bfit\b|\[mounts]|size = "performance/)
  expect(over(earlier)).toBe(earlier)
  expect(over(earlier, '--keep-matches')).toMatch(/KEEP_MATCHES[^"]*"true"/)
  expect(over(over())).toBe(over())
})

describe.each([
  ['compose.yaml', compose],
  ['fly.toml', fly],
  ['.railway/railway.ts', railway],
  ['render.yaml', render],
])('writing %s again', (file, host) => {
  type Files = readonly [dockerfile: string, hostFile: string]
  const site = host === compose ? SITE : {}
  /** Runs `tickmesh deploy --force` with these flags in the script `start`, and these values in `.env.production`. */
  function again(before: Files | undefined, script: string, flags: Flags = {}, ofFiles: Record<string, string> = {}) {
    const given = {
      ofFiles,
      forProduction: Object.keys(ofFiles),
      ofScript: startVariables(`tickmesh start ${script}`) ?? {},
    }
    const settings = sortSettings(given, before && readImage(...before))
    const options = readSettings([], settings.effective)
    const written = host(planOf(project({ settings, options }), { ...site, ...flags }, before?.[1]))
    const files: Files = [written.files.Dockerfile ?? '', written.files[file] ?? '']
    const changes = dataChanges(before ?? files, files, { TICKMESH_DATABASE: 'data/tickmesh.db' })
    return { files, changes, steps: written.steps.join(), table: new Map(written.table) }
  }
  const old = (flags = '', lines = ''): Files => [
    `${lines}ENTRYPOINT ["node","node_modules/tickmesh/bin/tickmesh.js","start"${flags}]\n`,
    'TICKMESH_DRAIN_MS',
  ]
  const STORED =
    '--database data/test.db --matches-dir data/test --record data/test --region test --deployment test --logins-issuer https://test.example --logins-audience test --tickets-audience test --tickets-keys-file test'

  it('gives a server of 22f92827 no setting that would cut it off from its data, until the author asks', () => {
    const script = `${STORED} --max-rooms 7`
    const { files, changes, steps, table } = again(old(), script)
    expect(files.join()).not.toMatch(/\btest\b(?!:)/)
    expect(files[0]).toContain('TICKMESH_MAX_ROOMS="7"')
    expect([changes, table.get('Saves')]).toEqual([[], expect.stringContaining('data/tickmesh.db')])
    expect(table.get('Kept')?.match(/TICKMESH_/g)).toHaveLength(9)
    expect(steps).not.toContain('TICKMESH_TICKETS')
    expect(again(files, script).files).toEqual(files)
    const asked = again([files[0].replace(/^# Kept.*\n/m, ''), files[1]], script)
    expect(asked.changes).toContain('TICKMESH_DATABASE changes from data/tickmesh.db to data/test.db')
  })

  it('leaves the database of 22f92827 alone, wherever the author names another', { tags: ['long'] }, () => {
    for (const script of [
      '--database $URL',
      '--database postgres://db/a',
      '--database-url-file a',
      '--database memory',
    ]) {
      const { files, steps } = again(old(), script)
      expect(files[0]).not.toContain('ENV TICKMESH_DATABASE')
      expect(steps).not.toMatch(/TICKMESH_DATABASE|URL/)
    }
    const { files, steps } = again(old(), '', {}, { TICKMESH_DATABASE: 'data/test.db', TICKMESH_RECORD: 'data/test' })
    expect(files.join()).not.toMatch(/data\/test|TICKMESH_RECORD: ""/)
    expect(steps).toContain('TICKMESH_DATABASE')
  })

  it('keeps a database that the author has written into the files', { tags: ['long'] }, () => {
    const [image, hostFile] = again(undefined, '').files
    const entry = {
      'compose.yaml': 'TICKMESH_DATABASE: data/mine.db',
      'fly.toml': "  TICKMESH_DATABASE = 'data/mine.db'",
      'render.yaml': '- key: TICKMESH_DATABASE\n  value: data/mine.db',
    }[file]
    const edited: Files[] = [
      old(', "--database", "data/mine.db"'),
      old('', 'ENV TICKMESH_DATABASE=data/mine.db\n'),
      [image, `${hostFile}\n${entry ?? 'TICKMESH_DATABASE: "data/mine.db",'}`],
      [`${image}CMD ["--database", "data/mine.db"]\n`, hostFile],
    ]
    for (const before of edited)
      for (const script of ['', '--database data/test.db']) {
        const { files, changes } = again(before, script)
        expect([files[0], changes]).toEqual([expect.stringContaining('ENV TICKMESH_DATABASE="data/mine.db"'), []])
        expect(again(files, script).files).toEqual(files)
      }
  })

  it('applies a changed setting, and names what the server leaves', { tags: ['long'] }, () => {
    const { files } = again(undefined, '--database data/a.db --region eu')
    expect(again(files, '--database data/a.db --region eu')).toMatchObject({ files, changes: [] })
    expect(again(files, '--database data/b.db').changes).toEqual([
      'TICKMESH_DATABASE changes from data/a.db to data/b.db',
      'TICKMESH_REGION changes from eu to nothing',
    ])
    expect(again(files, '--region eu', { postgres: true }).changes.join()).toContain('data/a.db to env://DATABASE_URL')
    if (host !== compose)
      expect(again(files, '', { name: 'ships' }).changes).toContain('the app changes from boats to ships')
    const secrets = old('', 'ENV TICKMESH_DATABASE=postgres://a:hush@db/a TICKMESH_LOGINS_SECRET=hush\n')
    const { changes } = again(secrets, '')
    expect([changes.length, changes.join().includes('hush')]).toEqual([2, false])
  })

  it('keeps the flags of the first run, the region and what only Railway knows', { tags: ['long'] }, () => {
    const first = again(undefined, '', { postgres: true, name: 'ships', ...SITE }).files
    const edited = first[1]
      .replaceAll(/\b(?:iad|oregon)\b/g, 'fra')
      .replace('      DATABASE_URL:', '      "MY_KEY": railway.preserve(),\n$&')
    const { files, changes } = again([first[0], edited], '', host === compose ? { name: 'ships' } : {})
    expect([files[1], changes]).toEqual([edited, []])
  })
})
