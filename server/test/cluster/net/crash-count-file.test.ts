import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { CrashCountFile } from '../../../src/journal/crash-count-file.ts'

it('a journal folder dates a change of code, and neither its first use nor a restart', () => {
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-deploys-'))
  const now = vi.spyOn(Date, 'now')
  onTestFinished(() => {
    now.mockRestore()
    rmSync(dir, { recursive: true })
  })
  const start = (code: string, at: number) => {
    now.mockReturnValue(at * 1000)
    const file = new CrashCountFile(dir)
    file.read({ nowMs: () => 0, wakeAt: () => () => {} }, code)
    file.close()
    return file.deployedMs
  }
  expect(['a', 'a', 'b', 'b', 'a'].map(start)).toEqual([undefined, undefined, 2_000, 2_000, 4_000])
})
