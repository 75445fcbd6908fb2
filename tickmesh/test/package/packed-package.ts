/** The package as authors get it, in a temporary folder outside of this repository. */
import { cpSync, existsSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, readdir, realpath, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { copyCheckout, hashOfFiles, sourcePaths } from '../../../scripts/rigs/checkout.ts'
import { repository, run, Servers } from './commands.ts'

const CACHE = join(repository, 'node_modules', '.cache', 'tickmesh-packed')

/** Returns a folder that `fill` writes only once for the same sources. Those of other sources are deleted. */
async function cached(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  const hash = hashOfFiles(repository, sourcePaths(repository))
  const folder = join(CACHE, `${hash}-${name}`)
  if (existsSync(folder)) return folder
  await mkdir(CACHE, { recursive: true })
  for (const other of await readdir(CACHE))
    if (!other.startsWith(hash)) await rm(join(CACHE, other), { recursive: true, force: true })
  const unfinished = await mkdtemp(join(CACHE, hash))
  try {
    await fill(unfinished)
    // Another test may have written the same folder meanwhile.
    await rename(unfinished, folder).catch((error) => {
      if (!existsSync(folder)) throw error
    })
    return folder
  } finally {
    await rm(unfinished, { recursive: true, force: true })
  }
}

/** `npm pack` writes `lib` and `dist`, so it runs in a copy of the checkout. */
async function pack(destination: string): Promise<void> {
  const copy = await mkdtemp(join(tmpdir(), 'tickmesh-pack-'))
  try {
    // After a change of the lock file, the copy would install through its links to this checkout's packages.
    await run(repository, ['node', 'scripts/setup.mjs'])
    copyCheckout(repository, copy)
    await run(copy, ['npm', 'pack', '--silent', '--pack-destination', destination])
  } finally {
    await rm(copy, { recursive: true, force: true })
  }
}

/** Puts the package's tarball into a folder, and returns its path. */
export async function putTarball(folder: string): Promise<string> {
  const packed = await cached('packed', pack)
  const [name = ''] = await readdir(packed)
  await copyFile(join(packed, name), join(folder, name))
  return join(folder, name)
}

/** npm writes only relative paths into the project, so a copy of it works anywhere. */
async function installIn(folder: string): Promise<void> {
  await writeFile(join(folder, 'package.json'), '{ "private": true }')
  await run(folder, ['npm', 'install', `./${basename(await putTarball(folder))}`])
}

export class PackedPackage extends Servers {
  /** A project that has the package, so `npx tickmesh new` works there. */
  readonly folder: string
  readonly tarball: string

  private constructor(folder: string, tarball: string) {
    super()
    this.folder = folder
    this.tarball = tarball
  }

  /** Installs the package in `folder`, whose name begins with `prefix`. */
  static async install(prefix: string): Promise<PackedPackage> {
    const folder = await realpath(await mkdtemp(join(tmpdir(), prefix)))
    cpSync(await cached('installed', installIn), folder, { recursive: true, verbatimSymlinks: true })
    return new PackedPackage(folder, await putTarball(folder))
  }

  async remove(): Promise<void> {
    this.stop()
    await rm(this.folder, { recursive: true, force: true })
  }
}
