/** A Verdaccio on loopback, which is the only place to which tests publish. It passes on requests to read other packages. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from './commands.ts'

const VERDACCIO = 'verdaccio@6.10.4'
const PROGRAM = `process.on('disconnect', () => process.exit())
require('verdaccio').runServer('./config.yaml').then((server) => {
  server.listen(0, '127.0.0.1', () => process.send(server.address().port))
})`

function config(upstream: string): object {
  // Without `proxy`, a stranger's package of these names never arrives.
  const own = { access: '$all', publish: '$authenticated' }
  return {
    storage: './storage',
    auth: { htpasswd: { file: './users' } },
    uplinks: { upstream: { url: upstream, maxage: '1h', timeout: '120s', max_fails: 100 } },
    packages: { tickmesh: own, 'create-tickmesh': own, '**': { access: '$all', proxy: 'upstream' } },
    max_body_size: '50mb',
    web: { enable: false },
    log: { type: 'stdout', level: 'fatal' },
  }
}

export class OwnRegistry {
  readonly url: string
  readonly #folder: string
  readonly #child: ChildProcess

  private constructor(url: string, folder: string, child: ChildProcess) {
    this.url = url
    this.#folder = folder
    this.#child = child
  }

  static async start(parent: string): Promise<OwnRegistry> {
    const folder = await mkdtemp(join(parent, 'verdaccio-'))
    await run(folder, ['npm', 'install', '--prefix', folder, '--ignore-scripts', VERDACCIO])
    const upstream = (await run(folder, ['npm', 'config', 'get', 'registry'])).trim()
    // JSON is YAML, too.
    await writeFile(join(folder, 'config.yaml'), JSON.stringify(config(upstream)))
    const child = spawn(process.execPath, ['--eval', PROGRAM], {
      cwd: folder,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    const [port] = await Promise.race([once(child, 'message'), once(child, 'exit').then(() => [])])
    if (port === undefined) throw new Error('Verdaccio did not start.')
    const url = `http://127.0.0.1:${port}/`
    await writeFile(join(folder, '.npmrc'), `registry=${url}\naudit=false\nupdate-notifier=false\n`)
    return new OwnRegistry(url, folder, child)
  }

  /** With these, a package manager knows only this registry, and has none of the user's logins or caches. */
  get variables() {
    const folder = this.#folder
    return {
      HOME: folder,
      TMPDIR: folder,
      npm_config_registry: this.url,
      npm_config_globalconfig: join(folder, 'none'),
    }
  }

  /** Runs a command with no other variables than those above, and `PATH`. */
  run(cwd: string, command: readonly string[], others: Readonly<Record<string, string>> = {}): Promise<string> {
    const variables = Object.entries({ PATH: process.env.PATH, ...this.variables, ...others })
    return run(cwd, ['env', '-i', ...variables.map((pair) => pair.join('=')), ...command])
  }

  /** Runs a shell script that publishes as a new user, unless npm would use another registry. */
  async publish(cwd: string, script: string, variables: Readonly<Record<string, string>>): Promise<string> {
    const used = (await this.run(cwd, ['npm', 'config', 'get', 'registry'], variables)).trim()
    if (used !== this.url) throw new Error(`Nothing was published: ${used} is not this test's registry.`)
    // The last flag wins, also over `publishConfig`. Provenance would be written to a public log.
    const pinned = `npm() { command npm "$@" --registry=${this.url} --provenance=false; }`
    const login = `npm config set ${this.url.slice('http:'.length)}:_authToken "$TOKEN"`
    return this.run(cwd, ['bash', '-ec', [pinned, login, script].join('\n')], {
      ...variables,
      TOKEN: await this.#newToken(),
    })
  }

  stop(): void {
    this.#child.kill('SIGKILL')
  }

  /** The new user must appear in this folder, which proves that the port belongs to this Verdaccio. */
  async #newToken(): Promise<string> {
    if (!this.#child.connected) throw new Error('Nothing was published: Verdaccio has ended.')
    const name = randomUUID()
    const response = await fetch(`${this.url}-/user/org.couchdb.user:${name}`, {
      method: 'PUT',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ name, password: randomUUID() }),
      redirect: 'error',
    })
    if ((await readFile(join(this.#folder, 'users'), 'utf8')).includes(name)) return (await response.json()).token
    throw new Error(`Nothing was published: ${this.url} is not this test's registry.`)
  }
}
