import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { afterAll, describe, expect, it } from 'vitest'
import { FILES } from './chosen-tests.ts'

const root = new URL('../../', import.meta.url)
const VITEST = ['node_modules/vitest/vitest.mjs', 'run', '--silent', '-c', 'test/production/vitest.config.ts']
const HINT = 'If a test only needs a full error text, a check or a shard, add it to LEFT_OUT in chosen-tests.ts.'

interface Run {
  readonly hasFailed: boolean
  readonly output: string
}

const ending = new AbortController()
afterAll(() => ending.abort())

function runVitest(paths: readonly string[]): Promise<Run> {
  const options = { cwd: root, env: { ...process.env, NO_COLOR: '1' }, signal: ending.signal }
  return new Promise((resolve) => {
    execFile(process.execPath, [...VITEST, ...paths], options, (error, printed) =>
      resolve({ hasFailed: error !== null, output: `${printed}${error ?? ''}` }),
    )
  })
}

it('all chosen files exist', () => {
  expect(FILES.filter((path) => !existsSync(new URL(path, root)))).toEqual([])
})

describe('games play and save in a production client as they do in Node', { timeout: 1_200_000 }, () => {
  let running: Promise<Run> | undefined

  for (const path of FILES)
    it(path, async ({ task }) => {
      // One Vitest runs all files, because loading the packages takes longer than most files do.
      const paths = task.suite?.tasks.filter(({ mode }) => mode === 'run').map(({ name }) => name) ?? []
      running ??= runVitest(paths)
      const { hasFailed, output } = await running
      if (!hasFailed) return expect(output).toContain(`Test Files  ${paths.length} passed`)
      // A failure that names no file, such as a dead worker, fails them all.
      const failed = paths.filter((one) => output.includes(`FAIL  ${one}`))
      if (failed.length === 0 || failed.includes(path)) expect.fail(`${HINT}\n${output}`)
    })
})
