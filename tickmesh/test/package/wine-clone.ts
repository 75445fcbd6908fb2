/** A clone of this repository in `C:\repo`, on a Windows that Wine emulates. */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { WINDOWS_NODE } from '../../../scripts/install/wine.mjs'
import { repository, run } from './commands.ts'

/** Each Node loads this first. Wine's keep-alive breaks connections, and Wine shows links as plain folders. */
const MEND_WINE = String.raw`
process.binding('tcp_wrap').TCP.prototype.setKeepAlive = () => 0
const files = process.binding('fs')
const { lstat, readlink } = files
const isWorkspace = (path) => /repo\\node_modules\\(@tickmesh\\[^\\]+|tickmesh)$/.test(path)
files.lstat = (path, ...rest) => {
  const stats = lstat(path, ...rest)
  if (stats?.length && isWorkspace(path)) stats[1] = stats[1].constructor(0o120777)
  return stats
}
files.readlink = (path, ...rest) =>
  isWorkspace(path) && rest[1] === undefined ? files.realpath(path, 'utf8') : readlink(path, ...rest)`
/** Rolldown needs this DLL, which Wine 8 lacks. */
const DLL = 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n'
/** npm cannot link workspaces under Wine, so that of Linux installs Windows' packages. */
const FOR_WINDOWS = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links', '--prefer-offline']

export class WineClone {
  readonly #prefix = mkdtempSync(join(tmpdir(), 'tickmesh-wine-'))
  readonly #drive = join(this.#prefix, 'drive_c')
  readonly #variables = {
    WINEPREFIX: this.#prefix,
    // Debian's Wine has its server's socket there. If commands differ in it, `stop` ends nothing.
    TMPDIR: tmpdir(),
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree=;mshtml=',
    WINEPATH: 'C:\\node',
    LANG: 'C.UTF-8',
    NO_COLOR: '1',
  }
  #commands = 0

  async prepare(): Promise<void> {
    const files = (await run(repository, ['git', 'ls-files', '-z', '-co', '--exclude-standard'])).split('\0')
    for (const file of files.filter((name) => name !== '' && existsSync(join(repository, name))))
      cpSync(join(repository, file), join(this.#drive, 'repo', file))
    cpSync(WINDOWS_NODE, join(this.#drive, 'node'), { recursive: true })
    await Promise.all([this.install('repo', { vitest: 'vitest/vitest.mjs' }), this.#boot()])
    this.write('mend-wine.cjs', MEND_WINE)
    // With this stamp, scripts/setup.mjs does not install the packages again.
    const lock = createHash('sha256').update(readFileSync(join(this.#drive, 'repo/package-lock.json')))
    this.write('repo/node_modules/.tickmesh-setup', `win32 x64 ${lock.digest('hex')}\n`)
  }

  async #boot(): Promise<void> {
    await run(this.#prefix, ['sh', '-c', '(wineboot -i && wine winecfg -v win10) >boot.log 2>&1'], this.#variables)
    this.write('dll.def', DLL)
    await run(this.#drive, ['x86_64-w64-mingw32-as', '-o', 'empty.o', '/dev/null'])
    const dll = 'windows/system32/bcryptprimitives.dll'
    await run(this.#drive, ['x86_64-w64-mingw32-ld', '--shared', '-e', '0', '-o', dll, 'empty.o', 'dll.def'])
  }

  /** `programs` get simple `.cmd` files, because Wine's cmd.exe cannot run those that npm writes. */
  async install(folder: string, programs: Readonly<Record<string, string>>): Promise<void> {
    await run(join(this.#drive, folder), ['npm', 'install', ...FOR_WINDOWS])
    for (const [name, script] of Object.entries(programs))
      this.write(`${folder}/node_modules/.bin/${name}.cmd`, `@node node_modules/${script} %*\r\n`)
  }

  /** `path` begins at `C:\`. */
  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.#drive, path)), { recursive: true })
    writeFileSync(join(this.#drive, path), text)
  }

  /** Starts a line in cmd.exe. Input and output are files, because Node cannot use the pipes of Linux there. */
  start(folder: string, line: string, input = '') {
    const name = join(this.#prefix, `command-${++this.#commands}`)
    writeFileSync(`${name}.in`, input)
    const [from, to] = [openSync(`${name}.in`, 'r'), openSync(`${name}.out`, 'a')]
    const env = { ...this.#variables, PATH: process.env.PATH, NODE_OPTIONS: '--no-deprecation -r C:/mend-wine.cjs' }
    const words = line.match(/"[^"]*"|\S+/g)?.map((word) => word.replaceAll('"', '')) ?? []
    const child = spawn('wine', ['cmd', '/c', ...words], { cwd: join(this.#drive, folder), env, stdio: [from, to, to] })
    for (const file of [from, to]) closeSync(file)
    return { exited: once(child, 'exit').then(([code]) => code), text: () => readFileSync(`${name}.out`, 'utf8') }
  }

  /** Returns what the line has printed. */
  async succeed(folder: string, line: string, input = ''): Promise<string> {
    const { exited, text } = this.start(folder, line, input)
    const code = await exited
    expect(code, text()).toBe(0)
    return text()
  }

  /** Ends all programs of this Windows. It is no error if none runs. */
  async stop(): Promise<void> {
    await run(this.#prefix, ['sh', '-c', 'wineserver -k; wineserver -w'], this.#variables)
  }

  remove(): void {
    rmSync(this.#prefix, { recursive: true, force: true })
  }
}
