import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findServer } from '../../../scripts/install/servers.mjs'
import { repository, run } from './commands.ts'

const actionlint = findServer('actionlint') ?? ''

it.skipIf(actionlint === '')("actionlint accepts GitHub's workflows", async () => {
  const folder = join(repository, '.github/workflows')
  expect(await run(folder, [actionlint, ...readdirSync(folder)])).toBe('')
})
