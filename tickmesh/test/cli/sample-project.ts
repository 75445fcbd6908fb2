/** A small game or a starter in a temporary folder, and the program `tickmesh` running there. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { FOR_LIGHT_LOAD, OPTIMIZE_LESS, SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url))
const MAIN = join(PACKAGE, 'src', 'cli', 'main.ts')

/** The output of a running command. */
export interface Running {
  readonly process: ChildProcess
  readonly exited: Promise<number | null>
  text(): string
  /** Waits until the command has printed this after the last match. Rejects if it exits before. */
  prints(pattern: RegExp): Promise<RegExpExecArray>
}

export class SampleProject {
  readonly folder = mkdtempSync(join(tmpdir(), 'tickmesh spiel ö '))
  /** For all commands that start from now on. */
  readonly variables: Record<string, string> = {}
  readonly #running: Running[] = []
  #nodeFlags = [...SOURCE_FLAGS, ...OPTIMIZE_LESS]

  /** A project whose commands compute little, and whose servers get only a few players. They take less CPU time. */
  static light(source?: URL, packages?: readonly string[]): SampleProject {
    const project = new SampleProject(source, packages)
    project.#nodeFlags = FOR_LIGHT_LOAD
    return project
  }

  /** `packages` are the names in this repository's node_modules that the game needs, too. */
  constructor(source = new URL('sample-game', import.meta.url), packages: readonly string[] = []) {
    const packagesFolder = join(this.folder, 'node_modules')
    cpSync(fileURLToPath(source), this.folder, { recursive: true })
    mkdirSync(packagesFolder, { recursive: true })
    // On Windows, only junctions need no special rights.
    symlinkSync(PACKAGE, join(packagesFolder, 'tickmesh'), 'junction')
    for (const name of packages)
      symlinkSync(join(PACKAGE, '..', 'node_modules', name), join(packagesFolder, name), 'junction')
  }

  /** Replaces text in a file of the game. */
  change(file: string, from: string, to: string): void {
    const path = join(this.folder, file)
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))
  }

  /** Writes files, by their paths in the project. */
  write(files: Readonly<Record<string, string>>): void {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, file)), { recursive: true })
      writeFileSync(join(this.folder, file), text)
    }
  }

  /** The number of the first line with this text. */
  lineOf(file: string, text: string): number {
    const lines = readFileSync(join(this.folder, file), 'utf8').split('\n')
    return lines.findIndex((line) => line.includes(text)) + 1
  }

  /** Replaces text like an editor that empties the file, and then moves a new one to its place. */
  changeInSteps(file: string, from: string, to: string): void {
    const path = join(this.folder, file)
    const text = readFileSync(path, 'utf8').replace(from, to)
    writeFileSync(`${path}.new`, text)
    writeFileSync(path, '')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
    renameSync(`${path}.new`, path)
  }

  run(...args: readonly string[]): Running {
    return this.#start(process.execPath, [...this.#nodeFlags, MAIN, ...args])
  }

  /** Like `run`, with an open stdin. */
  runWithInput(...args: readonly string[]): Running {
    return this.#start(process.execPath, [...this.#nodeFlags, MAIN, ...args], {}, 'pipe')
  }

  /** Runs a program of the author's own with Node. */
  runProgram(args: readonly string[], variables: Readonly<Record<string, string>>): Running {
    return this.#start(process.execPath, [...this.#nodeFlags, ...args], variables)
  }

  /** Runs `npx tickmesh`, as authors do. npm then starts a shell, which starts the program. */
  runWithNpx(...args: readonly string[]): Running {
    this.#addCommand()
    return this.#start('npx', ['--no-install', 'tickmesh', ...args])
  }

  /** Runs a line of shell as `npm run` would in a terminal. */
  runScript(line: string): Running {
    const env = { npm_lifecycle_event: 'deploy', PATH: `${this.#addCommand()}${delimiter}${process.env.PATH}` }
    return this.#start('sh', ['-c', line], env, 'pipe')
  }

  /** Puts the command `tickmesh` where npm looks for it. */
  #addCommand(): string {
    const commands = join(this.folder, 'node_modules', '.bin')
    mkdirSync(commands, { recursive: true })
    const line = [process.execPath, ...this.#nodeFlags, MAIN].map((part) => `'${part}'`).join(' ')
    writeFileSync(join(commands, 'tickmesh'), `#!/bin/sh\nexec ${line} "$@"\n`, { mode: 0o755 })
    return commands
  }

  #start(program: string, args: readonly string[], extraEnv = {}, input: 'ignore' | 'pipe' = 'ignore'): Running {
    const { VITEST: _vitest, NODE_ENV: _mode, ...env } = process.env
    const child = spawn(program, args, {
      cwd: this.folder,
      env: {
        ...env,
        NO_COLOR: '1',
        LOG_LEVEL: 'error',
        TICKMESH_TRUST_LOOPBACK: 'true',
        ...this.variables,
        ...extraEnv,
      },
      stdio: [input, 'pipe', 'pipe'],
    })
    const running = watch(child)
    this.#running.push(running)
    return running
  }

  async remove(): Promise<void> {
    for (const { process } of this.#running) process.kill('SIGKILL')
    await Promise.all(this.#running.map(({ exited }) => exited))
    rmSync(this.folder, { recursive: true, maxRetries: 5 })
  }
}

function watch(child: ChildProcess): Running {
  let text = ''
  let readUntil = 0
  const exited = once(child, 'close').then(([code]) => code as number | null)
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (part: string) => {
      text += part
      child.emit('printed')
    })
  }
  return {
    process: child,
    exited,
    text: () => text,
    async prints(pattern) {
      for (;;) {
        const match = pattern.exec(text.slice(readUntil))
        if (match !== null) {
          readUntil += match.index + match[0].length
          return match
        }
        const hasEnded = await Promise.race([once(child, 'printed').then(() => false), exited.then(() => true)])
        if (hasEnded) throw new Error(`The command ended before it printed ${pattern}. Its output:\n${text}`)
      }
    },
  }
}
