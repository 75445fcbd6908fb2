/** Runs `tickmesh cluster` as a separate process, sends it commands, and reads the table that it prints. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { fileURLToPath } from 'node:url'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

export interface ClusterProgram {
  readonly command: readonly string[]
  readonly cwd?: string
}

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))
/** `npm run cluster` of this repository. */
export const ARENA: ClusterProgram = { command: [pathOf('../../../examples/arena/src/cluster.ts')] }
export const clusterIn = (cwd: string): ClusterProgram => ({
  command: [pathOf('../../src/cli/main.ts'), 'cluster'],
  cwd,
})

const MAX_SHARDS = 6
const LOOK_MS = 100
const PATIENCE_MS = 60_000

export class ClusterCommand {
  output = ''
  /** The port of the first shard's page. The other shards use the next ports. */
  readonly port: number
  readonly child: ChildProcess
  readonly exited: Promise<number | null>

  constructor({ command, cwd }: ClusterProgram, args: readonly string[], port = 0) {
    this.port = port
    this.child = spawn(process.execPath, [...SOURCE_FLAGS, ...command, ...args], {
      cwd,
      stdio: ['pipe', 'pipe', 'pipe'],
    })
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.on('data', (bytes) => {
        this.output += bytes
      })
    this.exited = once(this.child, 'close').then(([code]) => code)
  }

  order(line: string): void {
    this.child.stdin?.write(`${line}\n`)
  }

  async table(
    what: string,
    isSo: (rows: Map<string, string>, summary: string) => boolean,
  ): Promise<Map<string, string>> {
    const endMs = performance.now() + PATIENCE_MS
    for (;;) {
      const before = this.output.length
      this.order('show')
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS))
      const lines = this.output.slice(before).split('\n')
      const rows = new Map(
        lines.filter((line) => line.startsWith('shard-')).map((line) => [line.split(/\s+/)[0] ?? '', line]),
      )
      if (isSo(rows, lines.find((line) => /^\d+ shards?,/.test(line)) ?? '')) return rows
      if (performance.now() > endMs || this.child.exitCode !== null)
        throw new Error(`the table never showed: ${what}\n${this.output.slice(-4_000)}`)
    }
  }
}

/** Returns the first of MAX_SHARDS free ports in a row. */
export async function freeRow(): Promise<number> {
  for (let tries = 0; tries < 100; tries++) {
    const first = 20_000 + Math.floor(Math.random() * 10_000)
    const ports = Array.from({ length: MAX_SHARDS }, (_, at) => first + at)
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first
  }
  throw new Error(`found no ${MAX_SHARDS} free ports in a row`)
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

export async function startCluster(program: ClusterProgram, ...flags: string[]): Promise<ClusterCommand> {
  const port = await freeRow()
  return new ClusterCommand(
    program,
    ['--port', String(port), '--cluster-port', String(await freeRow()), ...flags],
    port,
  )
}
