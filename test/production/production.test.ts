// @module-tag long
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { FILES } from './chosen-tests.ts'

const root = new URL('../../', import.meta.url)
const VITEST = ['node_modules/vitest/vitest.mjs', 'run', '--silent', '-c', 'test/production/vitest.config.ts']
const HINT = 'If a test only needs a full error text, a check or a shard, add it to LEFT_OUT in chosen-tests.ts.'

it('games play and save in a production client as they do in Node', { timeout: 1_200_000 }, async () => {
  expect(FILES.filter((path) => !existsSync(new URL(path, root)))).toEqual([])
  const output = await new Promise<string>((resolve, reject) => {
    const options = { cwd: root, env: { ...process.env, NO_COLOR: '1' } }
    const child = execFile(process.execPath, VITEST, options, (error, printed) =>
      error ? reject(new Error(`${HINT}\n${printed}${error}`)) : resolve(printed),
    )
    onTestFinished(() => void child.kill())
  })
  expect(output).toContain(`Test Files  ${FILES.length} passed`)
})
