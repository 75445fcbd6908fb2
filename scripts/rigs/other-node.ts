/** Other versions of Node, from npm. */
import { exec } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chmod, mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const downloads = fileURLToPath(new URL('../../node_modules/.cache/tickmesh-node', import.meta.url))

/** Returns the path of a Node of this major version. Throws if npm has none for this machine. */
export async function nodeOf(major: string): Promise<string> {
  if (process.versions.node.startsWith(`${major}.`)) return process.execPath
  // The package `node` would fetch this one by an install script, which newer versions of npm do not run.
  const name = `node-${process.platform}-${process.arch}`
  const program = join(downloads, major, 'node_modules', name, 'bin', 'node')
  if (existsSync(program)) return program
  if (!/^[\d.]+$/.test(major)) throw new Error(`"${major}" is no version of Node. Give a number, such as 24.`)
  await mkdir(downloads, { recursive: true })
  const cwd = await mkdtemp(join(downloads, 'unfinished-'))
  try {
    await promisify(exec)(`npm install --prefix . --ignore-scripts ${name}@${major}`, { cwd })
    // Some tests start it as another user.
    await chmod(cwd, 0o755)
    // Another process may have installed the same version meanwhile, and may be running it.
    await rename(cwd, join(downloads, major)).catch((error) => {
      if (!existsSync(program)) throw error
    })
    return program
  } finally {
    await rm(cwd, { recursive: true, force: true })
  }
}
