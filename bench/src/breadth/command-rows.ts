/** What the command line costs, from the packed package. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { addModules, withProject } from './project.ts'
import type { Cell, Row } from './row.ts'
import { RunningCommand } from './running-command.ts'

const PROGRAM = 'node_modules/tickmesh/bin/tickmesh.js'
const GAME_OF = { dev: './src/game.ts', start: './dist/server/game.mjs' }
const SCRIPT_URL = /(?:\bfrom\s*|^import\s*|<script[^>]* src=)"([./][^"]+)"/gm

const evaluate = (folder: string, code: string) => RunningCommand.complete(folder, ['--input-type=module', '-e', code])

/** Fetches the page and the modules that it imports, as a browser with an empty cache would. */
async function loadPage(url: string, seen = new Set<string>()): Promise<void> {
  if (seen.has(url)) return
  seen.add(url)
  const response = await fetch(url, { headers: { accept: seen.size === 1 ? 'text/html' : '*/*' } })
  if (!response.ok) throw new Error(`${url} answers ${response.status}.`)
  const code = (await response.text()).replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, '')
  await Promise.all([...code.matchAll(SCRIPT_URL)].map(([, path = '']) => loadPage(new URL(path, url).href, seen)))
}

type AfterJoin = (server: RunningCommand, visit: () => Promise<unknown>) => Promise<Cell>

/** Starts a server, loads its page and joins. Returns what the server has cost by then, or the result of `afterJoin`. */
async function serve(folder: string, name: keyof typeof GAME_OF, afterJoin?: AfterJoin): Promise<Cell> {
  const port = await freePort()
  await using server = new RunningCommand(folder, [PROGRAM, name, '--host', '127.0.0.1', '--port', `${port}`])
  await server.until(() => /Play on this machine|The game is at/.test(server.output))
  const visit = async () => {
    await loadPage(`http://127.0.0.1:${port}/`)
    const imports = `import { join } from 'tickmesh/client'; import { game } from '${GAME_OF[name]}'`
    await evaluate(folder, `${imports}; await join(game, 'ws://127.0.0.1:${port}/tickmesh'); process.exit()`)
  }
  await visit()
  return await (afterJoin?.(server, visit) ?? server.cost)
}

function edit(folder: string, modules: number): Promise<Cell> {
  addModules(folder, modules)
  return serve(folder, 'dev', async (server, visit) => {
    const [from, file, printed] = [server.cost.cpuMs, join(folder, 'src/game.ts'), server.output.length]
    writeFileSync(file, `${readFileSync(file, 'utf8')}export const edited = true\n`)
    await server.until(() => /\bmatch/i.test(server.output.slice(printed)))
    await visit()
    return { cpuMs: server.cost.cpuMs - from }
  })
}

function row(
  name: string,
  measure: (folder: string, size: number) => Promise<Cell>,
  sizes: Row['sizes'] = [1, 1],
): Row {
  return {
    name,
    sizes,
    isCold: true,
    measure: (size, tarball) => withProject(tarball, (folder) => measure(folder, size)),
  }
}

export const COMMAND_ROWS: readonly Row[] = [
  row("node, import 'tickmesh/server'", (folder) => evaluate(folder, "import 'tickmesh/server'")),
  row('tickmesh dev to the first join, cold', (folder) => serve(folder, 'dev')),
  row('tickmesh dev to the first join, with caches', (folder) => serve(folder, 'dev').then(() => serve(folder, 'dev'))),
  row('tickmesh dev, one edit: modules', edit, [20, 200]),
  row('tickmesh build', (folder) => RunningCommand.complete(folder, [PROGRAM, 'build'])),
  row('tickmesh check', (folder) => RunningCommand.complete(folder, [PROGRAM, 'check'])),
  row('tickmesh start to the first join', async (folder) => {
    await RunningCommand.complete(folder, [PROGRAM, 'build'])
    return serve(folder, 'start')
  }),
]
