/** Other versions of Node, from npm. */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { repository, run } from './commands.ts'

const downloads = join(repository, 'node_modules', '.cache', 'tickmesh-node')

/** Returns the path of a Node of this major version. Throws if npm has none for this machine. */
export async function nodeOf(major: string): Promise<string> {
  if (process.versions.node.startsWith(`${major}.`)) return process.execPath
  const target = join(downloads, major)
  await mkdir(target, { recursive: true })
  // The package `node` would fetch this one by an install script, which newer versions of npm do not run.
  const name = `node-${process.platform}-${process.arch}`
  await run(target, ['npm', 'install', '--prefix', target, '--ignore-scripts', `${name}@${major}`])
  return join(target, 'node_modules', name, 'bin', 'node')
}
