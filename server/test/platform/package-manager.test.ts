import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { addCommand, installerOf } from '../../src/platform/package-manager.ts'

it.each([
  ['package-lock.json', 'bun/1.5.0 npm/? node/v26', 'npm install pg'],
  ['pnpm-lock.yaml', 'npm/11.19.1 node/v24', 'pnpm add pg'],
  ['yarn.lock', '', 'yarn add pg'],
  ['bun.lock', '', 'bun add pg'],
  ['bun.lockb', '', 'bun add pg'],
  ['README.md', 'pnpm/12.31.0 npm/? node/v24', 'pnpm add pg'],
  ['README.md', '', 'npm install pg'],
])('a project with %s, started by "%s", is advised to run %s', (file, agent, command) => {
  const folder = mkdtempSync(join(tmpdir(), 'installer-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, file), '')
  expect(addCommand('pg', installerOf(folder, agent))).toBe(command)
})
