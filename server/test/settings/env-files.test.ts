import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { loadEnvFiles, readSettings, type Variables } from '../../src/index.ts'

const folder = mkdtempSync(join(tmpdir(), 'tickmesh-env-'))
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => {
  loadEnvFiles([])
  vi.unstubAllEnvs()
})

function load(...contents: readonly (string | Uint8Array)[]): readonly string[] {
  const file = (index: number) => join(folder, `.env.${index}`)
  for (const [index, content] of contents.entries()) writeFileSync(file(index), content)
  return loadEnvFiles([folder, join(folder, 'missing'), ...contents.map((_, index) => file(index))])
}

function settings(args: readonly string[], variables: Variables = process.env) {
  const lines: string[] = []
  const options = readSettings(args, variables, { log: ({ message }) => void lines.push(`${message}`) })
  return { options, warnings: lines.join('\n') }
}

describe('a .env file', () => {
  const two = 'BOAT=one\nSAIL="a\nb"\n'
  it.each([
    ['a BOM', `\uFEFF${two}`],
    ['CRLF', two.replaceAll('\n', '\r\n')],
    ['CR only', two.replaceAll('\n', '\r')],
    ['export, spaces and comments', '# boats\n\n export BOAT = one # the first\nSAIL="a\\nb" # two lines'],
  ])('is read with %s', (_name, content) => {
    expect(load(content)).toEqual([])
    expect(process.env).toMatchObject({ BOAT: 'one', SAIL: 'a\nb' })
  })

  it.each([
    ['"a # b"', 'a # b'],
    ['YQ==', 'YQ=='],
    [`'{"a":"b"}'`, '{"a":"b"}'],
    ['C:\\new', 'C:\\new'],
    ['pa\\$\\$word', 'pa$$word'],
    ["'5$ or $$1'", '5$ or $$1'],
    [`\${SAIL}/$SAIL/\\$SAIL`, 'red/red/$SAIL'],
    [`\${NO_SAIL:-\${NO_MAST:-\${SAIL}}}!`, 'red!'],
    [`\${SAIL:+a\${SAIL}}\${NO_SAIL:+b}`, 'ared'],
    [`\${BOAT:-blue}`, 'blue'],
    ['', ''],
  ])('reads %s as %s', (text, value) => {
    expect(load(`BOAT=${text}\nSAIL="red"`)).toEqual([])
    expect(process.env).toMatchObject({ BOAT: value, SAIL: 'red' })
  })

  it.each([
    ['pa$word', 'would be cut at a $'],
    ['pa$$word', 'would be cut at a $'],
    ['"$2b$10$word"', 'would be cut at a $'],
    ['pa$BOAT', 'would be cut at a $'],
    ["'pa$word'", '.env.0:2: single quotes do not protect'],
    ["'pa$SAIL'", '.env.0:2: single quotes do not protect'],
    ['"{"a":"word"}"', '.env.0:2: text follows the closing quote'],
    ['"open\nKEY=word\nOAR="two"', '.env.0:2: text follows the closing quote'],
    [`word\${MAST}`, 'depends on itself'],
  ])('refuses %s, sets nothing, and shows no value', (text, problem) => {
    const read = () => load(`SAIL=red\nBOAT=${text}\nMAST=a\${BOAT}`)
    expect(read).toThrow(problem)
    expect(read).not.toThrow('word')
    expect(process.env.SAIL).toBeUndefined()
  })

  it.each([
    ['UTF-16', Buffer.from('\uFEFFBOAT=a', 'utf16le')],
    ['UTF-16 without a BOM', Buffer.from('BOAT=a', 'utf16le')],
    ['Latin-1', Buffer.from('BOAT=é', 'latin1')],
  ])('refuses %s', (_name, content) => {
    expect(() => load(content)).toThrow('.env.0 is not UTF-8 text')
  })

  it('inserts a secret whole', () => {
    vi.stubEnv('MAST', 'pa$$word$&')
    expect(load(`BOAT=a\\$b$$1\nSAIL=\${BOAT}/\${MAST}`)).toEqual([])
    expect(process.env.SAIL).toBe('a$b$$1/pa$$word$&')
  })

  it('warns of doubtful lines, and shows no value', () => {
    const warnings = load(`SAIL="a\nb"\nset BOAT secret\nMAST=secret#1\nOAR=two\nHULL=a\${secret}\nKEEL="secret`)
    expect(warnings.map((text) => /:(\d+):|HULL/.exec(text)?.[0])).toEqual([':4:', ':7:', ':3:', 'HULL'])
    expect(warnings.join()).not.toContain('secret')
    expect(process.env.OAR).toBe('two')
  })

  it('loses against real variables and later files, and sets no NODE_ENV', () => {
    vi.stubEnv('BOAT', 'real')
    vi.stubEnv('\uFEFFMAST', 'real')
    vi.stubEnv('MAST', undefined)
    vi.stubEnv('NODE_ENV', undefined)
    load('BOAT=file\nMAST=file\nSAIL=first\nNODE_ENV=development', 'SAIL=$BOAT')
    expect(process.env).toMatchObject({ BOAT: 'real', MAST: 'real', SAIL: 'real' })
    expect(process.env.NODE_ENV).toBeUndefined()
    load('')
    expect(process.env.SAIL).toBeUndefined()
  })

  it('loses against a real variable that has another name for the setting', () => {
    vi.stubEnv('PORT', '3000')
    load('TICKMESH_PORT=80\nTICKMESH_MAX_ROOMS=7')
    expect(settings([]).options).toMatchObject({ port: 3000, maxRooms: 7 })
  })

  it('does not end the start with wrong settings, but names each', () => {
    load('TICKMESH_PROT=1\nTICKMESH_DRAIN_MS=soon\nTICKMESH_NAME=a\nTICKMESH_MAX_ROOMS=7')
    const { options, warnings } = settings([])
    expect(options).toEqual({ log: expect.any(Function), maxRooms: 7 })
    expect(warnings).toMatch(/TICKMESH_PROT.*TICKMESH_DRAIN_MS is "soon".*TICKMESH_NAME has no effect/)
  })
})

it('a secret beside its file wins, with a warning', () => {
  const { options, warnings } = settings(['--cluster', 'a', '--cluster-key', 'k', '--key-file', 'f'], {})
  expect(options.cluster?.keys).toEqual(['k'])
  expect(warnings).toContain('ignores --key-file, because --cluster-key wins')
  const variables = { TICKMESH_CLUSTER_KEY: 'k', TICKMESH_KEY_FILE: 'f' }
  expect(settings(['--cluster', 'a'], variables).warnings).toContain('ignores the variable TICKMESH_KEY_FILE')
})

it('--found takes spaces between names, unless names have spaces', () => {
  const found = (name: string, names: string) =>
    readSettings(['--cluster', 'c', '--name', name, '--found', names]).cluster?.found
  expect(found('a', 'a b  c')).toEqual(['a', 'b', 'c'])
  expect(found('shard a', 'shard a')).toEqual(['shard a'])
  expect(found('d', 'shard a,shard b')).toEqual(['shard a', 'shard b'])
})
