/** Runs a tunnel program that the author has installed, and reads its link from its output. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { killOnParentExit } from '../processes/kill-on-parent-exit.ts'
import { ProjectError } from '../project/project-error.ts'

/** The first one that is installed runs. `link` and `ready` match lines of its output. */
const PROGRAMS = [
  {
    name: 'cloudflared',
    // The routes in the author's own configuration file would win over `--url`.
    args: (origin: string) => ['tunnel', '--config=', '--no-autoupdate', '--url', origin],
    link: /\|\s+(https:\/\/[\w.-]+)\s+\|/,
    // cloudflared prints the link before it connects, also if a firewall then keeps it from that.
    ready: /\bregistered\b/i,
  },
  {
    name: 'ngrok',
    args: (origin: string) => ['http', origin, '--log', 'stdout', '--log-format', 'logfmt'],
    link: /msg="started tunnel".* url=(https:\/\/\S+)/,
    ready: /msg="started tunnel"/,
  },
]

const NONE_INSTALLED = `--share needs the program cloudflared or ngrok, and neither is installed. cloudflared needs no account:
  Windows: winget install Cloudflare.cloudflared
  macOS:   brew install cloudflared
  Linux:   https://github.com/cloudflare/cloudflared/releases
Then open a new terminal, and try again.`
const SLOW_MS = 30_000
const KEPT_LINES = 8

export interface Tunnel {
  /** The public origin, such as `https://a-b-c.trycloudflare.com`. It stays pending if the program gets none. */
  readonly link: Promise<string>
}

/** Opens a tunnel to `origin`, which ends with this process. `report` gets its troubles. Throws if no program is there. */
export async function openTunnel(origin: string, report: (problem: string) => void): Promise<Tunnel> {
  for (const { name, args, link, ready } of PROGRAMS) {
    const child = spawn(name, args(origin), { stdio: ['ignore', 'pipe', 'pipe'] })
    const [failure] = await once(child, 'spawn').catch((error: NodeJS.ErrnoException) => [error])
    if (failure?.code === 'ENOENT') continue
    if (failure !== undefined) throw new ProjectError(`${name} cannot be started (${failure.code}). Install it anew.`)
    const lines: string[] = []
    const tell = (problem: string) => report([problem, ...lines].join('\n    '))
    const slow = setTimeout(() => tell(`${name} has no link yet. Does a firewall block it?`), SLOW_MS)
    // A tunnel that outlives this process would publish the next program that gets its port.
    killOnParentExit(child, 'TERM')
    child.once('close', (code, signal) => {
      clearTimeout(slow)
      tell(`${name} has ended (${signal ?? `exit code ${code}`}), so the game has no link. For a new one, start anew.`)
    })
    let found: string | undefined
    let isReady = false
    const read = (line: string, resolve: (link: string) => void): void => {
      if (lines.push(line) > KEPT_LINES) lines.shift()
      found ??= link.exec(line)?.[1]
      isReady ||= ready.test(line)
      if (found === undefined || !isReady) return
      clearTimeout(slow)
      resolve(found)
    }
    return {
      link: new Promise((resolve) => {
        for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', (l) => read(l, resolve))
      }),
    }
  }
  throw new ProjectError(NONE_INSTALLED)
}
