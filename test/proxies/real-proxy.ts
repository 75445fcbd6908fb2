/**
 * Starts real proxies by the configurations in docs/operations/proxies.md. Only names, ports and paths are replaced, and what the
 * program's own main file says outside of the block is added. Each runs as a process of its own, on loopback.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findServer, serverEnvironment } from '../../scripts/install/servers.mjs'
import { eventually } from '../../scripts/rigs/eventually.ts'

export type ProxyProgram = 'nginx' | 'haproxy' | 'caddy'

/** The configurations for HTTPS in the docs have this port, host and folder. */
const DOC_PORT = '443'
const DOC_HOST = 'game.example'
const DOC_CERTIFICATES = '/etc/ssl/game.example'

const page = readFileSync(new URL('../../docs/operations/proxies.md', import.meta.url), 'utf8')

/** Returns the code block of a language in docs/operations/proxies.md. */
export function blockOf(language: string): string {
  const block = new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(page)?.[1]
  if (block === undefined) throw new Error(`docs/operations/proxies.md has no code block in "${language}". Add one.`)
  return block
}

/** A folder with a certificate for `localhost`, in the files that the docs name. */
export class Certificate {
  readonly dir = mkdtempSync(join(tmpdir(), 'tickmesh-proxy-'))
  readonly text: string

  constructor() {
    const [key, chain] = ['privkey.pem', 'fullchain.pem'].map((name) => join(this.dir, name))
    const names = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost']
    const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '2']
    const args = ['req', '-x509', ...kind, ...names, '-keyout', key ?? '', '-out', chain ?? '']
    const { status, stderr } = spawnSync('openssl', args, { encoding: 'utf8' })
    if (status !== 0) throw new Error(`openssl made no certificate: ${stderr}. Install openssl.`)
    this.text = readFileSync(chain ?? '', 'utf8')
    writeFileSync(join(this.dir, 'both.pem'), this.text + readFileSync(key ?? '', 'utf8'))
  }

  remove(): void {
    rmSync(this.dir, { recursive: true, force: true })
  }
}

/** The port of a shard on 127.0.0.1, or its address with the port. */
export type ShardPlace = number | `${string}:${number}`

/** Replaces what differs between the docs and this machine. */
function localized(block: string, dir: string, port: number, shards: readonly ShardPlace[]): string {
  const addresses = [...new Set(block.match(/\b10\.0\.0\.\d+:8080/g))]
  const places = shards.map((place) => (typeof place === 'number' ? `127.0.0.1:${place}` : place))
  const local = addresses.reduce((text, address, n) => text.replaceAll(address, places[n] ?? address), block)
  return local
    .replaceAll(DOC_CERTIFICATES, dir)
    .replaceAll(DOC_HOST, 'localhost')
    .replaceAll(new RegExp(`\\b${DOC_PORT}\\b`, 'g'), String(port))
}

/** What the main file of nginx says, apart from the docs. The workers of root could not use files of a temporary folder. */
function nginxMain(dir: string, block: string): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${dir}/${name};`,
  )
  const user = process.getuid?.() === 0 ? 'user root;' : ''
  return `daemon off; worker_processes 1; pid ${dir}/nginx.pid; ${user}
events { worker_connections 2048; }
http { access_log off; ${temporary.join(' ')}\n${block}\n}\n`
}

const haproxyMain = (dir: string, block: string): string =>
  `global\n  maxconn 2000\n  stats socket ${dir}/haproxy.sock\n\n${block}`

/** Caddy gets a certificate of its own, and may not open port 80 or the port of its administration. */
function caddyMain(dir: string, port: number, block: string): string {
  const site = `https://localhost:${port} {\n  tls ${dir}/fullchain.pem ${dir}/privkey.pem`
  return `{\n  admin off\n  auto_https disable_redirects\n}\n${block.replace('localhost {', site)}`
}

function startOf(program: ProxyProgram, dir: string, port: number, block: string): { text: string; args: string[] } {
  const file = join(dir, `${program}.conf`)
  if (program === 'nginx') return { text: nginxMain(dir, block), args: ['-e', 'stderr', '-p', dir, '-c', file] }
  if (program === 'haproxy') return { text: haproxyMain(dir, block), args: ['-db', '-f', file] }
  return { text: caddyMain(dir, port, block), args: ['run', '--adapter', 'caddyfile', '--config', file] }
}

export class RealProxy {
  readonly port: number
  /** What the program printed, for errors. */
  printed = ''
  readonly #process: ChildProcess

  /** `block` is a configuration in the words of the docs. */
  constructor(program: ProxyProgram, dir: string, port: number, shards: readonly ShardPlace[], block: string) {
    const { text, args } = startOf(program, dir, port, localized(block, dir, port, shards))
    writeFileSync(join(dir, `${program}.conf`), text)
    this.port = port
    const env = { ...serverEnvironment(), XDG_DATA_HOME: dir, XDG_CONFIG_HOME: dir }
    this.#process = spawn(findServer(program) ?? program, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream?.on('data', (chunk: Buffer) => {
        this.printed = (this.printed + chunk.toString('utf8')).slice(-4_000)
      })
    process.once('exit', this.#kill)
  }

  get pid(): number | undefined {
    return this.#process.pid
  }

  readonly #kill = (): void => void this.#process.kill('SIGTERM')

  /** Waits until `isUp` is true. Throws what the program printed if it ends before. */
  async ready(isUp: () => Promise<boolean>): Promise<void> {
    let up = false
    const look = async (): Promise<void> => {
      while (!up && this.#process.exitCode === null) {
        up = await isUp().catch(() => false)
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
    }
    void look()
    await eventually('the proxy to answer', () => up || this.#process.exitCode !== null).catch((error: unknown) => {
      throw new Error(`${error instanceof Error ? error.message : error}\n${this.printed}`)
    })
    if (!up) throw new Error(`the proxy ended. Mend its configuration. It printed:\n${this.printed}`)
  }

  async stop(): Promise<void> {
    process.off('exit', this.#kill)
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return
    const gone = new Promise((resolve) => this.#process.once('exit', resolve))
    this.#kill()
    await gone
  }
}
