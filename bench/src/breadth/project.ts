/** The starter `dots` with the packed package, in a temporary folder. All other packages are links into this repository. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repository, run } from '../../../tickmesh/test/package/commands.ts'
import { tarball as packedTarball } from '../../../tickmesh/test/package/shared-packages.ts'

/** Calls `use` with the project's folder. Without a `tarball`, it packs this checkout. */
export async function withProject<T>(tarball: string | undefined, use: (folder: string) => Promise<T>): Promise<T> {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'tickmesh-breadth-')))
  try {
    const [folder, installed] = [join(parent, 'dots'), join(parent, 'dots/node_modules/tickmesh')]
    mkdirSync(installed, { recursive: true })
    await run(installed, ['tar', '--extract', '--strip-components=1', '--file', tarball ?? (await packedTarball())])
    for (const name of readdirSync(join(repository, 'node_modules')))
      if (!/^(\.|@?tickmesh$)/.test(name))
        symlinkSync(join(repository, 'node_modules', name), join(folder, 'node_modules', name))
    cpSync(join(installed, 'lib/starters/dots'), folder, { recursive: true })
    return await use(folder)
  } finally {
    rmSync(parent, { recursive: true, force: true })
  }
}

/** Adds modules of 40 functions each to the game, which both the server and the page then load. */
export function addModules(folder: string, count: number): void {
  const names = Array.from({ length: count }, (_, n) => `part${n}`)
  for (const name of names) {
    const functionOf = (n: number) => `export function ${name}_${n}(a: number): number {\n  return a * ${n}\n}\n`
    writeFileSync(join(folder, `src/${name}.ts`), Array.from({ length: 40 }, (_, n) => functionOf(n)).join(''))
  }
  const exports = names.map((name) => `export * from './${name}.ts'\n`).join('')
  writeFileSync(join(folder, 'src/game.ts'), exports, { flag: 'a' })
}
