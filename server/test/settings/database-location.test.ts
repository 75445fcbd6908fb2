/** Tests that only a path becomes a file, and that no password is repeated. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  databaseName,
  type PlaceOptions,
  readDatabase,
  serverDatabaseLocation,
} from '../../src/database/database-location.ts'
import { checkDatabase } from '../../src/doctor/database.ts'
import { loadEnvFiles } from '../../src/env/env-files.ts'
import { readSettings } from '../../src/index.ts'

const URL = 'postgres://game:s3cret@127.0.0.1:1/game'
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-place-'))
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => void vi.unstubAllEnvs())

function refusalOf(step: () => unknown): string {
  try {
    return `It was not refused: ${step()}`
  } catch (error) {
    return String(error)
  }
}

function loadEnv(text: string): void {
  writeFileSync(join(folder, '.env'), text)
  loadEnvFiles([join(folder, '.env')])
  onTestFinished(() => void loadEnvFiles([]))
}

const NO_PATHS = Object.entries({
  'a command': [`psql '${URL}'`, 'psql -h db -U game', 'fly postgres connect -a db'],
  'a setting with its name': [
    'Host=db;Username=game;Password=s3cret',
    'User Id=game;Password=s3cret',
    'host=db password=s3cret',
    'PGPASSWORD=s3cret psql -h db',
    `DATABASE_URL=${URL}`,
    `export DATABASE_URL="${URL}"`,
  ],
  'another kind': [
    'jdbc:postgresql://db/game?password=s3cret',
    ...['mysql', 'redis', 'https', 'prisma+postgres', 'postgresql+psycopg'].map((it) => URL.replace('postgres', it)),
    ...['sqlite:game.db', 'sqlite:///game.db', 'file:./game.db', 'postgres:/game:s3cret@db/game'],
    ...['game:s3cret@db/game', 'my_user:s3cret@db', '10.0.0.5:5432/game'],
  ],
  'a variable that was not replaced': [
    ...['{DB}', 'DB', '(DB)', '{{Postgres.DATABASE_URL}}', 'env:DB'].map((name) => `$${name}`),
    ...['%DB%', '{{ db }}', 'DATABASE_URL', '~anna/game.db', '/srv/$GAME/game.db', 'C:\\Users\\%USERNAME%\\game.db'],
  ],
  'in quotes': [`"${URL}`, '‘game.db’', 'C:\\data"'],
  'a placeholder': ['<your database>', '[object Object]'],
  'a word for': ['false', 'OFF', '0', 'true', 'undefined', 'null'],
  'not one line': ['-----BEGIN PRIVATE KEY-----\ns3cret'],
})
const PATHS = [
  ...['game.db', 'saves', '../My Games - Copy/game.db', '/var/lib/game (1)/a=b.db', './false', '2026-01-01T10:30.db'],
  ...['C:\\Users\\ann@home\\game.db', 'd:/games/game.db', 'C:game.db', '\\\\?\\C:\\game.db', '\\\\nas\\c$\\game.db'],
  ...['données/100%.db', "ann's/game.db", '[old] saves/game.db', 'offline', 'postgres.db'],
]

describe('a text that is no path', () => {
  it.each(NO_PATHS)('is refused as %s, by each setting that names a file', (cause, texts) => {
    for (const text of texts) {
      const steps = [
        () => readDatabase(text),
        ...['record', 'tls-key-file', 'database-url-file'].map((flag) => () => readSettings([`--${flag}=${text}`])),
      ]
      for (const refusal of steps.map(refusalOf)) {
        expect(refusal, text).toMatch(new RegExp(`BAD_ARGUMENT.*${cause}`, 's'))
        expect(refusal).not.toContain('s3cret')
      }
    }
  })

  it('may be a folder that exists', () => {
    mkdirSync(join(folder, '$GAME'))
    expect(readDatabase(join(folder, '$GAME/game.db'))).toContain('$GAME')
  })
})

it('ordinary paths stay as they are', () => {
  expect(PATHS.map(readDatabase)).toEqual(PATHS)
  expect(PATHS.map((path) => readSettings(['--record', path]).record?.dir)).toEqual(PATHS)
})

describe('the setting of the database', () => {
  it.each(['[YOUR-PASSWORD]', '<password>', '********', '$PGPASSWORD', '$'.concat('{DB_PW}')])(
    'is refused with the password %s',
    (password) => expect(() => readDatabase(URL.replace('s3cret', password))).toThrow('placeholder'),
  )

  it('is refused if it only names a kind, or is empty', () => {
    for (const wrong of [':memory:', 'Memory', 'postgres', 'sqlite', ' ', false])
      expect(() => readDatabase(wrong)).toThrow('the path of an SQLite file, or memory')
  })

  it('may name a variable, which must be set', () => {
    vi.stubEnv('MY_DB', `"${URL}"\r`)
    expect([readDatabase('env://MY_DB'), readDatabase(`${URL}\n`)]).toEqual([URL, URL])
    expect(() => readDatabase('env://MY_OTHER_DB')).toThrow('MY_OTHER_DB, which is not set')
  })

  it('is not ignored if it is wrong in a .env file', () => {
    loadEnv('TICKMESH_DATABASE_URL_FILE=no-such-file')
    expect(() => readSettings([], process.env)).toThrow('cannot be read')
  })

  it('is not repeated if a shell has split it', () => {
    expect(refusalOf(() => readSettings(['--database', 'host=db', 'password=s3cret']))).toContain('"password=…"')
  })

  it('is named without a password', () => {
    const urls = [`${URL}?password=s3cret`, 'postgres://a:b@s3cret/c@db/game', 'postgres://db/game&password=s3cret']
    expect(urls.map((url) => databaseName(url))).toEqual(['PostgreSQL at 127.0.0.1:1/game', 'PostgreSQL', 'PostgreSQL'])
  })
})

describe('a host that offers PostgreSQL', () => {
  const where = 'data/tickmesh.db'
  const refusal = (options: PlaceOptions = {}) => refusalOf(() => serverDatabaseLocation(options))
  beforeEach(() => void vi.stubEnv('NODE_ENV', undefined).stubEnv('DATABASE_URL', undefined))

  it.each([
    ...['DATABASE_URL', 'TICKMESH_DATABASE_URL', 'DATABASE_PRIVATE_URL', 'POSTGRES_URL', 'POSTGRESQL_ADDON_URI'],
    ...['HEROKU_POSTGRESQL_RED_URL', 'SCALINGO_POSTGRESQL_URL'],
  ])('in %s stops the start until a database is named', async (name) => {
    vi.stubEnv(name, URL)
    for (const way of [`env://${name}`, where]) expect(refusal()).toContain(`TICKMESH_DATABASE=${way}`)
    expect(refusal()).not.toContain('s3cret')
    expect((await checkDatabase({}, false).next()).value).toMatchObject({ level: 'problem', code: 'DATABASE' })
    expect(serverDatabaseLocation({ database: `env://${name}` })).toEqual({ where: URL })
    expect(serverDatabaseLocation({ database: where })).toEqual({ where })
  })

  it('does not take over an existing file, and the error says how to move it', () => {
    vi.stubEnv('DATABASE_URL', URL)
    expect(refusal({ supervisorFolder: folder })).not.toContain('move-database')
    mkdirSync(join(folder, 'data'), { recursive: true })
    writeFileSync(join(folder, where), '')
    expect(refusal({ supervisorFolder: folder })).toContain(`move-database ${where} --database env://DATABASE_URL`)
  })

  it('only causes a warning under dev and in tests', () => {
    vi.stubEnv('DATABASE_URL', URL)
    const warned = { where, doubt: { remedy: expect.stringContaining('env://DATABASE_URL') } }
    expect(serverDatabaseLocation({ isUnderDev: true })).toMatchObject(warned)
    vi.stubEnv('NODE_ENV', 'test')
    expect(serverDatabaseLocation({})).toMatchObject(warned)
  })

  it('is not assumed for other databases, or for the URLs of other services', () => {
    vi.stubEnv('DATABASE_URL', 'mysql://db/shop').stubEnv('TICKMESH_AUTHORITY', URL).stubEnv('SHOP_DATABASE_URL', URL)
    expect(serverDatabaseLocation({})).toEqual({ where })
  })
})

it('an existing database keeps its odd name, unless the name has a password', () => {
  const before = process.cwd()
  process.chdir(folder)
  onTestFinished(() => process.chdir(before))
  for (const name of ['sqlite', 'region=eu.db', 'user=game password=s3cret']) {
    expect(() => readDatabase(name)).toThrow('BAD_ARGUMENT')
    writeFileSync(name, '')
    expect(refusalOf(() => readDatabase(name))).toContain(name.includes('s3cret') ? 'BAD_ARGUMENT' : 'not refused')
  }
})
