import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { privateForVite, privateInPackage } from '../../src/project/private-files.ts'

const OF_A_SERVER = [
  ...['a.journal', 'a.journal.new', 'a.journal.lost', 'a.level', 'a.level.new', 'a.level.lost', 'a.finished.lost'],
  ...['a.1-2-3.ended', 'a.1-2-3.ended-level', 'a.1-2-3.ended-lent', 'given-up-effects.jsonl', 'server'],
  ...['effects.outbox', 'effects.outbox.new'],
]

it("all files of a journal folder are private, but not an author's own with such a name", () => {
  const root = mkdtempSync(join(tmpdir(), 'private-')).replaceAll('\\', '/')
  onTestFinished(() => rmSync(root, { recursive: true }))
  const privateOf = (folder: string, names: string[]) => {
    mkdirSync(join(root, folder))
    for (const name of names) writeFileSync(join(root, folder, name), '')
    const isPrivate = privateInPackage(readdirSync(join(root, folder), { withFileTypes: true }))
    return names.filter((name) => isPrivate(`${folder}/${name}`))
  }
  expect(privateOf('matches', OF_A_SERVER)).toEqual(OF_A_SERVER)
  expect(privateOf('maps', ['cave.level', 'server', 'demo.tickmesh', 'match.crash'])).toEqual(['match.crash'])
  const byPath = privateForVite(root).filter((pattern) => /\/(matches|maps)\//.test(pattern))
  expect(byPath.map((path) => path.split('/').slice(-2).join('/')).sort()).toEqual([
    'matches/a.level',
    'matches/server',
  ])
})
