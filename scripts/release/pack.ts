/**
 * `pack.ts TARBALL FOLDER` turns the result of `npm pack` into the two packages of a release, `tickmesh` and
 * `create-tickmesh`. It publishes nothing, and does not change the checkout.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { asPublished, packageReadme, readRelease, withoutClone } from './release.ts'

function pack(folder: string, manifest: object, readme: string, destination: string): void {
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  writeFileSync(join(folder, 'README.md'), readme)
  mkdirSync(destination, { recursive: true })
  execFileSync('npm', ['pack', '--loglevel=warn', '--pack-destination', destination], { cwd: folder, stdio: 'inherit' })
}

function packBoth(main: string, creator: string, destination: string): void {
  const read = (name: string) => readFileSync(join(main, name), 'utf8')
  const manifest = JSON.parse(read('package.json'))
  const { version, license, type, engines, keywords } = manifest
  const release = readRelease(process.env, version, read('CHANGELOG.md'))
  // npm accepts provenance only if this names the repository in which the workflow runs.
  const repository = { type: 'git', url: `git+${release.repository}.git` }
  const homepage = release.site
  for (const field of ['scripts', 'workspaces', 'devDependencies', 'packageManager', 'allowScripts'])
    delete manifest[field]
  for (const page of readdirSync(join(main, 'docs'), { recursive: true, encoding: 'utf8' }))
    if (page.endsWith('.md')) writeFileSync(join(main, 'docs', page), asPublished(read(`docs/${page}`)))
  pack(
    main,
    { ...manifest, repository, homepage },
    packageReadme(withoutClone(read('README.md'), release), release),
    destination,
  )

  const name = 'create-tickmesh'
  cpSync(new URL(`../../bin/${name}.js`, import.meta.url), join(creator, 'index.js'))
  cpSync(join(main, 'LICENSE'), join(creator, 'LICENSE'))
  const description = 'Creates a multiplayer browser game with Tickmesh.'
  const about = { name, version, description, license, type, engines, keywords, repository, homepage }
  const readme = `# ${name}\n\n${description} See [the guide](docs/guide/index.md).\n\n    npm create tickmesh@latest\n`
  const program = { bin: { [name]: 'index.js' }, dependencies: { tickmesh: version } }
  pack(creator, { ...about, ...program }, packageReadme(readme, release), destination)
}

const [tarball, destination, extra] = process.argv.slice(2)
if (!tarball || !destination || extra) throw new Error('Name one tarball of `npm pack`, and a folder for the release.')
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-release-'))
try {
  execFileSync('tar', ['-xzf', tarball, '-C', folder])
  packBoth(join(folder, 'package'), join(folder, 'creator'), resolve(destination))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
