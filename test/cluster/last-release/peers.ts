/** Starts peer.mjs on the sources of a release, or on today's. */
import { fork } from 'node:child_process'
import { cpSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, onTestFinished } from 'vitest'
import { OPTIMIZE_LESS, SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { extract, unpackRelease } from './release-sources.ts'

export {
  hasLastRelease,
  LAST_RELEASE,
  RELEASE_0_6,
  RELEASE_0_7,
  RELEASES,
} from './release-sources.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const today = fileURLToPath(new URL('peer.mjs', import.meta.url))

/** The tests of a file share one folder for each release, because the sources in each new folder must be compiled anew. */
const unpacked = new Map<string, string>()
afterAll(() => {
  for (const folder of unpacked.values()) rmSync(dirname(folder), { recursive: true, force: true })
  unpacked.clear()
})

export function folderOfRelease(commit: string): string {
  const folder = unpacked.get(commit) ?? unpackRelease(commit)
  unpacked.set(commit, folder)
  return folder
}

/** Returns the path of the program beside a release's packages. It finds all other packages in today's node_modules. */
export function unpackPeer(commit: string, program = 'peer.mjs'): string {
  const path = join(folderOfRelease(commit), program)
  cpSync(new URL(program, import.meta.url), path)
  return path
}

/** Returns a folder with these paths of a release. Without its packages, their names resolve to today's. */
export function unpackPrograms(commit: string, paths: readonly string[]): string {
  const release = extract(commit, paths)
  unpacked.set(release, release)
  symlinkSync(join(root, 'node_modules'), join(release, 'node_modules'))
  return release
}

/** Without `program`, the peer runs today's packages. Only then, and only without a `kind`, has its game a build name. */
export function startPeer(program?: string, kind?: 'plain' | 'bodies' | 'busy') {
  const args = kind === undefined ? [program === undefined ? 'named' : ''] : ['', kind]
  const peer = forkPeer(program ?? today, args, OPTIMIZE_LESS)
  onTestFinished(peer.kill)
  return peer
}

/** Starts a program that answers calls. The caller kills it. */
export function forkPeer(program: string, args: readonly string[] = [], flags: readonly string[] = []) {
  const child = fork(program, args, { cwd: root, execArgv: [...SOURCE_FLAGS, ...flags] })
  const kill = () => void child.kill('SIGKILL')
  const open = new Map<number, (answer: { value?: unknown; error?: string }) => void>()
  child.on('message', (answer: { id: number }) => open.get(answer.id)?.(answer as never))
  child.on('exit', () => {
    for (const answer of open.values()) answer({ error: 'the peer has ended' })
  })
  const call = <Value = unknown>(name: string, ...args: unknown[]) =>
    new Promise<Value>((resolve, reject) => {
      const id = open.size
      open.set(id, ({ value, error }) =>
        error === undefined ? resolve(value as Value) : reject(new Error(`${name}: ${error}`)),
      )
      child.send({ id, name, args })
    })
  return { call, kill }
}
